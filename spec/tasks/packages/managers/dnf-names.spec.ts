import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dnfRemovals } from '../../../../lib/tasks/packages/managers/dnf-table.ts';
import { type PackageWant, packages } from '../../../../lib/tasks/packages/package.ts';
import { applyOnce, inEveryShell, look, whats } from '../../../support/sandbox.ts';

const changes = (want: PackageWant, ...rows: readonly string[]) =>
  packages(want)
    .assess({ code: 0, stdout: rows.join('\n'), stderr: '' }, [])
    .changes.map(({ from, to }) => `${from} → ${to}`)
    .join();
const DNF = 'manager|dnf';

describe('a name that only dnf knows', () => {
  it('is what a package provides, in every state', () => {
    const [names, row] = ['perl(A::B)', 'provider|perl-A|noarch|1-1|perl(A::B)'];
    assert.equal(changes({ names }, DNF), 'absent → present');
    assert.equal(changes({ names }, DNF, row), '');
    assert.equal(changes({ names, state: 'absent' }, DNF, row), '1-1 → absent');
    assert.equal(changes({ names, state: 'latest' }, DNF, row, 'update|perl-A.noarch 2-1 base'), '1-1 → 2-1');
  });

  it('is a stream, which counts only with a profile', () => {
    const module = (profiles: string, state = 'enabled') =>
      [
        DNF,
        ...['stream=18', `profiles=${profiles}`, `state=${state}`].map((row) => `module|node|${row}`),
      ].join('\n');
    for (const names of ['@node', '@node:18', '@node:18/b'])
      assert.equal(changes({ names }, module('a, b')), '');
    for (const names of ['@node:20', '@node:18/c', '@other'])
      assert.equal(changes({ names }, module('a, b')), 'absent → present');
    assert.equal(changes({ names: '@node:18' }, module('')), 'absent → present');
    assert.equal(changes({ names: '@node:18' }, module('a', 'disabled')), 'absent → present');
    assert.equal(changes({ names: '@node:18', state: 'absent' }, module('')), 'enabled → absent');
    assert.equal(changes({ names: '@node:18/a', state: 'absent' }, module('')), '');
  });

  it('is refused where it has no meaning', () => {
    assert.throws(() => changes({ names: '/usr/bin/dig' }, 'manager|apt'), /apt can't install or remove/);
    assert.throws(() => changes({ names: '@core', state: 'absent' }, 'manager|yum'), /yum can't/);
    assert.throws(() => changes({ names: '@node:18' }, DNF, 'dnf5|'), /dnf 5 can't install modules/);
    assert.throws(() => changes({ names: '@core' }, DNF, 'unlisted|no route'), /installed groups: no route/);
    assert.throws(() => packages({ names: '@core', state: 'latest' }), /packageUpgrade/);
    assert.throws(() => packages({ names: '/bin/sh', hold: true }), /need the name of a package/);
    for (const names of ['@', '@-x', '@a*', '/usr/*', '/tmp/a.rpm', 'perl(', '@a:b:c'])
      assert.throws(() => packages({ names }), /not the name/, names);
  });

  it('is no package in the table of a removal', () => {
    const table =
      'Removing:\n tool  x86_64  1-1  @base  2\nRemoving Groups:\n Small tools \n\nTransaction Summary\n';
    assert.deepEqual([...dnfRemovals(table)], [['tool', '1-1']]);
  });
});

inEveryShell('groups and streams', (box) => {
  beforeEach(() => {
    box().rebase('/etc/dnf');
    box().standIn('rpm', 'exit 1');
    mkdirSync(box().path('etc/dnf/modules.d'), { recursive: true });
  });

  it('are read from the list of dnf', async () => {
    box().standIn(
      'dnf',
      `case $* in
  *--hidden*) echo 'argument --hidden: not allowed with argument --installed' >&2; exit 1 ;;
  *'list hidden Small tools --installed') printf 'Installed Groups:\\n   Small tools\\n' ;;
esac`,
    );
    const { changes } = await look(box(), packages({ names: ['@Small tools', '@other'], manager: 'dnf' }));
    assert.deepEqual(whats(changes), ['package @other']);
  });

  it('are reset after their removal', async () => {
    box().standIn('dnf');
    const removal = async (profiles: string) => {
      const text = `[node]\nname=node\nstream=18\nprofiles=${profiles}\nstate=enabled\n`;
      writeFileSync(box().path('etc/dnf/modules.d/node.module'), text);
      await applyOnce(box(), packages({ names: '@node:18', state: 'absent', manager: 'dnf' }));
      return box()
        .calls()
        .flatMap((call) => (call[0] === 'dnf' ? call.slice(-2).join(' ') : []));
    };
    assert.deepEqual(await removal('common'), ['remove @node:18', 'reset node']);
    assert.deepEqual(await removal(''), ['reset node']);
  });
});
