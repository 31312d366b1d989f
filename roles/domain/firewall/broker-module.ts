import type { PolicyModule } from './needs.ts';

const DOMAIN = 'rabbitmq_beam_t';

/** What the domain may also do, as `TARGET CLASS` and the permissions. */
const ALLOWED: Readonly<Record<string, string>> = {
  // The memory of Erlang's compiler. Without `open`, other files in a tmpfs stay closed.
  'tmpfs_t file': 'execute map read write',
  // Erlang counts its processors, and reads the limits of its memory.
  'self process': 'getsched',
  'cgroup_t file': 'getattr open read',
  'sysctl_vm_t dir': 'search',
  'sysctl_vm_overcommit_t file': 'getattr open read',
  // The system's certificate authorities.
  'cert_t dir': 'getattr open read search',
  'cert_t file': 'getattr open read',
  'cert_t lnk_file': 'getattr read',
  // The broker tells systemd that it has started.
  'init_runtime_t sock_file': 'getattr read',
  'self unix_dgram_socket': 'create getopt setopt write',
  'node_t udp_socket': 'node_bind',
  'rabbitmq_var_log_t file': 'read rename unlink write',
  // Other brokers, shovels, and the login as a client.
  'amqp_port_t tcp_socket': 'name_connect',
};

/** The reference policy, which Debian and Ubuntu ship, confines the broker so tightly that it can't start. Red Hat's needs only the ports. */
export const BROKER_MODULE: PolicyModule = {
  name: 'ts_play_rabbitmq',
  domains: [DOMAIN, 'rabbitmq_t'],
  onlyWith: 'rabbitmq_beam_exec_t',
  // The broker writes its list of plugins there.
  folder: { path: '/etc/rabbitmq', type: 'rabbitmq_var_lib_t' },
  rules: Object.entries(ALLOWED).map(([key, permissions]) => {
    const [target, kind] = key.split(' ');
    return `(allow ${DOMAIN} ${target} (${kind} (${permissions})))`;
  }),
};
