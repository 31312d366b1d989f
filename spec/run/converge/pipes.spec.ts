import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { commandScript } from '../../../lib/adhoc/command-script.ts';
import {
  action,
  check,
  command,
  defineFact,
  definePlaybook,
  defineTask,
  file,
  line,
  type Script,
  sh,
  type Task,
  until,
} from '../../../lib/index.ts';
import { eachWorld, IS_ROOT } from '../../features/undo/world.ts';

describe('a failure inside a pipe @ci', () => {
  const world = eachWorld();
  const broken = sh`cat /zz-missing | wc -l`;
  const MESSAGE = /part 1 of a pipeline \(cat\) failed with exit code 1/;
  const custom = (read: Script, apply: Script) =>
    defineTask<object, string>({
      name: 'custom',
      title: () => 'custom',
      fact: () => defineFact({ name: 'state', script: read, parse: ({ stdout }) => stdout }),
      diff: (state) => (state === '0' ? [] : [{ what: 'state' }]),
      apply: () => apply,
    })({});
  const path = () => world().at('file');

  const TASKS: Readonly<Record<string, () => Task>> = {
    action: () => action({ title: 't', run: broken }),
    'command with a context': () =>
      command({ run: broken, creates: path(), stdin: 'x', cwd: '/tmp' }, { env: { A: 'b' } }),
    'argument of a command': () => action({ title: 't', run: sh`echo "rows=$(${broken})"` }),
    'before &&': () => action({ title: 't', run: sh`${broken} && :; echo finished`, stdin: 'x' }),
    'script for sh -c': () => action({ title: 't', run: sh`sh -c 'cat /zz-missing | wc -l'` }),
    'argument in validate': () => file({ path: path(), content: 'x', validate: () => sh`: "$(${broken})"` }),
    'argument in a check': () => check({ that: 't', probe: sh`echo "$(${broken})"`, holds: () => true }),
    'argument in a fact': () => custom(sh`echo "$(${broken})"`, sh`:`),
    handler: () => file({ path: path(), content: 'x' }, { notify: { name: 'h', script: broken } }),
    validate: () => file({ path: path(), content: 'x', validate: () => broken }),
    'validate of an upload': () => {
      world().sh('yes | head -c 3000000 >../large');
      return file({ path: path(), source: world().at('../large'), validate: () => broken });
    },
    'validate of an edit': () => line({ path: path(), line: 'x', create: true, validate: () => broken }),
    check: () => check({ that: 't', probe: broken, holds: ({ stdout }) => stdout === '0' || 'no' }),
    wait: () => until({ that: 't', probe: broken, holds: ({ stdout }) => stdout === '0' || 'no', within: 1 }),
    'change of a custom type': () => custom(sh`echo 1`, broken),
    'fact of a custom type': () => custom(broken, sh`:`),
    ...(IS_ROOT && { 'script of another user': () => action({ title: 't', run: broken }, { as: 'nobody' }) }),
  };
  for (const [name, task] of Object.entries(TASKS))
    it(`fails: ${name}`, async () => {
      const { exitCode, said } = await world().play([task()]);
      assert.match(said, MESSAGE);
      assert.equal(exitCode, 2);
      if (name.startsWith('validate')) assert.equal(world().sh('ls'), '');
    });

  it('fails a query, unless the fact expects it', async () => {
    const read = (script: Script, exitCodes?: number[]) => {
      const fact = defineFact({ name: 'count', script, exitCodes, parse: ({ stdout }) => stdout });
      return world().run(
        definePlaybook({
          plays: [
            {
              name: 'p',
              hosts: 'all',
              tasks: async ({ query }) => [file({ path: path(), content: await query(fact) })],
            },
          ],
        }),
      );
    };
    assert.match((await read(broken)).said, MESSAGE);
    assert.equal(world().sh('ls'), '');
    assert.equal((await read(broken, [1])).exitCode, 0);
    assert.equal((await read(sh`cat /zz-missing 2>/dev/null | wc -l`)).exitCode, 0);
    assert.equal(world().sh('cat file'), '0');
  });

  it('fails a stored handler in undo', async () => {
    world().sh('touch input');
    const notify = { name: 'h', script: sh`cat ${world().at('input')} | wc -l` };
    await world().change([file({ path: path(), content: 'x' }, { notify })]);
    world().sh('rm input');
    const { exitCode, said } = await world().undo();
    assert.match(said, MESSAGE);
    assert.equal(exitCode, 2);
  });

  it('fails an ad hoc command', () => {
    const { status, stderr } = spawnSync('sh', ['-c', commandScript([String(broken)]).reveal()]);
    assert.match(String(stderr), MESSAGE);
    assert.equal(status, 1);
  });

  it('is not reported for standard input that a script leaves unread', async () => {
    await world().change([action({ title: 't', run: sh`yes | head -n 1`, stdin: 'x'.repeat(200_000) })]);
  });
});
