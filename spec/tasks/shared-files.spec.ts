import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { userInfo } from 'node:os';
import {
  archive,
  authorizedKey,
  cron,
  directory,
  file,
  hostname,
  iniSetting,
  link,
  mount,
  sh,
  sysctl,
  type Task,
  timezone,
} from '../../lib/index.ts';
import { ResourceBook } from '../../lib/run/predict/resource-book.ts';
import { STAMP } from '../../lib/tasks/transfers/replace-tree.ts';
import { assessed } from '../support/decisions.ts';
import { emptyFolder, meetContract, publicKey, runHere } from '../support/local-contract.ts';

describe('task types that share a file', () => {
  const root = emptyFolder();
  const path = `${root}/f`;
  const key = publicKey(1);
  const editors = {
    [path]: [
      authorizedKey({ user: userInfo().username, path, key }),
      mount({ fstab: path, path: '/nowhere', source: 'tmpfs', type: 'tmpfs', state: 'present' }),
      cron({ name: 'job', file: path, schedule: '@daily', run: 'true' }),
      iniSetting({ path, key: 'a', value: 1 }),
    ],
    '/etc/sysctl.d/all.conf': [sysctl({ name: 'vm.swappiness', value: 1, file: '/etc/sysctl.d/all.conf' })],
    '/etc/hostname': [hostname({ name: 'web' })],
    '/etc/timezone': [timezone({ name: 'UTC' })],
  };

  it('are refused beside a task that writes all of it', () => {
    for (const [own, tasks] of Object.entries(editors))
      for (const task of tasks)
        assert.throws(() => new ResourceBook().add([file({ path: own, content: '# mine\n' }), task]), {
          message: new RegExp(`different states of file ${own} `),
        });
    new ResourceBook().add([file({ path: '/etc/hostname', content: 'web\n' }), hostname({ name: 'web' })]);
  });

  describe('in a home', () => {
    const keys = '/home/ann/.ssh/authorized_keys';
    const answer = (text: string, ...more: readonly string[]) =>
      ['7:7::/home/ann:/bin/sh', '9:41c0:7:7:ann:ann', '9:8180:7:7:ann:ann', btoa(text), ...more].join('\n');
    const task = authorizedKey({ user: 'ann', key });
    const left = (earlier: Task, stdout: string) => ({
      ...earlier,
      resources: assessed(earlier, stdout).leaves?.(),
    });

    it('see what earlier tasks would write', () => {
      const writing = (content: string) => [
        left(file({ path: keys, content, owner: 'ann', mode: '0600' }), 'absent'),
      ];
      assert.deepEqual(assessed(task, answer(''), writing(`${key}\n`)).changes, []);
      assert.equal(assessed(task, answer(`${key}\n`), writing('# none\n')).changes[0]?.from, 'absent');
      const whole = file({ path: keys, content: `${key}\n` });
      const empty = `0:8180:7:7:ann:ann\n${'0'.repeat(64)}`;
      assert.deepEqual(assessed(whole, empty, [left(task, answer(''))]).changes, []);
    });

    it('refuse a task for the whole file once the home is known', () => {
      const step = () => file({ path: keys, content: '' }).resources ?? [];
      const reply = { code: 0, stdout: answer(''), stderr: '' };
      assert.throws(() => task.assess(reply, [], undefined, step), /different states of file \/home\/ann/);
    });

    it('warn of a lock-out, and of a home that sshd does not trust', () => {
      const other = `${publicKey(2)} laptop\n`;
      const only = authorizedKey({ user: 'ann', key, exclusive: true });
      assert.match(String(assessed(only, answer(other, 'login:')).warnings), /logs in as ann.* laptop/);
      assert.deepEqual(assessed(only, answer(other)).warnings, []);
      assert.deepEqual(assessed(task, answer(other, 'login:')).warnings, []);
      assert.match(
        String(assessed(task, answer(other, 'open-home:')).warnings),
        /others can write to \/home\/ann/,
      );
    });
  });

  const removed = directory({ path, state: 'absent', recurse: true });
  meetContract(root, [
    {
      title: 'replace a full directory by a link',
      given: sh`mkdir -p ${path}/old`,
      tasks: [removed, link({ path, to: 'shared' })],
      shows: [sh`readlink ${path}`, 'shared'],
      changes: [`content ${path}*`, `mode ${path}`],
    },
    {
      title: 'name the files that were written into an archive that is replaced',
      given: sh`cd ${root}; mkdir f; touch -d 2020-01-01 packed f/packed; tar -cf a.tar packed
echo other >f/${STAMP}; touch -d 2021-01-01 f/${STAMP}; touch f/notes`,
      tasks: archive({ source: { onHost: `${root}/a.tar` }, to: path, force: true }),
      reports: /^archive: .*\nlocal file: notes → removed\nprevious contents: packed → removed$/,
      changes: [`content ${path}/*`],
    },
  ]);

  it('do not take a link for a removed directory, unless a task makes that link', async () => {
    symlinkSync('shared', path);
    const [task] = (await runHere([removed, link({ path: `${path}2`, to: 'shared' })], { check: true }))
      .tasks;
    assert.match(task?.error?.what ?? '', /is a symbolic link/);
  });

  it('refuse to remove the directory after the link is made', async () => {
    await assert.rejects(runHere([link({ path, to: 'shared' }), removed]), /different states/);
  });
});
