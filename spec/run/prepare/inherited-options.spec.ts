import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import {
  action,
  block,
  command,
  defineRole,
  download,
  file,
  git,
  secret,
  sh,
  withResult,
} from '../../../lib/index.ts';
import { withInheritedOptions } from '../../../lib/run/prepare/steps/inherited-options.ts';
import { localPlays } from '../local-play.ts';

describe('options of plays and blocks @quick', () => {
  const { play, log, append, path } = localPlays();

  it('also exports NO_PROXY in lower case', async () => {
    const { logged } = await play({ env: { NO_PROXY: 'internal' }, tasks: [log(sh`"$no_proxy"`)] });
    assert.deepEqual(logged, ['internal']);
  });

  it('lets a task override become of its block', () => {
    const tasks = block({ become: false, tasks: [log(sh`a`, { become: true }), log(sh`b`)] });
    assert.deepEqual(
      tasks.map((task) => withInheritedOptions(task, undefined).options.become),
      [true, false],
    );
  });

  it('merges env of the play, the blocks and the task', async () => {
    const show = sh`"$A $B $C \${D-unset}"`;
    const { logged, warnings } = await play({
      env: ({ vars }) => ({ A: String(vars['color']), B: 'play', C: secret('from the play'), D: undefined }),
      roles: [defineRole({ name: 'r', tasks: () => [log(show)] })()],
      tasks: [
        block({ env: { B: "it's $x" }, tasks: withResult(log(show, { env: { C: 3 } }), () => [log(show)]) }),
        command({ run: append(sh`guard`), unless: sh`[ "$A" = red ]` }),
        file({ path: path('a'), content: 'a' }, { notify: { name: 'show env', script: append(show) } }),
        file({ path: path('b'), content: 'b' }),
      ],
    });
    assert.deepEqual(logged, [
      'red play from the play unset',
      "red it's $x 3 unset",
      "red it's $x from the play unset",
      'red play from the play unset',
    ]);
    assert.deepEqual(warnings, []);
  });

  it('gives env to queries, and the locale only to changes', async () => {
    const { logged } = await play({
      env: { A: 'a', LANG: 'C.UTF-8' },
      tasks: async ({ query }) => [
        log(
          sh`${await query({ name: 'env', script: sh`echo "$A $LC_ALL"`, parse: ({ stdout }) => stdout })}`,
        ),
        log(sh`"$(locale charmap)"`),
      ],
    });
    assert.deepEqual(logged, ['a C', 'UTF-8']);
  });

  it('extends PATH', async () => {
    const { logged } = await play({
      env: { PATH: '/my play:$PATH' },
      tasks: [
        action(
          { title: 'path', run: append(sh`"$PATH"`), env: { PATH: '$HOME/bin:$PATH' } },
          { env: { PATH: '/task:$PATH' } },
        ),
      ],
    });
    assert.deepEqual(logged[0]?.split(':').slice(0, 4), [
      `${process.env['HOME']}/bin`,
      '/task',
      '/my play',
      '/usr/local/sbin',
    ]);
  });

  it('sends downloads and git through a proxy @ci', async () => {
    const urls: string[] = [];
    const proxy = createServer(({ url = '' }, response) => {
      urls.push(url);
      response.end('proxied');
    }).listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    const address = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    await play({
      env: { HTTP_PROXY: address, NO_PROXY: '' },
      tasks: [
        download({ source: { url: `${address}/tool` }, to: path('tool') }),
        git({ repo: `${address}/app.git`, path: path('app'), ref: 'main' }),
      ],
    }).finally(() => proxy.close());
    assert.equal(readFileSync(path('tool'), 'utf8'), 'proxied');
    // Only a request to a proxy has an absolute URL.
    assert.ok(urls.includes(`${address}/tool`));
    assert.ok(urls.includes(`${address}/app.git/info/refs?service=git-upload-pack`));
  });

  it('rejects invalid variables before the run', async () => {
    const tasks = [log(sh`ran`)];
    assert.throws(() => block({ env: { 'A-B': 1 }, tasks }), /'A-B' in env of a block/);
    await assert.rejects(play({ env: { A: '{{ color }}' }, tasks }), /env.A of play "test" contains Jinja/);
    await assert.rejects(
      play({ env: ({ vars }) => ({ A: `${vars['colour']}` }), tasks }),
      /contains the word "undefined"/,
    );
  });

  it('adds the tags of a block to all of its tasks', async () => {
    const inner = block({ tags: ['slow'], tasks: [log(sh`inner`)] });
    const tasks = [
      log(sh`outside`),
      block({ tags: ['web'], tasks: [log(sh`task`), inner], always: [log(sh`always`)] }),
    ];
    assert.deepEqual((await play({ tasks }, { tags: ['web'], skipTags: ['slow'] })).logged, [
      'task',
      'always',
    ]);
  });

  it('runs preTasks and their handlers before the roles', async () => {
    const { logged, exitCode } = await play({
      tasks: [file({ path: path('maintenance'), state: 'absent' }), log(sh`task`)],
      roles: [defineRole({ name: 'r', tasks: () => [log(sh`role`)] })()],
      preTasks: () => [
        file(
          { path: path('maintenance'), content: '' },
          { notify: { name: 'drain', script: append(sh`handler`) } },
        ),
      ],
    });
    assert.deepEqual([exitCode, ...logged], [0, 'handler', 'role', 'task']);
  });
});
