import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { file, hostname, type Task, timezone } from '../../../lib/index.ts';
import { inEveryShell, look } from '../../support/sandbox.ts';

describe('hostname and timezone', () => {
  const changes = (task: Task, stdout: string) =>
    task.assess({ code: 0, stdout, stderr: '' }, []).changes.map(({ what }) => what);

  it('compare each place that has the name', () => {
    const names = `a\n9:81a4:0:0:root:root\n${btoa('# a\nb\n')}`;
    assert.deepEqual(changes(hostname({ name: 'a' }), names), ['name at boot']);
    assert.deepEqual(changes(hostname({ name: 'b' }), names), ['running name']);
    assert.deepEqual(changes(timezone({ name: 'UTC' }), '../usr/share/zoneinfo/UTC\nCET'), ['/etc/timezone']);
    assert.deepEqual(changes(timezone({ name: 'UTC' }), 'unknown'), ['/etc/localtime']);
  });

  it('refuse invalid names', () => {
    for (const name of ['', 'a_b', 'a-', 'a..b', 'a'.repeat(65)])
      assert.throws(() => hostname({ name }), /not a valid hostname/);
    assert.throws(() => timezone({ name: '../UTC' }), /name of a time zone/);
  });
});

inEveryShell('hostname with cloud-init', (box) => {
  it('warns until preserve_hostname is set', async () => {
    const task = hostname({ name: 'a' });
    box().rebase('/etc/cloud/', '/run/cloud-init/', '/var/lib/cloud/');
    mkdirSync(box().path('/proc/sys/kernel'), { recursive: true });
    writeFileSync(box().path('/proc/sys/kernel/hostname'), 'a\n');
    mkdirSync(box().path('/etc/cloud/cloud.cfg.d'), { recursive: true });
    assert.deepEqual((await look(box(), task)).warnings, []);
    writeFileSync(box().path('/etc/cloud/cloud.cfg'), 'preserve_hostname: false\n');
    assert.match(String((await look(box(), task)).warnings), /cloud-init may reset/);
    const fix = { path: '/etc/cloud/cloud.cfg.d/99.cfg', content: 'preserve_hostname: true\n' };
    assert.deepEqual((await look(box(), task, [{ ...file(fix), task: 'fix' }])).warnings, []);
    writeFileSync(box().path(fix.path), fix.content);
    assert.deepEqual((await look(box(), task)).warnings, []);
  });
});
