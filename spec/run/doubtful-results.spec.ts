import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import {
  action,
  command,
  defineFact,
  defineTask,
  directory,
  file,
  line,
  packageUpgrade,
  parseInventory,
  permissions,
  replace,
  run,
  service,
  sh,
  tree,
} from '../../lib/index.ts';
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

  const first = () => log(sh`first`);

  it('stops before any change at &>, which would hide an exit code', async () => {
    const script = sh`ls ${path('missing')} &>/dev/null`;
    for (const task of [
      command({ run: append(sh`second`), unless: script }),
      action({ title: 'list', run: sh`echo "$(${script})"` }),
      log(sh`second`, { notify: { name: 'list', script } }),
    ])
      await assert.rejects(
        play({ tasks: [first(), task] }),
        /doubtful-results\.spec\.ts:\d+: a script has &>/,
      );
    const inBash = action({ title: 'list', run: sh`bash -c 'echo a &>>${path('log')}'` });
    assert.deepEqual((await play({ tasks: [inBash, log(sh`'&>'`)] })).logged, ['a', '&>']);
  });

  it('stops before any change at a pipeline that a second shell would not check', async () => {
    const script = sh`x=a; sh -c "echo $x | grep b"`;
    const tasks = [first(), action({ title: 'nested', run: script })];
    await assert.rejects(play({ tasks }), /a failure in a pipeline for a second shell/);
    const guarded = command({
      run: append(sh`guarded`),
      unless: sh`sh -c "cat $LOG | grep -q ."`,
      env: { LOG: path('log') },
    });
    writeFileSync(path('log'), '', { flag: 'wx' });
    assert.deepEqual((await play({ tasks: [guarded] })).logged, ['guarded']);
  });

  const evaluate = (text: string) =>
    action({ title: 'evaluate', run: sh`text=${text}; eval "echo $text" >>${path('log')}` });

  it('stops before a value is executed as code', async () => {
    await assert.rejects(play({ tasks: [evaluate('a; echo b')] }), /its special characters become code/);
    assert.deepEqual((await play({ tasks: [evaluate('plain')] })).logged, ['plain']);
  });

  it('stops every run of such a script, and no run without it', async () => {
    const tasks = [evaluate('a; echo b')];
    assert.deepEqual((await play({ tasks: [log(sh`other`)] })).logged, ['other']);
    for (let attempt = 0; attempt < 2; attempt += 1)
      await assert.rejects(play({ tasks }), /its special characters become code/);
  });

  it('accepts the declaration for such a value in a later play', async () => {
    const plays = [
      { name: 'first', hosts: 'localhost', tasks: [log(sh`first`)] },
      { name: 'second', hosts: 'localhost', tasks: [evaluate('a; echo b')], allow: ['script-quoting'] },
    ] as const;
    await run({ plays }, { inventory: parseInventory('all:', 'hosts.yml') });
    assert.equal(readFileSync(path('log'), 'utf8'), 'first\na\nb\n');
  });

  it('stops before a custom type executes a value as code, on every host', async () => {
    const custom = defineTask({
      name: 'custom',
      title: () => 'custom',
      fact: () =>
        defineFact({
          name: 'log',
          script: sh`[ -e ${path('log')} ] || echo no`,
          parse: ({ stdout }) => stdout,
        }),
      diff: (state) => (state === '' ? [] : [{ what: 'log', to: 'written' }]),
      apply: ({ text }: { readonly text: string }) => sh`text=${text}; eval "echo $text" >>${path('log')}`,
    });
    const tasks = [custom({ text: 'a; echo b' })];
    const inventory = parseInventory(
      'all: {hosts: {a: , b: }, vars: {ansible_connection: local}}',
      'hosts.yml',
    );
    const { exitCode, errors, logged } = await play({ tasks }, { inventory });
    assert.deepEqual([exitCode, logged], [2, []]);
    assert.match(errors[0]?.what ?? '', /its special characters become code/);
    assert.deepEqual((await play({ tasks, allow: ['script-quoting'] })).logged, ['a', 'b']);
  });

  it('lets a custom wait repeat its probe, and never asks it for a script', async () => {
    let scripts = 0;
    const third = defineTask({
      name: 'third',
      title: () => 'the third probe',
      wait: () => ({ within: 20, every: 0.1 }),
      fact: () =>
        defineFact({
          name: 'probes',
          script: sh`echo probe >>${path('log')}; grep -c probe ${path('log')}`,
          parse: ({ stdout }) => Number(stdout),
        }),
      diff: (count) => (count >= 3 ? [] : [{ what: 'too early' }]),
      apply(): never {
        scripts += 1;
        throw new Error('a wait changes nothing');
      },
    });
    assert.deepEqual([(await play({ tasks: [third({})] })).exitCode, scripts], [0, 0]);
  });

  it('creates no path that an earlier recursive task would change in the next run', async () => {
    const closed = directory({ path: path('d'), mode: 'go=', recurse: true });
    for (const created of [
      file({ path: path('d/f'), content: 'x' }),
      line({ path: path('d/f'), line: 'x', create: true }),
      directory({ path: path('d/f') }),
    ]) {
      const { exitCode, errors } = await play({
        tasks: [closed, file({ path: path('other'), content: created.title }), created],
      });
      assert.deepEqual([exitCode, existsSync(path('d/f'))], [2, false]);
      assert.match(errors[0]?.what ?? '', /would get its mode from the earlier task .* only in the next run/);
    }
  });

  it('creates a path that already suits the recursive task, or that a later task corrects', async () => {
    const recursive = (name: string, mode: string) =>
      directory({ path: path(name), owner: userInfo().username, mode, recurse: true });
    const { errors, warnings } = await play({
      tasks: [
        recursive('open', 'u=rwX,go=rX'),
        file({ path: path('open/f'), content: 'x' }),
        directory({ path: path('open/d') }),
        tree({ source: import.meta.dirname, path: path('open/tree'), exclude: ['*/'] }),
        recursive('closed', 'go='),
        file({ path: path('closed/own'), content: 'x', mode: '0600', update: false }),
        file({ path: path('closed/later'), content: 'x' }),
        permissions({ path: path('closed/later'), mode: '0600' }),
      ],
    });
    assert.deepEqual([errors, warnings, statSync(path('closed/later')).mode & 0o777], [[], [], 0o600]);
  });

  it('rejects the user of a system service', () => {
    assert.throws(() => service({ name: 'app', user: 'ann', state: 'stopped' }), /add scope: 'user'/);
  });

  it('makes no upgrade from old package lists', () => {
    const reply = { code: 0, stdout: 'manager|apt\nold package lists\n', stderr: '' };
    assert.deepEqual([...(packageUpgrade().assess(reply, []).rules?.values() ?? [])], ['old-package-lists']);
  });
});
