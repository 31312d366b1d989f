import assert from 'node:assert/strict';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { canConnect } from '../../../roles/rabbit-join/connected.ts';
import { answer, context, known, running } from '../domain/rabbitmq/nodes.ts';

/** The reasons if c can't reach the port of a, and how often the hosts were asked. */
async function reasons(
  nodes: Readonly<Record<string, Snapshot>>,
  vars = {},
  sockets = '',
  scripts: string[] = [],
) {
  const hosts = ['a', 'b', 'c'].map((name) => ({ ...known(name, name, vars), vars: {} }));
  let asked = 0;
  const { context: made } = context(hosts, nodes, {
    async query(all, fact) {
      const names = 'own 192.0.2.1\nname a 192.0.2.1\nname b 192.0.2.2\nname c 192.0.2.3';
      if (fact.name === 'connections to the other nodes') asked++;
      scripts.push(String(fact.script));
      const reply = (host: string) =>
        fact.name === 'connections to the other nodes'
          ? {
              code: 0,
              stdout: `${names}\n${host === 'c' ? 'closed a 25672 No route to host' : ''}`,
              stderr: '',
            }
          : answer(nodes[host] ?? running(host));
      if (fact.name === 'private ports')
        return new Map(all.map(({ name }) => [name, fact.parse({ code: 0, stdout: sockets, stderr: '' })]));
      return new Map(all.map(({ name }) => [name, fact.parse(reply(name))] as const));
    },
  });
  return { found: await canConnect.check({ ...made, moment: 'preflight', roles: [], next: hosts }), asked };
}

describe('the connections of a node that joins', () => {
  const pair = { members: ['rabbit@a', 'rabbit@b'] };
  const joining = { a: running('a', pair), b: running('b', pair), c: running('c') };
  const three = { members: ['rabbit@a', 'rabbit@b', 'rabbit@c'] };

  it('are tried before the first change, and a closed port refuses the run', async () => {
    const { found } = await reasons(joining);
    assert.equal(found.length, 1);
    assert.match(found[0] ?? '', /^c can't connect to port 25672 of a \(No route to host\)/);
  });

  it('are not tried on an address that epmd is about to get', async () => {
    const vars = { rabbit_hosts_entries: true };
    const nodes = { ...joining, a: running('a', { ...pair, ports: [4369] }) };
    const isTried = async (address: string) => {
      const scripts: string[] = [];
      await reasons(nodes, vars, `recorded=${address}\nbroker 0.0.0.0:25672`, scripts);
      return /port '?a'? '?4369/.test(scripts.join());
    };
    assert.deepEqual([await isTried('a'), await isTried('10.0.0.9')], [true, false]);
  });

  it('are not tried if it has a short name and the members have long ones', async () => {
    const long = { node: 'rabbit@a.example.org', members: ['rabbit@a.example.org', 'rabbit@b.example.org'] };
    const members = { a: running('a', long), b: running('b', { ...long, node: 'rabbit@b.example.org' }) };
    const { found, asked } = await reasons({ ...members, c: running('c') });
    assert.deepEqual([found.length, asked], [1, 0]);
    assert.match(found[0] ?? '', /^c: its node rabbit@c can't join .* set rabbit_long_names: true/);
  });

  it('cost nothing if all brokers are members, or if an incomplete cluster is accepted', async () => {
    const members = { a: running('a', three), b: running('b', three), c: running('c', three) };
    assert.deepEqual(await reasons(members, { rabbit_hosts_entries: false }), { found: [], asked: 0 });
    assert.deepEqual(await reasons(joining, { rabbit_allow_partial: true }), { found: [], asked: 0 });
  });
});
