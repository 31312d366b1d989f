import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadInventory } from '../lib/inventory/load.ts';
import { parseExtraVars } from '../lib/inventory/vars/extra-vars.ts';
import { loadPlaybook } from '../lib/load/load-playbook.ts';
import type { Gate } from '../lib/model/flow/gate.ts';
import { defaultCacheDir } from '../lib/run/options.ts';
import { makePlaybook } from '../lib/run/prepare/make.ts';
import { type PlannedPlay, plan } from '../lib/run/prepare/plan.ts';
import { packageRoot } from '../lib/util/package.ts';
import { oneCluster } from '../roles/domain/rabbitmq/membership/one-cluster.ts';
import { keepalivedSettings } from '../roles/domain/settings/keepalived.ts';
import { shipped } from '../roles/program/main.ts';

describe('the shipped playbooks that build a cluster', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-playbooks-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  /** The plays of a playbook with the lab's inventory, as far as they are known without contacting a host. */
  async function planned(name: string, given: readonly string[], lines: readonly string[]) {
    const path = join(folder, 'inventory.yml');
    const text = readFileSync(join(packageRoot, 'spec/hosts/support/inventory.yml'), 'utf8');
    const vars = lines.map((line) => `    ${line}\n`).join('');
    writeFileSync(path, text.replace('    lab_name: lab\n', `    lab_name: lab\n${vars}`));
    const { playbook } = await loadPlaybook(join(packageRoot, 'playbooks', name), defaultCacheDir(), shipped);
    const extraVars = await parseExtraVars(given, '/');
    const options = { inventory: await loadInventory(path), extraVars };
    const made = await makePlaybook(playbook, options);
    return plan(made.playbook, made.options.inventory, made.options.extraVars ?? extraVars, {
      // The sources exist only after a lab was created.
      designOnly: true,
    });
  }

  const configured = (plays: readonly PlannedPlay[]) =>
    plays.flatMap(({ roles }) => roles).find(({ use }) => use.name === 'rabbit-config');

  for (const [name, ...given] of [['site.ts'], ['scale-out.ts', 'node=hadoop004']] as const) {
    it(`${name} configures the PROXY protocol on brokers before they join, when proxies use it`, async () => {
      const both = ['rabbit_config_proxy_protocol: true', 'haproxy_proxy_protocol: true'];
      const plays = await planned(name, given, both);
      const vars = configured(plays)?.vars;
      assert.ok(vars && vars.size >= 3);
      for (const [host, own] of vars) assert.equal(own['rabbit_config_proxy_protocol'], true, host);
      const roles = plays.flatMap((play) => play.roles.map(({ use }) => use.name));
      assert.ok(roles.indexOf('rabbit-config') < roles.indexOf('rabbit-join'), roles.join());
    });

    it(`${name} refuses brokers and proxies with different settings for the PROXY protocol`, async () => {
      await assert.rejects(
        planned(name, given, ['rabbit_config_proxy_protocol: true']),
        /haproxy_proxy_protocol is/,
      );
    });
  }

  it('site.ts and scale-out.ts run all brokers together, and continue with the proxies only after success on all of them', async () => {
    for (const [name, ...given] of [['site.ts'], ['scale-out.ts', 'node=hadoop004']] as const) {
      const [brokers] = (await planned(name, given, [])).filter((each) => each.name === 'brokers');
      assert.equal(brokers?.play.anyErrorsFatal, true, name);
      const names = (gates: readonly Gate[] = []) => gates.map((gate) => gate.name);
      for (const role of ['erlang-cookie', 'rabbit-config', 'rabbit-join'])
        assert.deepEqual(
          names(brokers?.roles.find(({ use }) => use.name === role)?.use.gates).filter((gate) =>
            names(oneCluster).includes(gate),
          ),
          names(oneCluster),
          `${name} ${role}`,
        );
    }
  });

  it('scale-out.ts gives the brokers every role of site.ts, in the same order', async () => {
    const onBrokers = async (name: string, ...given: readonly string[]) =>
      (await planned(name, given, []))
        .filter(({ play }) => play.hosts !== 'proxies')
        .flatMap(({ roles }) => roles.map(({ use }) => use.name));
    const ofSite = await onBrokers('site.ts');
    assert.ok(ofSite.includes('rabbit-entities'), ofSite.join());
    const added = await onBrokers('scale-out.ts', 'node=hadoop004');
    assert.deepEqual(
      added.filter((role) => role !== 'rabbit-grow'),
      ofSite,
    );
  });

  it('site.ts compiles each source side by side with the brokers, and configures the proxies after them', async () => {
    const branches = (await planned('site.ts', [], [])).map(
      ({ name, play }) => [name, play.branches?.map(({ branch }) => branch)] as const,
    );
    assert.deepEqual(branches, [
      ['brokers', [0]],
      ['haproxy source', [1]],
      ['keepalived source', [2]],
      ['proxies', undefined],
      ['last restarts', undefined],
      ['leftovers', undefined],
      ['clients', undefined],
    ]);
  });

  it('scale-in.ts lets the other proxies take the virtual address of the one that leaves', async () => {
    const plays = await planned('scale-in.ts', ['node=hadoop002'], []);
    const [host] = plays.find(({ name }) => name === 'proxies')?.allHosts ?? [];
    assert.equal(host?.setting(keepalivedSettings, 'keepalived_vips_in_use'), 'take');
  });

  for (const way of ['out', 'in']) {
    it(`scale-${way}.ts ends when a host fails in any play`, async () => {
      const node = way === 'out' ? 'hadoop004' : 'hadoop002';
      const plays = await planned(`scale-${way}.ts`, [`node=${node}`], []);
      assert.ok(plays.length >= 5);
      const going = plays.slice(0, -1).filter(({ play }) => !play.anyErrorsFatal);
      assert.deepEqual(
        going.map(({ name }) => name),
        [],
      );
    });
  }
});
