import { below, chance, pick, type Random, seeded, several, shuffled, some } from '../../../oracle/random.ts';
import {
  BINDING_ARGUMENTS,
  CONSUMER_ARGUMENTS,
  type Draw,
  EXCHANGE_ARGUMENTS,
  EXCHANGE_TYPES,
  HEADER_VALUES,
  HOUR,
  POLICY_KEYS,
  QUEUE_ARGUMENTS,
  type QUEUE_TYPES,
} from './features.ts';
import type { Binding, Estate, Exchange, Message, Policy, Queue, Table } from './model.ts';

const WORK_QUEUES = 10;
const KEYS = ['a', 'a.b', 'a.b.c', 'x.b', 'ü', '', 'other'];
/** The TTL of the timed queues, in milliseconds. */
const SHORT = 50;
const OPERATOR_KEYS = ['message-ttl', 'max-length', 'max-length-bytes', 'expires'];

interface Dice {
  readonly random: Random;
  readonly major: number;
}

const fixed = (name: string, table: Table = {}): Queue => ({
  name,
  family: 'fixed',
  options: { arguments: table },
});
const deadLettersTo = (queue: string) => ({
  'x-dead-letter-exchange': '',
  'x-dead-letter-routing-key': queue,
});

const isHashingHeader = (exchange: Exchange) => 'hash-header' in exchange.arguments;
/**
 * The queues of an exchange that hashes a header. They have no limit and no other source, so that each message that it routes otherwise
 * can be followed. In a full queue it would displace others, and its remark would have to excuse any loss there.
 */
const SHARDS = ['classic', 'classic', 'quorum'].map(
  (type, index): Queue => ({
    name: `shard.${index}`,
    family: 'work',
    options: { arguments: { 'x-queue-type': type } },
  }),
);

/** The same estate for the same seed and major version of the broker. */
export function generate(seed: number, version: string): Estate {
  const dice = { random: seeded(seed), major: Number.parseInt(version, 10) };
  const exchanges = Object.entries(EXCHANGE_TYPES)
    .filter(([, { values }]) => values.length > 0)
    .map(([type]) => exchange(dice, type));
  const timed = timedQueues(dice);
  const queues = [
    ...Array.from({ length: WORK_QUEUES }, (_, index) => workQueue(dice, index)),
    ...timed.queues,
  ];
  const shards = exchanges.some(isHashingHeader) ? SHARDS : [];
  const stream = queueOf(dice, 'log', 'stream');
  const hasPriorities = chance(dice.random, 0.5);
  const messages = (prefix: string, count: number, to: readonly Queue[]) =>
    Array.from({ length: count }, (_, index) =>
      message(dice, `${prefix}${String(index).padStart(3, '0')}`, exchanges, to, hasPriorities),
    );
  const toQueue = (source: string, destination: string): Binding => ({
    ...{ source, kind: 'queue', destination, key: '', arguments: {} },
  });
  return {
    exchanges: [...exchanges, ...['dead', 'spare'].map((name) => ({ name, type: 'fanout', arguments: {} }))],
    queues: [
      ...queues,
      ...shards,
      stream,
      ...[fixed('dead'), fixed('ping', deadLettersTo('pong')), fixed('pong', deadLettersTo('ping'))],
    ],
    bindings: [
      ...exchanges.flatMap((each, index) =>
        bindings(dice, each, isHashingHeader(each) ? shards : queues, exchanges.slice(index + 1)),
      ),
      ...[toQueue('dead', 'dead'), toQueue('spare', 'work.0')],
    ],
    policies: [...policies(dice), ...timed.policies],
    backlog: messages('b', 40, queues),
    later: [
      ...messages('n', 50, queues),
      // No version stores a decimal header in a stream.
      ...['s001', 's002'].map(
        (id) => ({ id, exchange: '', key: stream.name, options: {}, fate: 'ack' }) as const,
      ),
    ],
  };
}

function drawn({ random, major }: Dice, draws: Readonly<Record<string, Draw>>, type: string): Table {
  const fit = Object.entries(draws).filter(
    ([, { values, on = ['classic', 'quorum'], major: only = major, share = 0.2 }]) =>
      values.length > 0 && on.includes(type) && only === major && chance(random, share),
  );
  return Object.fromEntries(fit.map(([key, { values }]) => [key, pick(random, values)]));
}

function exchange(dice: Dice, type: string): Exchange {
  const table = drawn(dice, EXCHANGE_ARGUMENTS, type);
  if ('hash-header' in table) delete table['hash-property'];
  return { name: `by.${type}`, type, arguments: table };
}

function queueOf(dice: Dice, name: string, type: keyof typeof QUEUE_TYPES): Queue {
  const { random } = dice;
  const table = drawn(dice, QUEUE_ARGUMENTS, type);
  if (!('x-dead-letter-exchange' in table)) delete table['x-dead-letter-routing-key'];
  if (type !== 'classic' || chance(random, 0.3)) table['x-queue-type'] = type;
  if (type === 'classic' && 'x-overflow' in table && chance(random, 0.15))
    table['x-overflow'] = 'reject-publish-dlx';
  const consumes =
    type === 'stream' || chance(random, 0.3) || (type === 'quorum' && 'x-single-active-consumer' in table);
  return {
    name,
    family: type === 'stream' ? 'stream' : 'work',
    options: { durable: type !== 'classic' || chance(random, 0.9), arguments: table },
    consumer: consumes ? drawn(dice, CONSUMER_ARGUMENTS, type) : undefined,
  };
}

