import assert from 'node:assert/strict';
import type { Task } from '../../lib/model/task.ts';
import { sha256Of } from '../../lib/tasks/files/support/checksum.ts';
import {
  archive,
  directory,
  file,
  group,
  line,
  link,
  packages,
  service,
  user,
} from '../../lib/tasks/index.ts';
import { resourcesOf } from '../resources.ts';

const isTask = (given: object): given is Task => 'assess' in given;

/** What a task would change after earlier tasks, given what its probe prints. */
function changes(
  task: Task,
  stdout: string,
  ...earlier: readonly (Record<string, string> | Task)[]
): readonly string[] {
  const pending = earlier.map((each) => ({
    task: 'earlier',
    ...(isTask(each) ? each : { resources: resourcesOf(each) }),
  }));
  return task.assess({ code: 0, stdout, stderr: '' }, pending).changes.map(({ what }) => what);
}

describe('what a task would change after earlier tasks', () => {
  it("knows that a user's own group comes and goes with the user", () => {
    assert.deepEqual(changes(group({ name: 'app' }), 'absent'), ['group']);
    assert.deepEqual(changes(group({ name: 'app' }), 'absent', { 'user app': '{}' }), []);
    assert.deepEqual(
      changes(group({ name: 'app', state: 'absent' }), 'app:x:5:', { 'user app': 'absent' }),
      [],
    );
  });

  it('fails if a user needs a group that neither the host nor an earlier task has', () => {
    const task = user({ name: 'ann', groups: ['dev'] });
    assert.throws(() => changes(task, 'absent\nmissing dev'), /the host has no group dev: add group/);
    assert.throws(() => changes(task, 'absent\nmissing dev', { 'group dev': 'absent' }), /no group dev/);
    assert.deepEqual(changes(task, 'absent\nmissing dev', { 'group dev': 'present' }), ['user']);
  });

  it('knows that a group is gone if an earlier task removes it or its user', () => {
    const member = user({ name: 'ann', groups: ['dev'] });
    assert.throws(() => changes(member, 'absent', { 'group dev': 'absent' }), /no group dev/);
    assert.deepEqual(changes(group({ name: 'app' }), 'app:x:5:', { 'user app': 'absent' }), ['group']);
  });

  it('fails to remove the primary group of a user', () => {
    const task = group({ name: 'dev', state: 'absent' });
    assert.throws(() => changes(task, 'dev:x:5:\nann'), /dev is the primary group of ann/);
    assert.throws(
      () => changes(task, 'dev:x:5:', user({ name: 'bob', group: 'dev' })),
      /primary group of bob/,
    );
    for (const ann of [{ 'user ann': 'absent' }, user({ name: 'ann', group: 'ops' })])
      assert.deepEqual(changes(task, 'dev:x:5:\nann', ann), ['group']);
  });

  it('knows that a user with a given group gets none of its own', () => {
    assert.deepEqual(changes(group({ name: 'app' }), 'absent', user({ name: 'app', group: 'dev' })), [
      'group',
    ]);
  });

  it('knows that everything in a removed directory is gone', () => {
    const [removed, created] = [{ 'file /srv/a': 'absent' }, { 'file /srv/a': 'directory' }];
    assert.deepEqual(changes(file({ path: '/srv/a/b', state: 'absent' }), 'present', removed), []);
    assert.deepEqual(changes(file({ path: '/srv/ab', state: 'absent' }), 'present', removed), ['file']);
    assert.deepEqual(changes(directory({ path: '/srv/a/b', state: 'absent' }), 'full', removed), []);
    const current = link({ path: '/srv/a/b', to: 'c' });
    assert.throws(() => changes(current, 'link\nc', removed), /the directory \/srv\/a doesn't exist/);
    assert.deepEqual(changes(current, 'link\nc', removed, created), ['link']);
  });

  it('fails if a file would be written through a link to a missing directory', () => {
    assert.throws(
      () => changes(file({ path: '/a/b', content: '' }), 'broken'),
      /link to a path whose directory/,
    );
    assert.throws(() => changes(line({ path: '/a/b', line: 'x', create: true }), 'broken'), /link to a path/);
    assert.deepEqual(changes(file({ path: '/a/b', content: '' }), 'dangling'), ['file']);
  });

  it('fails if an archive would replace what an earlier task puts into its directory', () => {
    const source = { url: 'https://example.org/a.tar' };
    const task = archive({ source, sha256: sha256Of('a'), to: '/opt/app' });
    assert.deepEqual(changes(task, 'absent'), ['archive']);
    assert.throws(() => changes(task, 'absent', { 'file /opt/app/conf': 'x' }), /no archive task unpacked/);
  });

  it('compares a user and a group with what earlier tasks make of them', () => {
    const made = user({ name: 'ann', shell: '/bin/sh', groups: ['dev'], passwordHash: '!' });
    assert.deepEqual(changes(made, 'absent', made), []);
    assert.deepEqual(
      changes(user({ name: 'ann', shell: '/bin/bash', groups: ['ops'], passwordHash: '*' }), 'absent', made),
      ['groups', 'shell', 'password'],
    );
    assert.deepEqual(changes(user({ name: 'ann', state: 'absent' }), 'absent', made), ['user']);
    assert.deepEqual(changes(made, 'absent', made, user({ name: 'ann', state: 'absent' })), ['user']);
    assert.throws(
      () => changes(user({ name: 'ann', uid: 7 }), 'absent', made),
      /uid of user ann is known only after/,
    );
    assert.deepEqual(changes(group({ name: 'dev', gid: 5 }), 'dev:x:5:', group({ name: 'dev', gid: 6 })), [
      'gid',
    ]);
  });

  it('predicts each package once', () => {
    const earlier = packages({ names: ['gcc', 'make'] });
    assert.deepEqual(changes(packages({ names: ['gcc', 'jq'] }), 'manager|apt', earlier), ['package jq']);
    assert.deepEqual(changes(packages({ names: 'gcc', state: 'absent' }), 'manager|apt', earlier), [
      'package gcc',
    ]);
  });

  describe('of a service', () => {
    const loaded = (path: string) =>
      `LoadState=loaded\nActiveState=active\nSubState=running\nUnitFileState=enabled\nType=simple\nFragmentPath=${path}`;
    const etc = '/etc/systemd/system/web.service';

    it('ignores a new unit file in a folder with a lower priority', () => {
      const task = service({ name: 'web', state: 'started' });
      assert.deepEqual(changes(task, loaded(etc), { 'file /run/systemd/system/web.service': 'x' }), []);
      assert.deepEqual(changes(task, loaded(etc), { [`file ${etc}`]: 'x' }), ['unit file']);
    });

    it('finds the first drop-in of a unit, which systemd does not notice', () => {
      const task = service({ name: 'web', state: 'started' });
      const dropIn = `DropIn=${etc}.d/limits.conf`;
      assert.deepEqual(changes(task, `${loaded(etc)}\nDropInPaths=\n${dropIn}`), ['unit file']);
      assert.deepEqual(changes(task, `${loaded(etc)}\nDropInPaths=${etc}.d/limits.conf\n${dropIn}`), []);
      // systemd loads no drop-ins of a masked unit.
      const masked = 'LoadState=masked\nActiveState=inactive\nUnitFileState=masked\nDropInPaths=';
      assert.deepEqual(changes(service({ name: 'web', enabled: false }), `${masked}\n${dropIn}`), []);
    });

    it('does not reload systemd for a masked unit with a drop-in, for which it always asks', () => {
      const masked = 'LoadState=masked\nActiveState=inactive\nUnitFileState=masked\nNeedDaemonReload=yes';
      assert.deepEqual(changes(service({ name: 'web', masked: true }), masked), []);
    });

    it('finds a new unit file with a higher priority, which systemd does not notice', () => {
      const task = service({ name: 'web', state: 'started' });
      const overridden = (folder: string) => `${loaded(`${folder}/web.service`)}\nOverridden=yes`;
      assert.deepEqual(changes(task, overridden('/lib/systemd/system')), ['unit file']);
      assert.deepEqual(changes(task, overridden('/run/systemd/transient')), []);
    });

    it('knows what an earlier task does to it', () => {
      const off = service({ name: 'web.service', state: 'stopped', enabled: false });
      const on = service({ name: 'web', state: 'started', enabled: true });
      assert.deepEqual(changes(on, loaded(etc), off), ['enabled', 'running']);
      assert.deepEqual(changes(off, loaded(etc), { [`file ${etc}`]: 'x' }, off), []);
    });

    it('knows that a restart starts it', () => {
      const stopped = loaded(etc).replace('=active', '=inactive');
      const task = service({ name: 'web', state: 'started' });
      assert.deepEqual(changes(task, stopped), ['running']);
      assert.deepEqual(changes(task, stopped, { 'restart of web': 'run' }), []);
    });

    it("refuses to mask a unit whose file is in the link's place", () => {
      const task = service({ name: 'web', masked: true });
      assert.throws(() => changes(task, loaded(etc)), /can't mask it: remove the file/);
      assert.deepEqual(changes(task, loaded('/lib/systemd/system/web.service')), ['masked']);
    });
  });
});
