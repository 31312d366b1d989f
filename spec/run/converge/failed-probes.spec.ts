import assert from 'node:assert/strict';
import {
  check,
  definePlay,
  defineTask,
  type Fact,
  file,
  type Script,
  sh,
  type Task,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('the rule failed-probe', () => {
  const world = eachWorld();
  const touch = () => sh`touch ${world().at('ran')}`;
  const untilRun = (script: Script) => sh`if [ -e ${world().at('ran')} ]; then echo yes; else ${script}; fi`;
  const custom = (script: Script, more: Partial<Fact<boolean>> = {}) =>
    defineTask<object, boolean>({
      name: 'custom',
      title: () => 'custom',
      fact: () => ({
        name: 'state',
        script: untilRun(script),
        parse: ({ stdout }) => stdout === 'yes',
        ...more,
      }),
      diff: (isDone) => (isDone ? [] : [{ what: 'state' }]),
      apply: touch,
    })({});
  const parse: Fact<boolean>['parse'] = ({ code }) => code === 0;
  async function outcome(task: Task): Promise<string> {
    const { exitCode, said } = await world().play([task]);
    return `${exitCode} ${world().sh('ls')} ${said}`.trim();
  }

  for (const [name, task] of Object.entries({
    'a pipeline in a task type': () => custom(sh`cat /zz-cause | grep -q x`, { parse }),
    'a pipeline in a task type that ends with 0': () => custom(sh`zz-cause | head -n 1`),
    'a failed task type': () => custom(sh`echo zz-cause >&2; exit 2`),
    'a task type that reads the code 127': () => custom(sh`zz-cause`, { parse }),
  }))
    it(`stops at ${name}`, async () => {
      assert.match(await outcome(task()), /^2 {2}the .* exit code \d+ \(.*zz-cause/);
    });

  for (const [name, task] of Object.entries({
    'a declared pipeline in a task type': () => custom(sh`cat /zz-missing | head -n 1`, { exitCodes: [1] }),
    'a code that a task type reads': () => custom(sh`exit 3`, { parse }),
  }))
    it(`accepts ${name}`, async () => assert.equal(await outcome(task()), '0 ran'));

  it('leaves the exit code of a check to its function', async () => {
    assert.equal(await outcome(check({ that: 't', probe: sh`zz-cause`, holds: () => true })), '0');
  });

  it('stops at a query without its program', async () => {
    const fact = { name: 'f', script: sh`zz-cause`, parse };
    const play = definePlay({
      name: 'p',
      hosts: 'all',
      tasks: async ({ query }) => [file({ path: world().at('ran'), content: `${await query(fact)}` })],
    });
    assert.deepEqual([(await world().run({ plays: [play] })).exitCode, world().sh('ls')], [2, '']);
  });
});

describe('a file in /etc/sudoers.d', () => {
  const world = eachWorld();

  it('fails its task if sudo ignores its name', async () => {
    const task = defineTask<{ id: string; exists: boolean }, null>({
      name: 'rule',
      title: ({ id }) => id,
      resources: ({ id, exists }) =>
        file({ path: `/etc/sudoers.d/${id}`, ...(exists ? { content: '' } : { state: 'absent' }) })
          .resources ?? [],
      fact: () => ({ name: 'nothing', script: sh`:`, parse: () => null }),
      diff: () => [],
      apply: () => sh`:`,
    });
    for (const id of ['a.b', 'c~', 'd', 'old.e']) {
      const { said, exitCode } = await world().play([task({ id, exists: id !== 'old.e' })]);
      const isIgnored = ['a.b', 'c~'].includes(id);
      assert.deepEqual([exitCode, said.includes('sudo ignores')], [isIgnored ? 2 : 0, isIgnored], id);
    }
  });
});
