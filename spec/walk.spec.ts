import assert from 'node:assert/strict';
import { haproxyVars } from '../roles/domain/settings/haproxy.ts';
import { keepalivedVars } from '../roles/domain/settings/keepalived.ts';
import { topicsByRole } from './hosts/support/walk/inventories.ts';
import { walkOf } from './hosts/support/walk/stops.ts';

/** These variables select a build or adopt unmanaged files. A step would compile for minutes, so other host specs cover them. */
const INSTALLATION =
  /^[a-z]+_(install|version|source|sha256|(configure_)?flags|extra_packages|root|use_installed|adopt)$/;

describe('the steps of a random walk @ci', () => {
  it('can set every variable that configures a proxy', () => {
    const choices = Object.values(topicsByRole('files')).flatMap((topics) => Object.values(topics).flat());
    const names = Object.keys({ ...haproxyVars.properties, ...keepalivedVars.properties });
    assert.deepEqual(
      names.filter((name) => !INSTALLATION.test(name) && !choices.some((each) => name in each)),
      [],
    );
  });

  it('include full, partial and interrupted runs, and bad values', () => {
    const kinds = new Set(walkOf(1, 40, 'files').map(({ kind }) => kind));
    assert.deepEqual([...kinds].sort(), ['bad', 'full', 'interrupted', 'partial']);
  });

  it('each differ from the one before, by variables that are set, changed or removed', () => {
    const stops = walkOf(1, 100, 'files').filter(({ kind }) => kind !== 'bad');
    for (const [at, { variables }] of stops.entries())
      assert.notDeepEqual(variables, stops[at - 1]?.variables ?? {});
    const kinds = stops.flatMap(({ change }) => change.match(/\w+(?=,|$)/g) ?? []);
    assert.deepEqual([...new Set(kinds)].sort(), ['changed', 'removed', 'set']);
  });
});
