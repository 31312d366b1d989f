import assert from 'node:assert/strict';
import { defineRole, file } from '../../lib/index.ts';
import { layOut } from '../../lib/testing/index.ts';

describe('the input of layOut @ci', () => {
  const motd = defineRole({
    name: 'motd',
    defaults: { motd_path: '/etc/motd' },
    tasks: ({ vars }) => [file({ path: vars.motd_path, content: 'hello' })],
  });

  it('may be inventory data or a list of hosts, with vars', async () => {
    const data = await layOut(motd(), { inventory: { all: { hosts: { web1: { motd_path: '/a' } } } } });
    assert.match(data.titles['web1']?.[0] ?? '', /\/a$/);
    const listed = await layOut(motd(), { inventory: 'web1,', vars: { motd_path: '/b' } });
    assert.match(listed.titles['web1']?.[0] ?? '', /\/b$/);
  });
});
