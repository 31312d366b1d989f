import type { RoleSettings, VarsSchema } from '../../../../lib/index.ts';
import { protectionVars } from '../firewall.ts';
import { installVars } from './install.ts';

const OCTET = '(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])';
const IPV4 = `(${OCTET}[.]){3}${OCTET}`;

export const vars = {
  type: 'object',
  additionalProperties: false,
  required: ['rabbit_admin_password'],
  properties: {
    rabbit_tls_new_root: {
      type: 'string',
      enum: ['reject', 'allow'],
      default: 'reject',
      description:
        'What to do if the certificate of a broker or proxy is replaced by one from a new root, unless the system or `rabbit_config_tls_ca` already trusts that root. Pass `allow` for one run, once all clients trust the new root.',
    },
    rabbit_install: {
      type: 'boolean',
      default: true,
      description: 'Install the broker if it is missing.',
    },
    rabbit_packages: {
      type: 'array',
      items: { type: 'string' },
      default: ['rabbitmq-server'],
      description: 'The packages of the broker, with the server package first.',
    },
    ...installVars,
    rabbit_service: {
      type: 'string',
      enum: ['started', 'keep'],
      default: 'started',
      description:
        '`started`: the broker runs as a service that starts at boot. `keep`: a manually started broker is left as it is.',
    },
    ...protectionVars,
    rabbit_cluster_network: {
      type: 'string',
      pattern: `^${IPV4}(/([1-9]|[12][0-9]|3[01]))?$`,
      examples: ['192.0.2.0/24', '192.0.2.200'],
      description:
        "The IPv4 subnet in which brokers and proxies reach each other. An address without a prefix stands for the host's subnet that contains it. Default: derived.",
    },
    rabbit_cluster_address: {
      type: 'string',
      pattern: `^${IPV4}$`,
      examples: ['192.0.2.11'],
      description:
        "A host's IPv4 address for hosts entries, HAProxy's backends, VRRP and firewall rules. Default: its address in the cluster network.",
    },
    rabbit_hosts_entries: {
      type: 'boolean',
      default: true,
      description:
        'Write all nodes into /etc/hosts, and into the template of cloud-init. If false, DNS must resolve their names to their cluster addresses.',
    },
    rabbit_long_names: {
      type: 'boolean',
      description:
        'Use fully qualified node names, such as `rabbit@mq1.example.com`. A node with data cannot be renamed. Default: each node keeps its name.',
    },
    rabbit_data_dir: {
      type: 'string',
      pattern: '^(/[A-Za-z0-9_][A-Za-z0-9_.-]*)+/?$',
      examples: ['/srv/rabbitmq', '/data/rabbitmq'],
      description:
        'The data directory (`RABBITMQ_MNESIA_BASE`). The broker starts only while its disk is mounted. It cannot be changed on a node with data. Default: each node keeps its directory.',
    },
    rabbit_allow_root_disk: {
      type: 'boolean',
      default: false,
      description: 'Allow a new `rabbit_data_dir` on the root file system.',
    },
    rabbit_nofile: {
      type: 'integer',
      minimum: 1024,
      description: "The broker's limit of open files. Default: the limit in the systemd unit.",
    },
    rabbit_seed: {
      type: 'string',
      description:
        "The broker that the others join. A broker with data takes precedence. Default: the play's first host.",
    },
    rabbit_node_type: {
      type: 'string',
      enum: ['disc', 'ram'],
      default: 'disc',
      description: 'Deprecated. A ram node keeps its metadata only in memory. It has no effect with Khepri.',
    },
    rabbit_cluster_name: {
      type: 'string',
      minLength: 1,
      description: "The cluster's name. Default: unchanged.",
    },
    rabbit_allow_data_loss: {
      type: 'array',
      items: { type: 'string' },
      default: [],
      description: 'Brokers that may join the cluster even though joining erases their data.',
    },
    rabbit_allow_closing_ports: {
      type: 'boolean',
      default: false,
      description:
        'Bind the management UI, the metrics and the stats page of a running cluster to the cluster address, even if a monitor may use another address.',
    },
    rabbit_allow_queue_outage: {
      type: 'boolean',
      default: false,
      description:
        'Restart brokers for new defaults, even if their unreplicated queues are unavailable meanwhile.',
    },
    rabbit_allow_partial: {
      type: 'boolean',
      default: false,
      description:
        'Allow changes to a degraded cluster, such as after a network partition. Nodes that are cut off miss the changes.',
    },
    rabbit_allow_lost_dead_letters: {
      type: 'boolean',
      default: false,
      description:
        'Restart or remove a broker even if a dead-letter queue becomes unavailable as a result. This can lose dead letters. It also lets `stop-cluster.ts` stop unprotected retry queues.',
    },
    rabbit_allow_refused_clients: {
      type: 'boolean',
      default: false,
      description:
        'Let upgrade-rolling.ts install a version that rejects some of the current clients or queues, unless they prevent its boot.',
    },
    rabbit_plugins: {
      type: 'array',
      items: { type: 'string' },
      default: ['rabbitmq_management', 'rabbitmq_prometheus'],
      description: 'Plugins to enable on every node. Plugins that were enabled manually stay enabled.',
    },
    rabbit_failover: {
      type: 'string',
      enum: ['standard', 'fast'],
      default: 'fast',
      description:
        '`fast`: brokers, HAProxy and Keepalived treat an unresponsive host as failed after seconds instead of a minute, even if it has only stalled. With fewer than three brokers, or the partition handling `ignore`, the default is `standard`. Set it in the group `all`.',
    },
    rabbit_watchdog: {
      type: 'boolean',
      default: true,
      description:
        "`false` removes ts-play's watchdog with all its jobs from the brokers, without a restart.",
    },
    rabbit_watchdog_silent_seconds: {
      type: 'integer',
      minimum: 8,
      default: 8,
      description:
        'The seconds of silence after which a broker closes the connections of a proxy, and redelivers their messages.',
    },
    rabbit_watchdog_exclusive_seconds: {
      type: 'integer',
      minimum: 1,
      default: 2,
      description: 'With Khepri, the seconds after which the exclusive queues of a lost broker are deleted.',
    },
    rabbit_admin_user: {
      type: 'string',
      minLength: 1,
      default: 'admin',
      description: 'An administrator with all permissions on every virtual host.',
    },
    rabbit_admin_permissions: {
      type: 'string',
      enum: ['all', 'keep'],
      default: 'all',
      description: '`keep`: the permissions of an existing administrator stay as they are.',
    },
    rabbit_admin_password: {
      type: 'string',
      format: 'secret',
      minLength: 1,
      description: "The administrator's password.",
    },
    rabbit_admin_password_update: {
      type: 'boolean',
      default: false,
      description:
        'Change the password of an administrator even if ts-play did not set the current password.',
    },
    rabbit_guest: {
      type: 'string',
      enum: ['remove', 'keep'],
      default: 'remove',
      description:
        'What to do with the user guest, whose password is publicly known. It is not removed while clients use it.',
    },
  },
} as const satisfies VarsSchema;

/** The variables without the defaults that depend on other variables. */
export const joinSchema = {
  name: 'rabbit-join',
  prefix: 'rabbit_',
  otherPrefixes: [
    'rabbit_adopt_',
    'rabbit_clients_',
    'rabbit_config_',
    'rabbit_entities_',
    'rabbit_leftovers_',
    'rabbit_status_',
  ],
  vars,
} as const satisfies RoleSettings<typeof vars>;
