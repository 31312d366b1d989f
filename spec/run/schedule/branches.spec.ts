import assert from 'node:assert/strict';
import { parallel, sequence } from '../../../lib/model/flow/parallel.ts';
import type { Play } from '../../../lib/model/play.ts';
import type { RoleUse } from '../../../lib/model/role.ts';
import { Tracker } from '../../../lib/report/track.ts';
import { othersFirst } from '../../support/latch.ts';
import { role, Site } from '../site.ts';
import { action } from '../things.ts';

/** A role with one step for each action. */
const roleOf = (...names: readonly string[]) =>
  role(names.join(''), ...names.map((name) => () => () => [action({ name })]))();
const playOf = (...names: readonly string[]): Play => ({
  name: names.join(''),
  hosts: 'h1',
  roles: [roleOf(...names)],
});

/** A site on which some actions end only after another one has begun. They fail if it doesn't, and so does `bad`. */
function waiting(waits: Readonly<Record<string, string>>): Site {
  const begun = new Set<string>();
  return new Site(async (_, { id, code }) => {
    if (id !== 'apply') return undefined;
    const name = code.split(' ').at(-1) ?? '';
    const other = waits[name] ?? name;
    begun.add(name);
    for (let tries = 0; tries < 20 && !begun.has(other); tries += 1) await othersFirst();
    if (other !== name) await othersFirst();
    return begun.has(other) && name !== 'bad' ? undefined : { code: 1 };
  });
}

describe('roles in parallel', () => {
  it('run side by side on one host, between the roles before and after them', async () => {
    const site = waiting({ b: 'd' });
    const roles = [roleOf('a'), ...parallel(roleOf('b'), sequence(roleOf('c'), roleOf('d'))), roleOf('e')];
    assert.equal((await site.run([{ hosts: 'h1', roles }])).exitCode, 0);
    assert.deepEqual(site.host('h1').done, ['a', 'c', 'd', 'b', 'e']);
  });

  it('end their current step on a host that fails, and begin no other', async () => {
    const site = waiting({ a: 'bad' });
    const roles = [...parallel(roleOf('a', 'b'), roleOf('bad')), roleOf('c')];
    assert.equal((await site.run([{ hosts: 'h1', roles }])).exitCode, 2);
    assert.deepEqual(site.host('h1').done, ['a']);
  });

  it('are each one role for the reporters', async () => {
    const site = waiting({ a: 'c', c: 'b' });
    await site.run([{ hosts: 'h1', roles: parallel(roleOf('a', 'b'), roleOf('c', 'd')) }]);
    const tracker = new Tracker();
    for (const event of site.events) tracker.take(event, 0);
    const roles = tracker.plays[0]?.hosts.get('h1')?.roles ?? [];
    assert.deepEqual(
      roles.map((each) => `${each.role} ${each.tasks.length} ${each.ended?.ok}`),
      ['ab 2 true', 'cd 2 true'],
    );
  });

  it('must be different, and must be called', async () => {
    assert.throws(() => parallel(roleOf('a'), roleOf('a')), /have a role with the name "a"/);
    const roles = parallel(roleOf('a'), role('b') as unknown as RoleUse);
    await assert.rejects(new Site().run([{ roles }]), /the role b, but it was not called/);
  });
});

describe('branches', () => {
  it('have their own shells at any depth', async () => {
    const site = waiting({ b: 'c', c: 'b' });
    const plays = parallel(sequence(parallel(playOf('a'), playOf('b'))), playOf('c'));
    assert.equal((await site.run(plays)).exitCode, 0);
  });

  it('share shells if there are more than a connection can have', async () => {
    const site = new Site();
    const names = [...'abcdefghijkl'];
    await site.run(parallel(...names.map((name) => playOf(name))));
    assert.deepEqual(site.host('h1').done.toSorted(), names);
    assert.equal(site.host('h1').commands.length, 5);
  });

  it('run everything after --start-at-task, and nothing before it', async () => {
    for (const [startAtTask, done] of [
      ['c', 'cd'],
      ['d', 'd'],
    ]) {
      const site = new Site();
      await site.run(parallel(playOf('a', 'b', 'c'), playOf('d')), { startAtTask });
      assert.equal(site.host('h1').done.join(''), done);
    }
  });
});
