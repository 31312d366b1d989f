import assert from 'node:assert/strict';
import { initCluster } from '../support/cluster-project.ts';
import { lab, on, type Played } from '../support/lab.ts';
import { succeeded } from '../support/outcomes.ts';
import { UserProject } from '../support/project.ts';
import { erlang } from '../support/sabotages.ts';

const VAULT = 'group_vars/all/vault.yml';
/** The specs' clients and queries log in with these passwords. */
const PASSWORDS = `rabbit_admin_password: lab-admin-password
haproxy_stats_password: lab-stats-password
keepalived_auth_pass: lab-vrrp
`;

/** The project of the running suite. */
export let project: UserProject;

/** Adds hooks that create the project and its hosts, and remove them. */
export function useProject(): void {
  before(async () => {
    project = new UserProject();
    await initCluster(project, ['haproxy', 'keepalived'], {
      [VAULT]: PASSWORDS,
      'group_vars/brokers.yml': 'rabbit_cluster_name: lab\n',
    });
    const { code, stderr } = await project.tsPlay(['vault', 'encrypt', VAULT]);
    assert.equal(code, 0, stderr);
  });
  after(async () => {
    await project.dispose();
    await lab('down');
  });
}

/** Runs a playbook as the project's user. It must end with exit code 0. */
export async function succeeds(playbook: string, ...args: readonly string[]): Promise<Played> {
  return succeeded(await project.play(playbook, args));
}

/** The sorted names of the hosts in a broker's answer to an Erlang expression. */
export async function hostsIn(host: string, expression: string): Promise<readonly string[]> {
  return (await on(host, erlang(expression))).match(/hadoop\d+/g)?.sort() ?? [];
}

/** Requires that the cluster has exactly these members, and that they all run. */
export async function assertMembers(hosts: readonly string[]): Promise<void> {
  for (const which of ['all', 'running'])
    assert.deepEqual(await hostsIn('hadoop003', `rabbit_mnesia:cluster_nodes(${which})`), hosts, which);
}