function workQueue(dice: Dice, index: number): Queue {
  return queueOf(dice, `work.${index}`, chance(dice.random, 0.15) ? 'quorum' : 'classic');
}

/** The short TTL is in the argument, the policy or the operator policy, and a long one in the others. */
function timedQueues({ random }: Dice): Pick<Estate, 'queues' | 'policies'> {
  const [argument, own, operator] = shuffled(random, [SHORT, HOUR, 2 * HOUR]);
  const policy = { name: 'timed', pattern: '^timed', applyTo: 'queues', priority: 20 };
  return {
    queues: [{ name: 'timed', family: 'timed', options: { arguments: { 'x-message-ttl': argument } } }],
    policies: [
      { ...policy, isOperator: false, definition: { 'message-ttl': own, 'dead-letter-exchange': 'dead' } },
      { ...policy, isOperator: true, definition: { 'message-ttl': operator } },
    ],
  };
}

function policies(dice: Dice): readonly Policy[] {
  const { random, major } = dice;
  const mirrors = (): Table =>
    major === 3 ? pick(random, [{ 'ha-mode': 'all' }, { 'ha-mode': 'exactly', 'ha-params': 2 }]) : {};
  const pattern = () => `^work\\.[x${some(random, [...'0123456789'], 0.35).join('')}]$`;
  const forQueues = several(random, 4, (index) => {
    const type = chance(random, 0.25) ? 'quorum' : 'classic';
    const definition = { ...drawn(dice, POLICY_KEYS, type), ...(type === 'classic' && mirrors()) };
    const applyTo = pick(random, ['queues', 'all', ...(major === 3 ? [] : [`${type}_queues`])]);
    return { name: `p${index}`, pattern: pattern(), applyTo, priority: index + 1, definition };
  });
  const limits = Object.entries(drawn(dice, POLICY_KEYS, 'classic')).filter(([key]) =>
    OPERATOR_KEYS.includes(key),
  );
  const other = { applyTo: 'queues', priority: 0 };
  const alternate = { 'alternate-exchange': 'spare' };
  return [
    ...[
      ...forQueues,
      { ...other, name: 'mirrors', pattern: '.*', definition: mirrors() },
      {
        ...other,
        name: 'unlimited',
        pattern: '^work.[1357]$',
        applyTo: 'quorum_queues',
        definition: major === 3 ? {} : { 'delivery-limit': -1 },
      },
      {
        ...other,
        name: 'log',
        pattern: '^log$',
        priority: 9,
        definition: drawn(dice, POLICY_KEYS, 'stream'),
      },
      {
        ...other,
        name: 'spare',
        pattern: pick(random, ['^by.direct', '^by.[th]']),
        applyTo: 'exchanges',
        definition: alternate,
      },
    ].map((each) => ({ ...each, isOperator: false })),
    { ...other, name: 'cap', pattern: pattern(), isOperator: true, definition: Object.fromEntries(limits) },
  ].filter(({ definition }) => Object.keys(definition).length > 0);
}

const headers = (random: Random, share: number): Table =>
  Object.fromEntries(
    some(random, Object.entries(HEADER_VALUES), share).map(([key, values]) => [key, pick(random, values)]),
  );

function bindings(
  dice: Dice,
  { name: source, type }: Exchange,
  queues: readonly Queue[],
  further: readonly Exchange[],
): readonly Binding[] {
  const { random } = dice;
  const keys = Object.entries(EXCHANGE_TYPES).flatMap(([name, { values }]) => (name === type ? values : []));
  const destinations = [
    ...shuffled(random, queues)
      .slice(0, type === 'fanout' ? 2 : 5)
      .map(({ name }) => ({ kind: 'queue', name }) as const),
    ...some(random, further, 0.25).map(({ name }) => ({ kind: 'exchange', name }) as const),
  ];
  return destinations.map(({ kind, name }) => ({
    ...{ source, kind, destination: name, key: String(pick(random, keys)) },
    arguments: { ...headers(random, type === 'headers' ? 0.3 : 0), ...drawn(dice, BINDING_ARGUMENTS, type) },
  }));
}

function message(
  { random }: Dice,
  id: string,
  exchanges: readonly Exchange[],
  queues: readonly Queue[],
  hasPriorities: boolean,
): Message {
  const optional = {
    ...{
      contentType: 'text/plain',
      contentEncoding: 'utf-8',
      correlationId: `ü${id}`,
      replyTo: 'answers',
      type: 't',
    },
    ...{
      appId: 'app',
      userId: 'admin',
      timestamp: 1_700_000_000,
      expiration: String(HOUR),
      CC: [pick(random, KEYS)],
    },
    ...(hasPriorities && { priority: below(random, 10) }),
  };
  return {
    id,
    ...(chance(random, 0.4)
      ? { exchange: '', key: pick(random, queues).name }
      : { exchange: pick(random, exchanges).name, key: pick(random, KEYS) }),
    options: {
      ...Object.fromEntries(some(random, Object.entries(optional), 0.4)),
      ...{ messageId: id, persistent: chance(random, 0.8) },
      headers: { ...headers(random, 0.6), shard: `s${below(random, 9)}` },
    },
    fate: pick(random, ['ack', 'ack', 'reject', 'requeue', 'reply'] as const),
  };
}
