import type { VarsOf, VarsSchema } from '../../lib/index.ts';
import { replacing } from '../domain/replacing.ts';

/** The parameters that all runs of a fault-injection test share. They are also parameters of the playbook. */
export const proofParams = {
  type: 'object',
  additionalProperties: false,
  properties: {
    ...replacing(['rabbit_prove_', 'prove_'], {
      seconds: {
        type: 'integer',
        minimum: 5,
        maximum: 3600,
        default: 20,
        description:
          'Duration of a fault in seconds. If the measured outage lasts as long as the fault, the cluster may not have failed over.',
      },
      partition_seconds: {
        type: 'integer',
        minimum: 5,
        default: 90,
        description:
          'Duration of a partition in seconds. By default, brokers detect a partition after about 60 seconds.',
      },
      settle_seconds: {
        type: 'integer',
        minimum: 10,
        default: 150,
        description:
          'Seconds to wait for the cluster to recover after a fault. If the test has to repair the cluster, it waits this long again after each repair.',
      },
      brokers: { type: 'string', default: 'brokers', description: 'The group of the brokers.' },
      proxies: { type: 'string', default: 'proxies', description: 'The group of the proxies.' },
      vip: {
        type: 'string',
        description: "The address that clients connect to. Default: the proxies' first virtual IP.",
      },
      port: {
        type: 'integer',
        minimum: 1,
        maximum: 65535,
        description: "The port that clients connect to. Default: the proxies' `haproxy_front_port`.",
      },
      vhost: {
        type: 'string',
        default: '/',
        description: 'The virtual host for the replicated queues.',
      },
      user: {
        type: 'string',
        description: "The clients' user. Default: the brokers' `rabbit_admin_user`.",
      },
      password: {
        type: 'string',
        format: 'secret',
        description: "The clients' password. Default: the brokers' `rabbit_admin_password`.",
      },
      publishers: {
        type: 'integer',
        minimum: 1,
        default: 3,
        description:
          'Publishers per queue, each with its own connection. There is at least one for each broker.',
      },
      rate: {
        type: 'integer',
        minimum: 1,
        maximum: 1000,
        default: 20,
        description: 'Messages per second from each publisher.',
      },
      spare: {
        type: 'string',
        description: 'A host of the group `spares` that the scenario `scale` adds and removes.',
      },
    }),
    heartbeat: {
      type: 'integer',
      minimum: 1,
      maximum: 65535,
      description: "The clients' heartbeat timeout in seconds. Default: the brokers' proposal, usually 60.",
    },
    max_delay: {
      type: 'integer',
      minimum: 1,
      description:
        'The most seconds by which a message may be late, in any scenario. Default: 5 in a reload, rolling restart or scaling, 20 in a partition with `rabbit_failover: fast`, and otherwise no limit. It also replaces the 5 s that clients may wait after the pause of a host.',
    },
  },
} as const satisfies VarsSchema;

const ledger = {
  type: 'string',
  pattern: '^/',
  description: 'The directory on the controller for the results (the ledger).',
} as const;

/** One run of one scenario. */
export const runParams = {
  type: 'object',
  additionalProperties: false,
  required: ['ledger', 'scenario', 'run'],
  properties: {
    ledger,
    scenario: { type: 'string', description: 'The name of the scenario.' },
    run: {
      type: 'integer',
      minimum: 1,
      description: 'The number of this run, when the scenario is repeated.',
    },
    inventories: {
      type: 'array',
      items: { type: 'string' },
      default: [],
      description: 'The inventory files, for scenarios that run other playbooks.',
    },
    parent_run: {
      type: 'string',
      format: 'secret',
      description:
        'Set by `prove.ts`: the variables, passwords and login options that these playbooks inherit.',
    },
    ...proofParams.properties,
  },
} as const satisfies VarsSchema;

/** Parameters of the verdict on all runs. */
export const verdictParams = {
  type: 'object',
  additionalProperties: false,
  required: ['ledger', 'runs'],
  properties: {
    ledger,
    runs: {
      type: 'array',
      items: { type: 'string' },
      description: 'The names of the runs, such as `kill-leader-1`.',
    },
  },
} as const satisfies VarsSchema;

export type RunParams = VarsOf<typeof runParams>;
