import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import {
  check,
  defineHandoff,
  defineRole,
  file,
  type Play,
  type Step,
  sh,
  template,
} from '../../../../lib/index.ts';
import { eachWorld } from '../../../features/undo/world.ts';
import { names, role, Site } from '../../site.ts';
import { thing, thingValue } from '../../things.ts';

const fact = thingValue('a', sh`get a`);
/** A task that needs no change. */
const converged = (name: string) => thing({ name, value: 'old' });
const selfContained = (...steps: Step<object>[]) => defineRole({ name: 'own', selfContained: true, steps })();
const idle: Step<object> = () => () => [converged('idle')];

/** A function of tasks that lists the hosts for which it was called. */
function counted() {
  const calls: string[] = [];
  const tasks = ({ name }: { readonly name: string }) => {
    calls.push(name);
    return [converged('counted')];
  };
  return { calls, tasks };
}

describe('the reuse of tasks', () => {
  for (const isCheck of [false, true]) {
    it(`calls a function of tasks once for each host of a converged ${isCheck ? 'check' : 'run'}`, async () => {
      const { calls, tasks } = counted();
      await new Site().run([{ roles: [role('r', idle)()], tasks }], { check: isCheck });
      assert.deepEqual(calls, names);
    });

    it(`calls it again after a ${isCheck ? 'predicted ' : ''}change`, async () => {
      const { calls, tasks } = counted();
      await new Site().run([{ tasks: [thing({ name: 'a', value: 'new' })] }, { tasks }], { check: isCheck });
      assert.deepEqual(calls, [...names, ...names]);
    });
  }

  it('calls it again after a script that reports no change', async () => {
    const { calls, tasks } = counted();
    const unreported = { ...thing({ name: 'a', value: 'new' }), judge: { hasChanged: false } } as const;
    await new Site().run([{ tasks: [unreported] }, { tasks }]);
    assert.deepEqual(calls, [...names, ...names]);
  });

  it('reuses the tasks of a self-contained step whose facts are unchanged', async () => {
    const { calls, tasks } = counted();
    const reading: Step<object> = ({ query, hosts }) => query(hosts, fact).then(() => tasks);
    await new Site().run([{ roles: [selfContained(idle, reading)] }]);
    assert.deepEqual(calls, names);
  });

  it('uses a handoff that the look-ahead did not have', async () => {
    const handoff = defineHandoff<string>({ name: 'value', from: 'the first step', scope: 'play' });
    const giving: Step<object> = async ({ query, hosts, handOff }) => {
      await query(hosts, fact);
      handOff(handoff, 'late');
      return () => [];
    };
    const taking: Step<object> = async ({ received }) => {
      const value = await received(handoff, () => 'early');
      return () => [thing({ name: 'result', value })];
    };
    const site = new Site();
    await site.run([{ roles: [selfContained(giving, taking)] }]);
    assert.equal(site.host('h1').values.get('result'), 'late');
  });

  it('shows a warning that a function of tasks gives', async () => {
    const warning: Step<object> = (context) => (host) => {
      context.warn(host.name);
      return [];
    };
    const site = new Site();
    await site.run([{ roles: [selfContained(idle, warning)] }]);
    assert.deepEqual(
      site.of('warning').map(({ text }) => text),
      names,
    );
  });

  it('runs a task with once only in the first batch', async () => {
    const site = new Site();
    await site.run([{ serial: 1, tasks: () => [thing({ name: 'a', value: 'old' }, { once: true })] }]);
    assert.deepEqual(
      site.of('task').map(({ host }) => host),
      ['h1'],
    );
  });

  it('moves a task with once to the next host if the first host is unreachable', async () => {
    const site = new Site(undefined, ['h1']);
    await site.run([{ tasks: () => [thing({ name: 'a', value: 'new' }, { once: true })] }]);
    assert.equal(site.host('h2').values.get('a'), 'new');
  });

  it('does not reuse a list with a template that was not rendered', async () => {
    const { calls, tasks } = counted();
    const excluded = template(
      { source: fileURLToPath(import.meta.url), path: '/unused' },
      { tags: ['never'] },
    );
    await new Site().run([{ tasks: (host) => [...tasks(host), excluded] }]);
    assert.deepEqual(calls, [...names, ...names]);
  });

  describe('with gathered facts', () => {
    const world = eachWorld();

    it('discards the tasks that were built before the facts were read', async () => {
      const tasks: Play['tasks'] = (host) => {
        try {
          return [file({ path: world().at('known'), content: host.facts.os.id })];
        } catch {
          return [file({ path: world().at('fallback'), content: '' })];
        }
      };
      await world().run({ plays: [{ name: 'p', hosts: 'all', tasks }] });
      assert.equal(world().sh('ls'), 'known');
    });
  });

  const assigners: Readonly<Record<string, (assign: () => []) => Partial<Play>>> = {
    'a step': (assign) => ({
      roles: [role('r', ({ query, hosts }) => query(hosts, fact).then(() => assign))()],
    }),
    'a gate': (assign) => ({ gates: [{ name: 'gate', check: assign }] }),
    'an async function': (assign) => ({
      roles: [defineRole({ name: 'reading', tasks: (host) => host.query(fact).then(assign) })()],
    }),
    'the callback of a task': (assign) => ({
      tasks: [check({ that: 'it holds', probe: sh`get a`, holds: () => assign().length === 0 || 'no' })],
    }),
  };
  for (const [who, play] of Object.entries(assigners))
    it(`sees a variable of the playbook that ${who} has assigned`, async () => {
      let value = 'early';
      const assign = (): [] => {
        value = 'late';
        return [];
      };
      const site = new Site();
      await site.run([play(assign), { tasks: () => [thing({ name: 'result', value })] }]);
      assert.equal(site.host('h1').values.get('result'), 'late');
    });
});
