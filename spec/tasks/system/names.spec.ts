import assert from 'node:assert/strict';
import { hostname, type Task, timezone } from '../../../lib/index.ts';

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
