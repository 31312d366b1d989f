import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { ansibleEnvironment } from '../../lib/util/ansible-program.ts';

describe("the environment of Ansible's programs", () => {
  const before = process.env['ANSIBLE_CONFIG'];
  afterEach(() => {
    if (before === undefined) delete process.env['ANSIBLE_CONFIG'];
    else process.env['ANSIBLE_CONFIG'] = before;
  });

  // Ansible ignores a missing file, and reads the next ansible.cfg that it finds.
  it('names an existing .cfg file instead of /dev/null', () => {
    process.env['ANSIBLE_CONFIG'] = '/dev/null';
    const file = ansibleEnvironment()['ANSIBLE_CONFIG'] ?? '';
    assert.ok(file.endsWith('.cfg') && existsSync(file), file);
  });
});
