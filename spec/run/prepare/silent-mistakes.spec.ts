import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { resultWarnings } from '../../../lib/features/mistakes/results.ts';
import {
  action,
  command,
  directory,
  file,
  line,
  parseInventory,
  replace,
  run,
  sh,
  type TaskList,
  tree,
  withResult,
} from '../../../lib/index.ts';
import { flatTasks } from '../../../lib/model/flow/task-list.ts';
import type { Play } from '../../../lib/model/play.ts';
import type { RunOptions } from '../../../lib/run/options.ts';
import { emptyFolder } from '../../support/local-contract.ts';

async function warningsOf(
  plays: readonly Partial<Play>[],
  options: Partial<RunOptions> = {},
): Promise<string> {
  const warnings: string[] = [];
  const { errors } = await run(
    { plays: plays.map((play, index) => ({ name: `play ${index}`, hosts: 'all', ...play })) },
    {
      inventory: parseInventory('all: { hosts: { one: { ansible_connection: local } } }', 'hosts.yml'),
      onEvent: (event) => void (event.type === 'warning' && warnings.push(event.text)),
      ...options,
    },
  );
  assert.deepEqual(errors, []);
  return warnings.join('\n');
}

describe('a playbook that succeeds with an unintended result', () => {
  const root = emptyFolder();
  const path = `${root}/f`;
  const write = (content: string) => file({ path, content });
  const plays = (...lists: TaskList[]) => warningsOf(lists.map((list) => ({ tasks: flatTasks(list) })));
  const script = action({ title: 'script', run: sh`:` });

  it('fails if it stores the output of a command that did not run', async () => {
    const guarded = command({ run: sh`echo token`, creates: root });
    await assert.rejects(plays(withResult(guarded, ({ stdout }) => [write(stdout)])), /from an empty stdout/);
    assert.equal(
      await plays([
        withResult(guarded, ({ changed, stdout }) => [changed && write(stdout), script]),
        withResult(guarded, ({ stdout }) => [stdout && write(stdout)]),
      ]),
      '',
    );
  });

  it('warns if a follow-up task loses the host of its source, unless it transfers the output', async () => {
    const local = action({ title: 'local', run: sh`:` }, { on: 'localhost' });
    assert.match(await plays(withResult(local, () => [script])), /does not inherit on: 'localhost'/);
    assert.equal(await plays(withResult(local, ({ stdout }) => [write(stdout)])), '');
  });

  it('warns if a follow-up task loses the user of its source', () => {
    const as = (user: string) => action({ title: user, run: sh`:` }, { as: user });
    assert.match(resultWarnings(as('app'), new Set(), [script]).join(), /does not inherit as: 'app'/);
    assert.deepEqual(resultWarnings(as('app'), new Set(), [as('root')]), []);
  });

  it('warns if two plays revert each other, but not about a temporary file', async () => {
    const remove = file({ path, state: 'absent' });
    assert.match(await plays([write('a')], [write('b')]), /reverts the earlier task/);
    assert.match(await plays([write('a')], [remove]), /reverts the earlier task/);
    assert.equal(await plays([write('a'), script], [remove]), '');
  });

  it('warns if line patterns overlap', async () => {
    const first = line({ path, line: 'port=1', match: '^port=', create: true });
    assert.equal(await plays([first, line({ path, line: 'host=a' })]), '');
    assert.match(
      await plays([first, line({ path, line: 'port=2', match: '^port' })]),
      /reverts the earlier task/,
    );
  });

  it('fails if a file is created after the task that sets its mode', async () => {
    const other = `${root}/other`;
    for (const tasks of [
      [directory({ path: root, mode: 'go=', recurse: true }), write('a')],
      [
        line({ path: other, line: 'a', state: 'absent', mode: '0600' }),
        line({ path: other, line: 'b', create: true }),
      ],
    ])
      await assert.rejects(plays(tasks), /would get its mode from the earlier task/);
  });

  it('fails only for the paths that a tree creates', async () => {
    const source = `${root}/source`;
    mkdirSync(source);
    writeFileSync(`${source}/a`, '');
    const into = (path: string, recurse: boolean) =>
      plays([directory({ path, mode: '0750', recurse }), tree({ source, path })]);
    assert.equal(await into(`${root}/plain`, false), '');
    await assert.rejects(into(`${root}/recursive`, true), /would get its mode from the earlier task/);
  });

  it('warns if a play on localhost runs outside the limit', async () => {
    const local = [{ hosts: 'localhost', tasks: [script] }];
    assert.match(await warningsOf(local, { limit: 'one' }), /runs on localhost although --limit/);
    assert.equal(await warningsOf(local, { limit: 'one,localhost' }), '');
  });

  it('fails if a boundary of replace does not match', async () => {
    writeFileSync(path, '[a]\nx=2\n');
    const edit = (bounds: object) => plays([replace({ path, match: 'x=1', with: 'x=2', ...bounds })]);
    await assert.rejects(edit({ after: 'b' }), /"after" does not match/);
    await assert.rejects(edit({ after: 'a', before: 'b' }), /"before" does not match/);
    assert.equal(await edit({ after: 'a' }), '');
  });

  it('rejects an octal literal as a mode, and accepts the digits of a mode', () => {
    const withMode = (mode: number) => file({ path, content: '', mode } as never);
    for (const mode of [0o644, 0o755, 0o640, 0o600, 0o400, 0o664, 0o2775])
      assert.throws(() => withMode(mode), new RegExp(`mode is the number ${mode}`));
    for (const mode of [644, 755, 640, 600, 400, 440, 444, 500, 2775, 1777])
      assert.deepEqual(withMode(mode).warnings, []);
    assert.throws(() => withMode(0o777), { next: /as a string: '0777'/ });
  });
});
