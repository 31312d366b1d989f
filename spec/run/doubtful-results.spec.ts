import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { action, packageUpgrade, parseInventory, replace, run, service, sh } from '../../lib/index.ts';
import { localPlays } from './local-play.ts';

describe('a run that would succeed with a wrong result', () => {
  const { play, log, path, append } = localPlays();

  it('stops at a reference in env, which is not expanded', async () => {
    const env = { GOPATH: '$HOME/go' };
    const show = sh`"$GOPATH"`;
    for (const own of [
      { env, tasks: [log(show)] },
      { tasks: [log(show, { env })] },
      { tasks: [action({ title: 'show', run: append(show), env })] },
    ]) {
      const { exitCode, errors, logged } = await play(own);
      assert.deepEqual([exitCode, logged], [2, []]);
      assert.match(errors[0]?.what ?? '', /\$HOME in the environment variable GOPATH is not expanded/);
    }
    const { logged, warnings } = await play({ env, tasks: [log(show)], allow: ['unexpanded-variable'] });
    assert.deepEqual([logged, warnings], [['$HOME/go'], []]);
  });

  it('stops at a replacement whose place is missing', async () => {
    writeFileSync(path('conf'), '[server]\nssl=off\n');
    const edit = (after: string) => [replace({ path: path('conf'), after, match: 'off', with: 'on' })];
    assert.match((await play({ tasks: edit('sevrer') })).errors[0]?.what ?? '', /"after" does not match/);
    assert.equal((await play({ tasks: edit('sevrer'), allow: ['unmatched-bounds'] })).exitCode, 0);
    assert.equal((await play({ tasks: edit('server') })).exitCode, 0);
    assert.equal(readFileSync(path('conf'), 'utf8'), '[server]\nssl=on\n');
  });

  const evaluate = (text: string) =>
    action({ title: 'evaluate', run: sh`text=${text}; eval "echo $text" >>${path('log')}` });

  it('stops before a value is executed as code', async () => {
    await assert.rejects(play({ tasks: [evaluate('a; echo b')] }), /its special characters become code/);
    assert.deepEqual((await play({ tasks: [evaluate('plain')] })).logged, ['plain']);
  });

  it('accepts the declaration for such a value in a later play', async () => {
    const plays = [
      { name: 'first', hosts: 'localhost', tasks: [log(sh`first`)] },
      { name: 'second', hosts: 'localhost', tasks: [evaluate('a; echo b')], allow: ['script-quoting'] },
    ] as const;
    await run({ plays }, { inventory: parseInventory('all:', 'hosts.yml') });
    assert.equal(readFileSync(path('log'), 'utf8'), 'first\na\nb\n');
  });

  it('rejects the user of a system service', () => {
    assert.throws(() => service({ name: 'app', user: 'ann', state: 'stopped' }), /add scope: 'user'/);
  });

  it('makes no upgrade from old package lists', () => {
    const reply = { code: 0, stdout: 'manager|apt\nold package lists\n', stderr: '' };
    assert.deepEqual([...(packageUpgrade().assess(reply, []).rules?.values() ?? [])], ['old-package-lists']);
  });
});
