import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { playbooksOn } from '../migration/support/playbooks.ts';
import { LAB, lab } from '../support/lab.ts';

const VARS = {
  ansible_connection: 'lab',
  lab_name: LAB,
  ansible_user: 'root',
  rabbit_admin_user: 'admin',
  rabbit_admin_password: 'lab-admin-password',
  ha_policy_replication: 'mirrored',
  haproxy_install: 'package',
  haproxy_stats_password: 'lab-stats-password',
  keepalived_install: 'package',
  keepalived_auth_pass: 'lab-vrrp',
  keepalived_vips: ['192.0.2.200/24'],
};

/** A project that installs everything from the distribution. The enclosing suite removes it and the lab at its end. */
export function packagedProject() {
  const directory = mkdtempSync(join(tmpdir(), 'ts-play-release-'));
  const inventory = join(directory, 'inventory.yml');
  before(() => lab('down'));
  after(async () => {
    rmSync(directory, { recursive: true, force: true });
    await lab('down');
  });

  function setGroups(groups: Readonly<Record<string, readonly string[]>>): void {
    const hostsOf = (names: readonly string[]) =>
      Object.fromEntries(names.map((name) => [name, { ansible_host: `192.0.2.1${name.at(-1)}` }]));
    const children = Object.entries(groups).map(([group, names]) => [group, { hosts: hostsOf(names) }]);
    writeFileSync(inventory, stringify({ all: { vars: VARS, children: Object.fromEntries(children) } }));
  }
  return { directory, inventory, setGroups, ...playbooksOn(inventory) };
}
