// Random topologies with every kind of definition, as requests to the management API.
import { below, chance, pick, type Random, seeded, several, some } from '../../oracle/random.ts';

export interface ApiRequest {
  readonly method: 'PUT' | 'POST';
  readonly path: readonly string[];
  readonly body: object;
}

export const PLUGINS = ['management', 'shovel', 'federation', 'consistent_hash_exchange'].map(
  (name) => `rabbitmq_${name}`,
);

const WORDS = ['orders', 'a b', 'größe', '队列', 'a/b', "it's", 'x"y', '$HOME', 'back\\slash', '%2F'];
const PATTERNS = ['.*', '', '^a\\.b$', '^(ü|x)'];
const VALUES = ['text', '', 'ü', 7, -1, 2 ** 40, 1.5, true, ['a', 1], { inner: { deep: 'x' } }];
const LIMITS = {
  'max-length': 1000,
  'max-length-bytes': 2 ** 33,
  'message-ttl': 60_000,
  expires: 86_400_000,
};
const QUEUE_ARGUMENTS = {
  classic: {
    'x-max-priority': 5,
    'x-message-ttl': 1000,
    'x-dead-letter-exchange': '',
    'x-single-active-consumer': true,
  },
  quorum: { 'x-delivery-limit': 3, 'x-overflow': 'reject-publish', 'x-max-length': 10 },
  stream: { 'x-max-age': '7D', 'x-max-length-bytes': 2 ** 34 },
};

interface Scope {
  readonly random: Random;
  readonly vhost: string;
  /** Whether to include what `rabbitmqctl export_definitions` can't export. */
  readonly isComplete: boolean;
}

const put = (path: readonly string[], body: object): ApiRequest => ({ method: 'PUT', path, body });
const subset = (random: Random, table: object) =>
  Object.fromEntries(some(random, Object.entries(table), 0.5));
const names = (random: Random, prefix: string) =>
  several(random, 3, (index) => `${prefix}${index} ${pick(random, WORDS)}`);

/** Topologies of different seeds share no name. */
export function topology(seed: number, isComplete: boolean): readonly ApiRequest[] {
  const random = seeded(seed);
  const scope = { random, vhost: `v${seed} ${pick(random, WORDS)}`, isComplete };
  const type = pick(random, ['classic', 'quorum']);
  const metadata = {
    description: pick(random, WORDS),
    tags: 'eu,production',
    default_queue_type: type,
    defaultqueuetype: type,
  };
  const values = [...VALUES, ...(isComplete ? [[['pair', 1]], { nothing: null }] : [])];
  return [
    put(['vhosts', scope.vhost], subset(random, metadata)),
    ...names(random, `u${seed}.`).flatMap((name) => user(scope, name)),
    ...names(random, `g${seed}.`).map((name) =>
      put(['global-parameters', name], { value: pick(random, values) }),
    ),
    ...routing(scope),
    ...policies(scope),
    ...parameters(scope),
  ];
}

function user({ random, vhost }: Scope, name: string): readonly ApiRequest[] {
  const login = pick(random, [
    { password: name },
    { password_hash: '' },
    { password: name, hashing_algorithm: 'rabbit_password_hashing_sha512' },
  ]);
  const access = () => ({ write: pick(random, PATTERNS), read: pick(random, PATTERNS) });
  return [
    put(['users', name], {
      ...login,
      tags: some(random, ['monitoring', 'administrator', 'custom'], 0.5).join(),
    }),
    put(['permissions', vhost, name], { configure: pick(random, PATTERNS), ...access() }),
    put(['topic-permissions', vhost, name], { exchange: 'amq.topic', ...access() }),
    put(['user-limits', name, pick(random, ['max-connections', 'max-channels'])], {
      value: below(random, 9),
    }),
  ];
}

function routing({ random, vhost, isComplete }: Scope): readonly ApiRequest[] {
  const exchanges = names(random, 'x');
  const queues = names(random, 'q');
  const custom = () => subset(random, { custom: pick(random, VALUES), größe: pick(random, VALUES) });
  const bind = (
    source: string,
    kind: 'e' | 'q',
    destination: string,
    key = pick(random, ['', '#', ...WORDS]),
  ): ApiRequest => ({
    method: 'POST',
    path: ['bindings', vhost, 'e', source, kind, destination],
    body: { routing_key: key, arguments: custom() },
  });
  return [
    ...exchanges.map((name, index) =>
      put(['exchanges', vhost, name], {
        type: pick(random, ['direct', 'fanout', 'topic', 'headers']),
        durable: chance(random, 0.8),
        auto_delete: chance(random, 0.2),
        internal: isComplete && index === 0,
        arguments: { ...custom(), ...subset(random, { 'alternate-exchange': 'amq.fanout' }) },
      }),
    ),
    put(['exchanges', vhost, 'hash'], { type: 'x-consistent-hash', durable: true }),
    ...Object.entries(QUEUE_ARGUMENTS).map(([type, table]) =>
      put(['queues', vhost, type], {
        durable: true,
        arguments: { 'x-queue-type': type, ...subset(random, table) },
      }),
    ),
    ...queues.map((name) =>
      put(['queues', vhost, name], {
        durable: chance(random, 0.7),
        auto_delete: chance(random, 0.2),
        arguments: custom(),
      }),
    ),
    ...[...queues, 'quorum', 'stream'].map((name) =>
      bind(pick(random, [...exchanges, 'amq.topic']), 'q', name),
    ),
    ...exchanges.map((name) => bind('amq.direct', 'e', name)),
    bind('hash', 'q', 'classic', '2'),
  ];
}

function policies({ random, vhost }: Scope): readonly ApiRequest[] {
  return ['policies', 'operator-policies'].flatMap((kind) =>
    names(random, 'p').map((name) =>
      put([kind, vhost, name], {
        pattern: pick(random, PATTERNS),
        priority: below(random, 9) - 2,
        'apply-to': kind === 'policies' ? pick(random, ['all', 'queues', 'exchanges']) : 'queues',
        definition: { 'max-length': 5, ...subset(random, LIMITS) },
      }),
    ),
  );
}

/** The shovel runs, and would declare its queues as classic ones if it were restored before them. */
function parameters({ random, vhost, isComplete }: Scope): readonly ApiRequest[] {
  const uri = `amqp:///${encodeURIComponent(vhost).replaceAll("'", '%27')}`;
  const parameter = (component: string, value: unknown) =>
    put(['parameters', component, vhost, 'link'], { value });
  return [
    parameter('shovel', {
      'src-uri': uri,
      'src-queue': 'quorum',
      'dest-uri': pick(random, [uri, [uri]]),
      'dest-queue': 'classic',
      ...subset(random, { 'dest-publish-properties': { delivery_mode: 2 }, 'reconnect-delay': 5 }),
    }),
    parameter('federation-upstream', {
      uri: 'amqp://link:secret-of-link@127.0.0.1',
      ...subset(random, { 'max-hops': 2 }),
    }),
    ...(isComplete ? [parameter('federation-upstream-set', [{ upstream: 'link' }])] : []),
    put(['vhost-limits', vhost, 'max-queues'], { value: pick(random, [1, 100]) }),
    put(['vhost-limits', vhost, 'max-connections'], { value: 100 + below(random, 9) }),
  ];
}
