import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import type { Ledger } from '../../roles/proof/ledger/ledger.ts';
import { BROKERS, PROXIES, rabbit, vipHolder } from './support/cluster.ts';
import { clusterLab, inventoryPath, remove, setInventory } from './support/init-cluster.ts';
import { LAB, on, type Played, play, troubles } from './support/lab.ts';

const PROVE = join(packageRoot, 'playbooks', 'prove.ts');
const SCENARIOS = ['pause-host', 'kill-leader', 'kill-haproxy', 'rolling-restart'];

describe('a short run of prove.ts on real hosts @full', function () {
  this.timeout('15m');

  let folder: string;
  let proof: Played;
  let ledger: Ledger;

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'ts-play-proof-'));
    await clusterLab();
    // An extra variable would be too late: the playbook reads the inventory first.
    await setInventory(`lab_name: ${LAB}\n`);
  });
  after(async () => {
    await rm(folder, { recursive: true, force: true });
    await remove();
  });

  it('refuses a cluster that is not a lab, before it contacts any host', async () => {
    const file = join(dirname(inventoryPath()), 'group_vars/brokers.yml');
    await writeFile(file, 'ansible_connection: ssh\n');
    const played = await play(PROVE).finally(() => rm(file));
    assert.equal(played.code, 1);
    assert.match(played.stderr, /really=yes/);
    assert.ok(!played.events.some(({ type }) => type === 'connecting'));
  });

  it('reports no lost message, and a control that fails', async () => {
    const args = [
      `scenarios=${SCENARIOS.join()}`,
      'repeats=1',
      'seconds=10',
      'max_delay=60',
      `ledger=${folder}/proof`,
    ];
    proof = await play(
      PROVE,
      args.flatMap((arg) => ['-e', arg]),
    );
    assert.equal(proof.code, 0, troubles(proof));
    ledger = JSON.parse(await readFile(join(folder, 'proof', 'ledger.json'), 'utf8')) as Ledger;
    assert.deepEqual(ledger.against, []);
    assert.deepEqual(
      ledger.rows.map(({ scenario, lost, unexpected }) => ({ scenario, lost, unexpected })),
      ['control', ...SCENARIOS].map((scenario) => ({
        scenario,
        lost: 0,
        unexpected: 0,
      })),
    );
  });

  it('runs real clients on quorum and mirrored queues, and injects real faults', () => {
    for (const { scenario, figures, faults } of ledger.runs) {
      assert.equal(figures.brokers, BROKERS.length, scenario);
      const replicated = figures.queues.filter(({ control }) => !control);
      assert.deepEqual(
        replicated.map(({ kind }) => kind),
        ['quorum', 'mirrored', ...(scenario === 'control' ? [] : ['retry', 'fanout'])],
      );
      for (const { confirmed } of replicated) assert.ok(confirmed > 300, `${scenario}: ${confirmed}`);
      const [fault] = faults;
      assert.ok(fault && fault.to - fault.from > 9000, scenario);
    }
  });

  it('detects lost messages and outages of the unreplicated queues', () => {
    const lost = ledger.control.find(({ kind }) => kind === 'control-transient')?.lost ?? 0;
    assert.ok(lost > 0, JSON.stringify(ledger.control));
    assert.ok(
      ledger.control.every(({ failed }) => failed),
      JSON.stringify(ledger.control),
    );
  });

  it('detects that the virtual address moves when HAProxy dies', () => {
    const moved = ledger.runs.find(({ scenario }) => scenario === 'kill-haproxy');
    const holders = new Set(moved?.vip.holdings.flatMap((each) => each.holders));
    assert.deepEqual([...holders].sort(), [...PROXIES]);
  });

  it('reaches the virtual IP within 5 s after the pause of its holder', () => {
    const { vip, faults, figures } =
      ledger.runs.find(({ scenario }) => scenario === 'pause-host') ?? assert.fail('no such run');
    const [fault = assert.fail('no fault')] = faults;
    assert.ok(vip.doubleMs > 3000, JSON.stringify(vip));
    assert.equal(vip.holdings.at(-1)?.holders.length, 1);
    assert.ok(figures.frontGap.to < fault.to + 5000, JSON.stringify([figures.frontGap, fault]));
  });

  it('writes a page, and shows no password', async () => {
    const page = await readFile(join(folder, 'proof', 'index.html'), 'utf8');
    assert.match(page, /Proven:/);
    assert.doesNotMatch(proof.stdout + proof.stderr + page, /lab-admin-password/);
  });

  it('leaves nothing behind on the hosts', async () => {
    for (const host of BROKERS) {
      assert.equal(await on(host, 'ls -d /run/ts-play-prove 2>/dev/null || echo gone'), 'gone');
      assert.equal(await on(host, 'systemctl list-units --all --no-legend "ts-play-prove*" | wc -l'), '0');
      assert.equal(await on(host, 'systemctl is-enabled rabbitmq-server'), 'enabled');
    }
    assert.deepEqual(await rabbit('hadoop001', 'list_vhosts'), [{ name: '/' }]);
    assert.deepEqual(await rabbit('hadoop001', 'list_queues name'), []);
    await vipHolder();
  });
});
