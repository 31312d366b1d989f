import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { missingAnsible } from '../oracle/ansible.ts';
import { Workplace } from './command.ts';

/** Hides /proc and the tools that macOS lacks. Its /bin/sh is bash. */
const IMITATE_MAC = `set -e
for tool in stat timeout setsid sha256sum flock getent; do mount --bind /bin/false /usr/bin/$tool; done
mount --bind /bin/bash /bin/sh; mount -t tmpfs none /proc; exec "$@"`;

describe('localhost on an imitated Mac @full', () => {
  let place: Workplace;
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const unshare = (...command: readonly string[]) =>
    spawnSync('unshare', ['-rm', 'sh', '-c', IMITATE_MAC, 'sh', ...command], {
      cwd: place.folder,
      env: { ...process.env, TS_PLAY_UNDO: place.path('undo'), LC_ALL: 'C.UTF-8' },
      encoding: 'utf8',
    });
  function tsPlay(playbook: string) {
    const { status, stdout, stderr } = unshare(
      process.execPath,
      join(packageRoot, 'lib/bin.mjs'),
      playbook,
      '-i',
      'hosts',
    );
    return { status, output: stdout + stderr };
  }
  function play(...plays: readonly string[]) {
    place.write({
      'site.js': `import { action, command, file, sh, stat, until, withResult } from 'ts-play';
const cwd = '${place.folder}';
export default { plays: [${plays.map((tasks, i) => `{ name: 'p${i}', hosts: 'all', tasks: ${tasks} }`)}] };`,
    });
    return tsPlay('site.js');
  }

  beforeEach(function () {
    place = new Workplace();
    place.write({
      hosts: 'localhost ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n',
    });
    if (unshare('true').status !== 0) this.skip();
  });
  afterEach(() => place.dispose());

  it('runs a build once, with its handler and its result', () => {
    const tasks = `[
      command({ run: sh\`echo built >>log\`, cwd, creates: cwd + '/log' }, { notify: { name: 'log in ' + cwd, script: sh\`echo handled >>\${cwd}/log\` } }),
      withResult(action({ title: 'version', run: sh\`echo 1.4\` }), ({ stdout }) => [action({ title: 'save', run: sh\`echo \${stdout} >version\`, cwd })]),
    ]`;
    for (const { status, output } of [play(tasks), play(tasks)]) {
      assert.equal(status, 0, output);
      assert.doesNotMatch(output, /warning/);
    }
    assert.deepEqual([read('log'), read('version')], ['built\nhandled\n', '1.4\n']);
  });

  it('waits for a background process', () => {
    const { status, output } = play(`[
      action({ title: 'start', run: sh\`(sleep 3; echo ready >log) >/dev/null 2>&1 &\`, cwd }),
      until({ that: 'ready', probe: sh\`test -s \${cwd}/log\`, holds: ({ code }) => code === 0 || 'no log', within: 60 }),
    ]`);
    assert.deepEqual([status, read('log')], [0, 'ready\n'], output);
  });

  it('runs an Ansible playbook', function () {
    if (missingAnsible()) this.skip();
    place.write({
      'site.yml': `- { hosts: localhost, gather_facts: false, tasks: [{ copy: { content: built, dest: ${place.path('log')} } }] }`,
    });
    const { status, output } = tsPlay('site.yml');
    assert.equal(status, 0, output);
    assert.equal(read('log'), 'built');
  });

  it('stops a command at its timeout, and continues', () => {
    const { status, output } = play(`[
      action({ title: 'slow', run: sh\`trap 'echo stopped >log' TERM; sleep 600\`, cwd }, { timeLimit: 2, ignoreFailure: true }),
      action({ title: 'next', run: sh\`echo next >>log\`, cwd }),
    ]`);
    assert.deepEqual([status, read('log')], [0, 'stopped\nnext\n'], output);
  });

  it('rejects another task type before the first change', () => {
    const { status, output } = play(
      "[action({ title: 'a', run: sh`touch log`, cwd })]",
      "[file({ path: cwd + '/f', content: '' }, { on: 'localhost' })]",
    );
    assert.match(output, /"file .*" can't run on localhost, because the controller is not Linux/);
    assert.deepEqual([status, existsSync(place.path('log'))], [1, false]);
  });

  it('gives no wrong answer to a query that needs Linux', () => {
    const { status, output } = play('async ({ query }) => (await query(stat(cwd))) && []');
    assert.match(output, /the host is not supported/);
    assert.equal(status, 2);
  });
});
