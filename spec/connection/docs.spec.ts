import assert from 'node:assert/strict';
import { builtinConnections } from '../../lib/connection/builtin.ts';
import { Connections } from '../../lib/connection/registry.ts';
import { parseInventory } from '../../lib/inventory/load.ts';
import { becomeUser } from '../../lib/run/prepare/become.ts';
import { manual } from '../support/manual.ts';

describe('the inventories in the documentation @ci', () => {
  const connections = new Connections(builtinConnections);

  function hostsIn(...headings: string[]) {
    const text = manual('guide/connections.md', ...headings);
    const inventories = [...text.matchAll(/^```yaml\n([\s\S]*?)^```/gm)].map(([, code = '']) => code);
    return inventories.flatMap((code) => [...parseInventory(code, 'hosts.yml').hosts.values()]);
  }

  it('of connections are valid', () => {
    const routes = hostsIn('The OpenSSH client', 'Containers').map((host) => connections.route(host));
    assert.deepEqual(
      routes.map(({ user, warnings }) => [user, warnings]),
      [
        ['deploy', []],
        ['root', []],
      ],
    );
  });

  it('of become set users, methods and passwords', () => {
    const users = hostsIn('Privilege escalation (become)').map((host) =>
      becomeUser(host, true, { options: {}, connections }),
    );
    assert.deepEqual(
      users.map((become) => [become?.user, become?.method, become?.password?.reveal()]),
      [
        ['root', 'sudo', 'correct horse'],
        ['root', 'su', 'battery staple'],
      ],
    );
  });

  it('name every connection', () => {
    const text = manual('guide/connections.md');
    for (const { names } of builtinConnections) assert.ok(text.includes(`\`${names[0]}\``), names[0]);
  });
});
