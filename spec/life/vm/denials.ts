/** What Debian's policy lacks, as `SOURCE TARGET CLASS` and the permissions. The broker's domain is permissive, so it goes on. */
const GAPS: Readonly<Record<string, string>> = {
  // Erlang's compiler, and what Erlang reads at its start.
  'rabbitmq_beam_t tmpfs_t file': 'execute map read write',
  'rabbitmq_beam_t rabbitmq_beam_t process': 'getsched',
  'rabbitmq_beam_t cgroup_t file': 'open read',
  'rabbitmq_beam_t sysctl_vm_t dir': 'search',
  'rabbitmq_beam_t sysctl_vm_overcommit_t file': 'open read',
  'rabbitmq_beam_t cert_t dir': 'search',
  'rabbitmq_beam_t cert_t file': 'getattr open read',
  // The broker notifies systemd, and writes its log and its list of plugins.
  'rabbitmq_beam_t init_runtime_t sock_file': 'getattr read',
  'rabbitmq_beam_t rabbitmq_beam_t unix_dgram_socket': 'create getopt write',
  'rabbitmq_beam_t node_t udp_socket': 'node_bind',
  'rabbitmq_beam_t rabbitmq_var_log_t file': 'read write',
  'rabbitmq_beam_t etc_t dir': 'add_name remove_name write',
  'rabbitmq_beam_t etc_t file': 'create rename write',
  // rabbit-clients makes the broker connect to its own ports and to the proxy.
  'rabbitmq_beam_t amqp_port_t tcp_socket': 'name_connect',
  'rabbitmq_beam_t unreserved_port_t tcp_socket': 'name_connect',
  // A child of semanage may not inherit a pipe as its output.
  'load_policy_t unconfined_t fifo_file': 'write',
};

const DENIAL = /\{ (.*) \} .* scontext=\w+:\w+:(\w+)\S* tcontext=\w+:\w+:(\w+)\S* tclass=(\w+)/;

/** @param log denials of the audit log, one in each line */
export function unknownDenials(log: string): readonly string[] {
  return log.split('\n').filter((line) => {
    const [, permissions = '', ...key] = DENIAL.exec(line) ?? [];
    const known = GAPS[key.join(' ')]?.split(' ') ?? [];
    return permissions.split(' ').some((each) => !known.includes(each));
  });
}
