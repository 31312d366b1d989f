import type { Schema } from '../../../../lib/index.ts';

const file = {
  type: 'object',
  additionalProperties: false,
  required: ['sha256'],
  properties: {
    path: { type: 'string', minLength: 1 },
    url: { type: 'string', minLength: 1 },
    sha256: { type: 'string', pattern: '^[0-9a-fA-F]{64}$' },
  },
} as const satisfies Schema;

const address = { type: 'string', pattern: '^https?://[^\\s@]+$' } as const satisfies Schema;

const names = { type: 'array', items: { type: 'string' }, minItems: 1 } as const satisfies Schema;

/** Which broker is installed, and from where. Part of the variables of the role rabbit-join; other roles read them. */
export const installVars = {
  rabbit_version: {
    type: 'string',
    pattern: '^[0-9][0-9A-Za-z.:+~-]*$',
    description:
      'The version to install, as in `4.1.2`. To change an installed version, use `upgrade-rolling.ts`. Default: the newest available version.',
  },
  rabbit_pin_series: {
    type: 'boolean',
    default: true,
    description:
      'Keep apt from removing RabbitMQ, and from installing another release series of RabbitMQ or Erlang. With `rabbit_version` or `rabbit_source`, the packages are held instead.',
  },
  rabbit_automatic_updates: {
    type: 'string',
    enum: ['keep', 'exclude'],
    default: 'exclude',
    description:
      '`exclude`: on hosts with apt, unattended-upgrades does not update RabbitMQ, Erlang, HAProxy and Keepalived, and needrestart does not restart them. Set it in the group `all`.',
  },
  rabbit_source: {
    type: 'object',
    additionalProperties: false,
    properties: {
      upstream: { type: 'boolean', enum: [true, false] },
      series: { type: 'string', pattern: '^[0-9]+\\.[0-9]+$' },
      mirror: address,
      keys: address,
      fingerprints: { type: 'array', minItems: 1, items: { type: 'string', pattern: '^[0-9a-fA-F]{40}$' } },
      repositories: {
        type: 'array',
        minItems: 1,
        items: {
          type: 'object',
          additionalProperties: false,
          required: ['name', 'url', 'key'],
          properties: {
            name: { type: 'string', minLength: 1 },
            url: { type: 'string', minLength: 1 },
            key: { type: 'string', minLength: 1 },
            suite: { type: 'string', minLength: 1 },
            architectures: { type: 'array', items: { type: 'string' } },
            components: names,
            packages: names,
            series: { type: 'string', minLength: 1 },
          },
        },
      },
      packages: { type: 'array', minItems: 1, items: file },
      tarball: file,
    },
    description:
      'Where the broker comes from: `upstream: true` for the repositories of Team RabbitMQ (with `series`, such as `"4.3"`, only that release series), `repositories`, `packages` (files) or `tarball`. Default, and with `upstream: false`: the repositories that the host has.',
  },
} as const;

/** RabbitMQ's own repositories, or a copy of them. */
export interface Upstream {
  /** The release series of RabbitMQ, as in `4.4`. Default: the newest. */
  readonly series?: string | undefined;
  /** The URL that replaces their server. */
  readonly mirror?: string | undefined;
  /** The URL of the folder with the keys. */
  readonly keys?: string | undefined;
  readonly fingerprints?: readonly string[] | undefined;
}
