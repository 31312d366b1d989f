import { names } from './lab.mjs';

/**
 * Checks on the hosts that the job is complete, after Ansible. A fast run that skipped a part would prove nothing.
 */
export async function assertComplete(lab) {
  const query = async (command) =>
    JSON.parse((await lab.exec('hadoop001', `rabbitmqctl -q ${command} --formatter json`)).stdout);
  const cluster = await query('cluster_status');
  const policies = await query('list_policies');
  const proxies = await Promise.all(['hadoop001', 'hadoop002'].map((host) => lab.exec(host, proxyCheck)));
  const answers = proxies.map(({ stdout: text }) => text.trim().split(' '));
  const faults = [
    cluster.running_nodes.length === names.length || 'not all three brokers run in one cluster',
    cluster.ram_nodes.length === 0 || 'the cluster has a ram node',
    policies.some(({ name }) => name === 'ha-all') || 'there is no policy ha-all',
    answers.every(([haproxy, keepalived]) => haproxy === 'active' && keepalived === 'active') ||
      'a proxy does not run',
    answers.filter(([, , vip]) => vip === '1').length === 1 ||
      'the virtual address is not on exactly one host',
  ].filter((fault) => fault !== true);
  if (faults.length > 0) throw new Error(`lab ${lab.name}: ${faults.join('; ')}`);
}

// Keepalived takes its address a few seconds after its start. This wait is not part of any measurement.
const proxyCheck = `sleep 6; echo $(systemctl is-active haproxy keepalived) $(ip -4 -o addr | grep -c 192.0.2.200)`;
