import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import { BROKERS, untilBackendsUp } from './support/cluster.ts';
import { describeHosts, inventoryPath, remove, setInventory, succeeds } from './support/init-cluster.ts';
import { LAB, on, tsPlay } from './support/lab.ts';
import { assertUnchanged } from './support/outcomes.ts';

const ENTITIES = `rabbit_entities_vhosts: [{ name: shop }]
rabbit_entities_queues: [{ name: orders, vhost: shop, type: quorum }]
`;

const file = () => join(dirname(inventoryPath()), 'plan.json');
async function ended(expected: number, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await tsPlay(args);
  assert.equal(code, expected, stdout + stderr);
  return stdout + stderr;
}
const site = join(packageRoot, 'playbooks/site.ts');
const plan = () => ended(0, 'plan', site, '-i', inventoryPath(), '-e', `lab_name=${LAB}`, '-o', file());

async function assertBuilt(): Promise<void> {
  await ended(0, 'apply', file());
  await untilBackendsUp();
  assert.match(await on('hadoop003', 'rabbitmqctl -q list_queues -p shop name'), /orders/);
  assertUnchanged(await succeeds('site.ts'));
}

for (const image of ['trixie', 'bookworm'])
  describe(`plan and apply of site.ts on empty hosts with ${image} @full`, function () {
    this.timeout('15m');
    this.bail(true);

    before(async () => {
      await describeHosts(image, BROKERS);
      await setInventory(ENTITIES);
    });
    after(remove);

    it('shows the tasks that it cannot list as unknown', async () => {
      assert.match(await plan(), /^\? unknown: .*the cluster's other tasks/m);
    });

    it('changes nothing after an edit of the inventory', async () => {
      await setInventory(ENTITIES.replace('orders', 'unreviewed'));
      assert.match(await ended(2, 'apply', file()), /a variable has changed since the plan was made/);
      assert.equal(await on('hadoop001', 'ls -d /etc/rabbitmq 2>/dev/null || :'), '');
      await setInventory(ENTITIES);
    });

    it('builds the whole cluster', assertBuilt);

    it('lists all tasks from then on', async () => {
      assert.doesNotMatch(await plan(), /unknown: /);
    });
  });

describe('plan and apply of site.ts on standalone brokers that run, without proxies yet @full', function () {
  this.timeout('15m');

  before(async () => {
    await describeHosts('bookworm', BROKERS);
    await setInventory(ENTITIES);
    const install = 'apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -qy install rabbitmq-server';
    await Promise.all(BROKERS.map((host) => on(host, install)));
  });
  after(remove);

  it('builds the whole cluster', async () => {
    await plan();
    await assertBuilt();
  });
});
