import type { RoleSettings, VarsSchema } from '../../../../lib/index.ts';
import { ANYTHING } from './entities.ts';

export const vars = {
  type: 'object',
  additionalProperties: false,
  properties: {
    ha_policy_name: { type: 'string', minLength: 1, default: 'ha-all', description: "The policy's name." },
    ha_policy_vhost: {
      type: 'string',
      minLength: 1,
      default: '/',
      description: 'The virtual host of the policy. All others get a copy with a low priority.',
    },
    ha_policy_pattern: {
      type: 'string',
      default: '^(?!amq\\.).*',
      description: 'The queues that the policy applies to, as a regular expression.',
    },
    ha_policy_survive: {
      type: 'integer',
      minimum: 0,
      description:
        'How many nodes may fail at once without the loss of a queue. Use it instead of `ha_policy_mode` and `ha_policy_count`.',
    },
    ha_policy_mode: {
      type: 'string',
      enum: ['all', 'exactly', 'keep'],
      default: 'all',
      description:
        'Replicate each queue to all nodes, or to exactly `ha_policy_count` nodes. `keep` leaves all policies unchanged.',
    },
    ha_policy_count: {
      type: 'integer',
      minimum: 1,
      description:
        'Number of replicas in mode `exactly`, including the leader. Default: a majority of the nodes (n/2+1).',
    },
    ha_policy_replication: {
      type: 'string',
      enum: ['auto', 'mirrored', 'quorum'],
      default: 'auto',
      description:
        'How queues are replicated before RabbitMQ 4.0, which has only quorum queues. With `auto`, a cluster with mirrored queues keeps them, and any other must choose. With `quorum`, before 3.12 a queue without a type has one copy.',
    },
    ha_policy_sync_mode: {
      type: 'string',
      enum: ['automatic', 'manual'],
      default: 'automatic',
      description: 'Whether existing messages are copied to a new mirror automatically.',
    },
    ha_policy_leaders: {
      type: 'string',
      enum: ['balanced', 'client-local'],
      description:
        'How RabbitMQ chooses the leader of a new queue. For quorum queues, the default is `balanced`. For mirrored queues, the default is `balanced` only if you set `ha_policy_survive`.',
    },
    ha_policy_delivery_limit: {
      type: 'integer',
      minimum: -1,
      description:
        'How many times a quorum queue redelivers a message before the message is dead-lettered or parked; -1 means no limit. Default: unlimited before 4.0, and 20 from 4.0 on.',
    },
    ha_policy_dead_letter_strategy: {
      type: 'string',
      enum: ['at-most-once', 'at-least-once'],
      description:
        'With `at-least-once`, a quorum queue keeps each dead letter until its target has confirmed it, and rejects new messages when it is full. This also applies to `rabbit_entities_policies`, and needs RabbitMQ 3.10. Default: `at-least-once`, except with `ha_policy_mode: keep`.',
    },
    ha_policy_default_queue_type: {
      type: 'string',
      enum: ['quorum', 'keep'],
      default: 'quorum',
      description:
        'If queues are replicated as quorum queues, `quorum` makes that type the default of the virtual host. `keep` leaves the current default.',
    },
    ha_policy_priority: {
      type: 'integer',
      description:
        'If several policies match a queue, only the one with the highest priority applies. Default: 0 for mirrored queues, and -1 for quorum queues.',
    },
    ha_policy_apply_to: {
      type: 'string',
      enum: ['queues', 'exchanges', 'all', 'classic_queues', 'quorum_queues'],
      default: 'queues',
      description: 'What the policy applies to.',
    },
    ha_policy_definition: {
      type: 'object',
      additionalProperties: ANYTHING,
      default: {},
      examples: [{ 'dead-letter-exchange': 'failed' }, { 'max-length': 100000, overflow: 'reject-publish' }],
      description:
        'Additional policy keys, such as `dead-letter-exchange`, or `max-length` with `overflow: reject-publish`.',
    },
    ha_policy_absent: {
      type: 'array',
      items: { type: 'string' },
      default: [],
      description: 'Names of policies to remove from the virtual host.',
    },
    ha_policy_operator: {
      type: 'object',
      properties: {
        overflow: { type: 'string', enum: ['drop-head', 'reject-publish', 'reject-publish-dlx'] },
        'delayed-retry-type': { type: 'string' },
        'delayed-retry-min': { type: 'integer' },
        'delayed-retry-max': { type: 'integer' },
        'delivery-limit': { type: 'integer' },
        expires: { type: 'integer' },
        'max-in-memory-bytes': { type: 'integer' },
        'max-in-memory-length': { type: 'integer' },
        'max-length': { type: 'integer' },
        'max-length-bytes': { type: 'integer' },
        'message-ttl': { type: 'integer' },
        'queue-version': { type: 'integer' },
        'target-group-size': { type: 'integer' },
      },
      additionalProperties: { anyOf: [{ type: 'integer' }, { type: 'string' }] },
      default: {},
      examples: [{ 'max-length': 100000, overflow: 'reject-publish' }, { 'message-ttl': 60000 }],
      description:
        'An operator policy for the queues of `ha_policy_vhost` that match `ha_policy_pattern`. A length limit needs `overflow`, here or in `ha_policy_definition`.',
    },
    ha_policy_operator_absent: {
      type: 'array',
      items: { type: 'string' },
      default: [],
      description: 'Names of operator policies to remove from the virtual host.',
    },
  },
} as const satisfies VarsSchema;

export const policySchema = {
  name: 'ha-policy',
  prefix: 'ha_policy_',
  vars,
} as const satisfies RoleSettings<typeof vars>;
