import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { brokerSettings } from './defaults/support.ts';
import { BROKERS, type ClusterStatus, PROXIES, rabbit, vipHolder } from './support/cluster.ts';
import { command, LAB, lab, on, play, SITE, site, troubles, tsPlay } from './support/lab.ts';
import { assertUnchanged, succeeded } from './support/outcomes.ts';

async function assertHealthy(): Promise<void> {
  for (const proxy of PROXIES) await on(proxy, 'systemctl is-active keepalived');
  await vipHolder();
  assert.deepEqual(await rabbit('hadoop003', 'list_queues'), []);
}

describe('npm run demo @full', function () {
  this.timeout('20m');
  this.bail(true);

  const directory = mkdtempSync(join(tmpdir(), 'ts-play-demo-'));
  before(() => lab('down'));
  after(async () => {
    rmSync(directory, { recursive: true });
    await lab('down');
  });

  it('boots a lab and builds the cluster', async () => {
    const { code, stdout, stderr } = await command(['npm', 'run', 'demo', '--', '--name', LAB]);
    assert.equal(code, 0, stdout + stderr);
    assert.equal((await rabbit<ClusterStatus>('hadoop003', 'cluster_status')).running_nodes.length, 3);
    await assertHealthy();
    const [, stopped = ''] = /Stopping Keepalived on (\w+)/.exec(stdout) ?? [];
    assert.match(await on(stopped, 'journalctl -u keepalived'), /MASTER STATE.*Stopped/s);
    assert.notEqual(await vipHolder(), stopped);
    assert.match(stdout, /^Longest pause: [\d.]+ s\. Lost messages: 0 of [1-9]\d+ confirmed\.$/m);
    const lines = stdout.split('\n').filter((line) => !/^(still running|waiting for|$)/.test(line));
    assert.ok(lines.length < 100, stdout);
    assert.doesNotMatch(stdout + stderr, /^warning/m);
    assert.deepEqual(await brokerSettings(), Array(3).fill('{3,true}'));
    // Only the notes about the machine may remain.
    const notes = stdout.match(/^note .*/gm) ?? [];
    assert.deepEqual(
      notes.filter((text) => !/can open only|single CPU core|has only .* of memory/.test(text)),
      [],
    );
  });

  it('leaves nothing to change', async () => {
    assertUnchanged(succeeded(await play(SITE, [], { inventory: 'inventory/lab.yml' })));
  });

  it('forwards no port of a host that the lab lacks', async () => {
    const args = ['lab', 'forward', '--name', LAB, '192.0.2.200:5673', 'hadoop009:8100'];
    assert.match((await tsPlay(args, { limit: 60_000 })).stderr, /has no host hadoop009/);
  });

  it('repairs the cluster when it runs again, and after Ctrl-C in the failover', async () => {
    await on(await vipHolder(), 'systemctl stop keepalived');
    const { code, stdout, stderr } = await tsPlay(['demo', '--name', LAB], {
      onLine: (line, kill) => void (line.includes('has taken over') && kill('SIGINT')),
    });
    assert.equal(code, 130, stdout + stderr);
    await assertHealthy();
  });

  it("returns to the specs' inventory", async () => {
    const exclusions = 'ls /etc/needrestart/conf.d | wc -l';
    assert.equal(await on('hadoop001', exclusions), '3');
    succeeded(await site(['-e', 'rabbit_automatic_updates=keep']));
    assert.equal(await on('hadoop001', exclusions), '0');
    succeeded(await site());
    assert.equal(await on('hadoop001', exclusions), '3');
  });

  it('leaves a cluster whose inventory from adopt.ts would change nothing', async () => {
    const connection = ['-e', 'ansible_connection=lab', '-e', `lab_name=${LAB}`];
    const { code, stdout, stderr } = await tsPlay([
      'playbooks/adopt.ts',
      '-i',
      BROKERS.join(),
      ...connection,
    ]);
    assert.equal(code, 0, stderr);
    assert.equal(parse(stdout).all.children.brokers.hosts.hadoop002.rabbit_node_type, 'ram');
    const inventory = join(directory, 'inventory.yml');
    const filledIn = stdout
      .replace('rabbit_admin_password: ', '$&lab-admin-password ')
      .replace('haproxy_stats_password: ', '$&lab-stats-password ')
      .replace('keepalived_auth_pass: ', '$&lab-vrrp ');
    writeFileSync(inventory, filledIn);
    const checked = await play(SITE, [...connection, '--check'], { inventory });
    assert.equal(checked.code, 0, troubles(checked) + stdout);
    assertUnchanged(checked);
  });
});
