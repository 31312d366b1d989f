import type { RoleSettings, VarsSchema } from '../../../../lib/index.ts';

export const vars = {
  type: 'object',
  additionalProperties: false,
  properties: {
    rabbit_config_proxy_protocol: {
      type: 'boolean',
      default: false,
      description: 'All AMQP listeners expect the PROXY protocol.',
    },
    rabbit_config_partition_handling: {
      type: 'string',
      enum: ['pause_minority', 'autoheal', 'ignore', 'keep'],
      description:
        'The value of `cluster_partition_handling`. Default: `pause_minority` with three or more brokers. `keep` changes nothing, and allows other files to set the value.',
    },
    rabbit_config_default_queue_type: {
      type: 'string',
      enum: ['classic', 'quorum', 'stream'],
      description:
        'The default queue type of new virtual hosts. Virtual hosts that already have queues are not affected. Requires RabbitMQ 3.13 or later.',
    },
    rabbit_config_mqtt_queue_type: {
      type: 'string',
      enum: ['classic', 'quorum'],
      description:
        'The queue type of new persistent MQTT sessions with QoS 1. `quorum` replicates them, and suits at most a few thousand devices. Requires RabbitMQ 3.12 or later. Default: `classic`',
    },
    rabbit_config_listeners: {
      type: 'array',
      items: { type: 'string', minLength: 1 },
      description:
        'Where the broker listens for AMQP without TLS: `5672`, `192.0.2.11:5672`. An empty list disables unencrypted AMQP.',
    },
    rabbit_config_tls_certificate: {
      type: 'string',
      minLength: 1,
      description:
        "Path on the controller: the node's certificate (PEM), with its chain. Setting it enables TLS.",
    },
    rabbit_config_tls_key: {
      type: 'string',
      minLength: 1,
      description:
        "Path on the controller: the certificate's key (PEM). If it is encrypted, put `ssl_options.password` in `rabbit_config_secret_settings`.",
    },
    rabbit_config_tls_ca: {
      type: 'string',
      minLength: 1,
      description: 'Path on the controller: the certificate authorities (PEM) to trust.',
    },
    rabbit_config_tls_allow_incomplete_chain: {
      type: 'boolean',
      default: false,
      description:
        'Allow a new certificate without the intermediate certificate that the deployed file has. All clients must have it.',
    },
    rabbit_config_tls_allow_removed_ca: {
      type: 'boolean',
      default: false,
      description:
        'Allow `rabbit_config_tls_ca` to lose an authority that connected clients use. They stay connected, but cannot connect again.',
    },
    rabbit_config_tls_listeners: {
      type: 'array',
      items: { type: 'string', minLength: 1 },
      default: ['5671'],
      description: 'Where the broker listens for AMQP over TLS.',
    },
    rabbit_config_tls_management_port: {
      type: 'integer',
      minimum: 1,
      maximum: 65535,
      description:
        "The port for HTTPS to the management UI and API, usually 15671. It uses the broker's certificate. The HTTP port stays open.",
    },
    rabbit_config_tls_clients: {
      type: 'string',
      enum: ['ignore', 'verify', 'require'],
      default: 'ignore',
      description:
        '`ignore` requests no client certificate, `verify` checks one if it is sent, and `require` rejects clients without one.',
    },
    rabbit_config_tls_versions: {
      type: 'array',
      items: { type: 'string', enum: ['tlsv1.3', 'tlsv1.2'] },
      default: ['tlsv1.3', 'tlsv1.2'],
      minItems: 1,
      description: 'Enabled TLS versions, the preferred one first.',
    },
    rabbit_config_tls_inter_node: {
      type: 'boolean',
      default: false,
      description:
        'Use TLS between nodes, and for tools such as rabbitmqctl. Requires `rabbit_config_tls_ca`.',
    },
    rabbit_config_peer_discovery: {
      type: 'string',
      enum: ['classic_config'],
      description:
        'Form the cluster by peer discovery from the hosts of the play, instead of joining one node after the other.',
    },
    rabbit_config_restart_within: {
      type: 'integer',
      minimum: 1,
      default: 300,
      description: 'Seconds to wait until a broker can restart safely after a configuration change.',
    },
    rabbit_config_proxy_group: {
      type: 'string',
      default: 'proxies',
      description: 'The inventory group of the proxies.',
    },
    rabbit_config_disk_reserve: {
      type: 'number',
      minimum: 0,
      examples: [0.6, 1],
      default: 0.6,
      description:
        'The free disk space below which a broker blocks publishers, as a multiple of its memory; 0 sets no limit. A `disk_free_limit` in `rabbit_config_settings` replaces it. The default applies only if it leaves 1 GB.',
    },
    rabbit_config_settings: {
      type: 'object',
      additionalProperties: { type: 'string', coerce: true },
      default: {},
      description: 'More lines for rabbitmq.conf, such as `heartbeat: 30`. Diffs show these lines.',
    },
    rabbit_config_secret_settings: {
      type: 'object',
      additionalProperties: { type: 'string', format: 'secret', minLength: 1 },
      default: {},
      description:
        'More lines for rabbitmq.conf with secret values, such as `auth_ldap.dn_lookup_bind.password`. No diff is shown for a file with such lines.',
    },
    rabbit_config_advanced: {
      type: 'string',
      format: 'secret',
      minLength: 1,
      description:
        'The content of advanced.config: Erlang terms, for settings that rabbitmq.conf does not have. ts-play never prints the content. For an empty configuration, use `[].`.',
    },
    rabbit_config_advanced_file: {
      type: 'string',
      minLength: 1,
      description:
        'Path on the controller: a file with the content of advanced.config, instead of `rabbit_config_advanced`. ts-play never prints the content.',
    },
    rabbit_config_keep: {
      type: 'array',
      items: { type: 'string', enum: ['/etc/rabbitmq/rabbitmq.conf', '/etc/rabbitmq/advanced.config'] },
      default: [],
      description:
        'Configuration files that keep their content. With `rabbitmq.conf`, a broker gets neither private ports nor a disk reserve.',
    },
    rabbit_config_adopt: {
      type: 'array',
      items: { type: 'string', pattern: '^/' },
      default: [],
      description:
        'Unmanaged files that ts-play may replace, such as `/etc/rabbitmq/rabbitmq.conf`. Each file is backed up. Set this variable for one run only.',
    },
  },
} as const satisfies VarsSchema;

/** The variables without the defaults that depend on other variables. */
export const configSchema = {
  name: 'rabbit-config',
  prefix: 'rabbit_config_',
  vars,
} as const satisfies RoleSettings<typeof vars>;
