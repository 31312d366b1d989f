import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageRoot } from '../../lib/util/package.ts';
import type { Ledger } from '../../roles/proof/ledger/ledger.ts';
import { playbooksOn } from './migration/support/playbooks.ts';
import { ADMIN_CURL, BROKERS, VIP } from './support/cluster.ts';
import { LAB, lab, on, tsPlay } from './support/lab.ts';

const PROFILE = join(packageRoot, 'spec/hosts/redundancy/profile.yml');

describe("RabbitMQ 4.3 with the defaults of RabbitMQ's own packages @full", function () {
  this.timeout('20m');
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-upstream-'));
  const inventory = join(folder, 'inventory.yml');
  const { succeeds } = playbooksOn(inventory);

  before(async () => {
    writeFileSync(
      inventory,
      `all:
  vars:
    ansible_connection: lab
    ansible_user: root
    lab_name: ${LAB}
    rabbit_admin_password: lab-admin-password
    # Debian's package has a patch that permits this feature.
    rabbit_config_settings: { deprecated_features.permit.transient_nonexcl_queues: "false" }
brokers:
  hosts:${BROKERS.map((host) => `\n    ${host}: { ansible_host: 192.0.2.1${host.at(-1)} }`).join('')}
proxies:
  vars:
    haproxy_install: package
    haproxy_stats_password: lab-stats-password
    keepalived_install: package
    keepalived_auth_pass: lab-vrrp
    keepalived_vips: [${VIP}/24]
  hosts: { hadoop001: , hadoop002: }
`,
    );
    await lab('down');
    const { code, stderr } = await tsPlay([
      'lab',
      'up',
      '--name',
      LAB,
      '--hosts',
      '3',
      '--image',
      'forky',
      '--profile',
      PROFILE,
    ]);
    assert.equal(code, 0, stderr);
    await succeeds('site');
  });
  after(async () => {
    rmSync(folder, { recursive: true });
    await lab('down');
  });

  it('rejects transient queues', async () => {
    const declare = `${ADMIN_CURL} -sS -X PUT -H content-type:application/json -d '{"durable":false}'`;
    assert.match(
      await on('hadoop001', `${declare} http://192.0.2.11:15672/api/queues/%2F/transient`),
      /transient_nonexcl_queues/,
    );
  });

  it('loses messages only in the control of prove.ts', async () => {
    const params = ['scenarios=control', 'repeats=1', 'seconds=10', `ledger=${folder}/proof`];
    await succeeds('prove', ...params.flatMap((param) => ['-e', param]));
    const { against, control }: Ledger = JSON.parse(readFileSync(join(folder, 'proof/ledger.json'), 'utf8'));
    assert.deepEqual(against, []);
    assert.ok(
      control.some(({ kind, lost }) => kind === 'control-transient' && lost > 0),
      JSON.stringify(control),
    );
  });
});
