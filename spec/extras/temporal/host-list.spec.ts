import assert from 'node:assert/strict';
import { packHostList, withHostList } from '../../../lib/extras/temporal/worker/host-list.ts';
import { prepareRun } from '../../../lib/features/run.ts';
import { definePlaybook, file, parseInventory } from '../../../lib/index.ts';
import { selectHosts } from '../../../lib/inventory/patterns/patterns.ts';

describe("a host that a worker's inventory lacks @ci", () => {
  const playbook = definePlaybook({
    plays: [{ name: 'web', hosts: 'web', tasks: [file({ path: '/srv/pool', content: '' })] }],
  });
  const listing = (hosts: string) =>
    parseInventory(
      `web:
  hosts: { ${hosts} }
  vars:
    ansible_connection: local
    port: 8080
    peer_port: "{{ hostvars.w2.port | default(80) }}"
    unknown_port: "{{ hostvars.w9.port | default(80) }}"
    peers: "{{ hostvars | sort | join(' ') }}"
`,
      'hosts.yml',
    );

  async function onWorker() {
    const inventory = listing('w1: , w2: , w3: ');
    const list = packHostList(inventory, await prepareRun(playbook, { inventory }));
    return withHostList(listing('w1: , w3: , w4: '), list);
  }

  it('fails a template that reads its variables, even with a default', async () => {
    const vars = (await onWorker()).hosts.get('w1')?.vars ?? {};
    assert.throws(() => vars['peer_port'], /can't read the variables of w2/);
    assert.deepEqual([vars['unknown_port'], vars['peers']], [80, 'w1 w2 w3']);
  });

  it('stays in group() and playHosts, without a guessed address', async () => {
    const [play] = (await prepareRun(playbook, { inventory: await onWorker() }, true)).plays;
    assert.ok(play);
    for (const hosts of [play.allHosts, play.views.group('web')]) {
      assert.equal(hosts.map(({ name }) => name).join(' '), 'w1 w2 w3');
      assert.throws(() => hosts[1]?.address, /can't read the variables of w2/);
    }
  });

  it('can be named in a host pattern', async () => {
    assert.deepEqual(selectHosts('web:!w2', await onWorker()), ['w1', 'w3']);
  });
});
