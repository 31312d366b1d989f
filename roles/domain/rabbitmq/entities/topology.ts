import type { Change } from '../../../../lib/index.ts';
import { memoize } from '../../memoize.ts';
import { resource } from '../../resources.ts';
import { compareVersions } from '../../versions.ts';
import { isMigrated } from '../queues/migrated.ts';
import { partsThatDiffer, same } from './compare.ts';
import {
  type Binding,
  type Ends,
  type Entities,
  type Exchange,
  entityName,
  type Named,
  type Queue,
  queueType,
} from './entities.ts';
import { absent, type Entity } from './entity.ts';

export type WantedQueue = Omit<Queue, 'type'> & { readonly type?: string | undefined };

/**
 * A queue. If it exists with other properties it is refused, because they can only be set when a queue is created.
 * With `keepsArguments`, `x-queue-type` is added only if the broker needs it.
 */
export function queue(given: WantedQueue, { keepsArguments = false } = {}): Entity {
  const { vhost, name } = given;
  const wanted = withoutType(given);
  const argumentsFor = ({ version }: Entities) => {
    // Later versions may give an imported queue the default type of its virtual host.
    const isImplied = wanted.type === 'classic' && version !== null && compareVersions(version, '3.11') < 0;
    if (keepsArguments && isImplied && !('x-queue-type' in given.arguments)) return given.arguments;
    return wanted.type === undefined
      ? wanted.arguments
      : { ...wanted.arguments, 'x-queue-type': wanted.type };
  };
  return {
    title: `queue ${name} on ${vhost}`,
    resources: [resource(entityName('queue', vhost, name), JSON.stringify(wanted))],
    queue: wanted,
    fixesTypeOf: isDurableClassic(wanted) ? vhost : undefined,
    lookups: { queues: [{ vhost, name }] },
    things: () => [{ what: 'queue', vhost, name }],
    refusal(state) {
      const now = found(state.queues, given);
      if (!now) return reserved('queue', given);
      const isConverted = queueType(now.type) === 'quorum' && isMigrated(state, vhost);
      const differing = partsThatDiffer(withoutType(now), isConverted ? asQuorum(wanted) : wanted, [
        'type',
        'durable',
        'auto_delete',
        'arguments',
      ]);
      return unchangeable(
        `the queue ${name} on ${vhost}`,
        differing,
        `rabbitmqctl delete_queue -p '${vhost}' '${name}'`,
      );
    },
    differences: ({ queues }) =>
      found(queues, given) ? [] : [{ what: 'queue', from: 'absent', to: wanted.type ?? 'present' }],
    edits: (state) => [
      {
        do: 'import',
        definitions: {
          queues: [
            {
              vhost,
              name,
              durable: given.durable,
              auto_delete: given.auto_delete,
              arguments: argumentsFor(state),
            },
          ],
        },
      },
    ],
  };
}

/** An exchange. It can't be changed either. */
export function exchange(wanted: Exchange): Entity {
  const { vhost, name } = wanted;
  return {
    title: `exchange ${name} on ${vhost}`,
    resources: [resource(entityName('exchange', vhost, name), JSON.stringify(wanted))],
    lookups: { exchanges: [{ vhost, name }] },
    things: () => (PREDECLARED.test(name) ? [] : [{ what: 'exchange', vhost, name }]),
    refusal({ exchanges }) {
      const now = found(exchanges, wanted);
      if (!now) return PREDECLARED.test(name) ? undefined : reserved('exchange', wanted);
      const differing = partsThatDiffer(now, wanted, [
        'type',
        'durable',
        'auto_delete',
        'internal',
        'arguments',
      ]);
      return unchangeable(
        `the exchange ${name} on ${vhost}`,
        differing,
        `rabbitmqctl eval 'rabbit_exchange:delete(rabbit_misc:r(<<"${vhost}">>, exchange, <<"${name}">>), false, <<"cli">>).'`,
      );
    },
    differences: ({ exchanges }) =>
      found(exchanges, wanted) || PREDECLARED.test(name)
        ? []
        : [{ what: 'exchange', from: 'absent', to: wanted.type }],
    edits: () => [{ do: 'import', definitions: { exchanges: [{ ...wanted }] } }],
  };
}

export function binding(wanted: Binding): Entity {
  return {
    title: bindingTitle(wanted),
    resources: [resource(bindingName(wanted), 'present')],
    lookups: { bindings: [ends(wanted)] },
    things: () => [{ ...wanted, what: 'binding' }],
    differences: (state) =>
      isBound(state, wanted)
        ? []
        : [{ what: 'binding', from: 'absent', to: wanted.routing_key || 'present' }],
    edits: () => [{ do: 'import', definitions: { bindings: [{ ...wanted }] } }],
  };
}

const namedAbsent =
  (what: 'queue' | 'exchange') =>
  ({ vhost, name }: Named): Entity =>
    absent(
      `${what} ${name} on ${vhost}`,
      entityName(what, vhost, name),
      (state) => found<Named>(state[`${what}s`], { vhost, name }) !== undefined,
      { what, vhost, name },
      { [`${what}s`]: [{ vhost, name }] },
    );

export const queueAbsent = namedAbsent('queue');
export const exchangeAbsent = namedAbsent('exchange');

export function bindingAbsent(gone: Binding): Entity {
  return absent(
    bindingTitle(gone),
    bindingName(gone),
    (state) => isBound(state, gone),
    { ...gone, what: 'binding' },
    { bindings: [ends(gone)] },
  );
}

/** Every virtual host gets these exchanges when it is created. */
const PREDECLARED = /^amq\.(direct|fanout|topic|headers|match|rabbitmq\.trace)$/;

function reserved(kind: string, { vhost, name }: Named): string | undefined {
  if (!name.startsWith('amq.')) return undefined;
  return `the ${kind} ${name} on ${vhost} can't be created, because names that begin with "amq." belong to the broker: rename it in rabbit_entities_${kind}s`;
}

/** Arguments that quorum queues refuse. */
const CLASSIC_ONLY = ['x-max-priority', 'x-queue-mode', 'x-queue-version', 'x-queue-master-locator'];

/** What a migration makes of a classic queue. */
function asQuorum(wanted: WantedQueue): WantedQueue {
  const kept = Object.entries(wanted.arguments).filter(
    ([key]) => !CLASSIC_ONLY.includes(key) && !key.startsWith('x-ha-'),
  );
  return {
    ...wanted,
    type: wanted.type === 'classic' ? 'quorum' : wanted.type,
    arguments: Object.fromEntries(kept),
  };
}

function isDurableClassic({ type, durable, auto_delete, arguments: args }: WantedQueue): boolean {
  return durable && !auto_delete && (type === 'classic' || CLASSIC_ONLY.some((key) => key in args));
}

/** Makes a search that reads each list only once, because a list can have thousands of items. */
function searchBy<K>(keyOf: (item: K) => string) {
  const indexOf = memoize((all: readonly K[]): ReadonlyMap<string, readonly K[]> => Map.groupBy(all, keyOf));
  // The index contains only items of this list.
  return <T extends K>(all: readonly T[], wanted: K) =>
    (indexOf(all).get(keyOf(wanted)) ?? []) as readonly T[];
}

const withName = searchBy<Named>(({ vhost, name }) => `${vhost}\0${name}`);
const withRoute = searchBy<Binding>((each) => JSON.stringify([ends(each), each.routing_key]));

function found<T extends Named>(all: readonly T[], wanted: Named): T | undefined {
  return withName(all, wanted)[0];
}

/** Moves the type out of the arguments: clients declare it there, but a broker may store it separately. */
function withoutType(wanted: WantedQueue): WantedQueue {
  const { 'x-queue-type': argument, ...rest } = wanted.arguments;
  const type = wanted.type ?? (typeof argument === 'string' ? argument : undefined);
  return { ...wanted, type: type === undefined ? undefined : queueType(type), arguments: rest };
}

function unchangeable(what: string, differing: readonly Change[], remove: string): string | undefined {
  if (differing.length === 0) return undefined;
  const parts = differing.map(({ what: part, from, to }) => `${part} ${from}, wanted ${to}`).join('; ');
  return `${what} exists with other properties, which can't be changed (${parts}): adapt the variables, or delete it with its content so that the next run creates it again: ${remove}`;
}

function ends({ vhost, source, destination, destination_type }: Ends): Ends {
  return { vhost, source, destination, destination_type };
}

function isBound({ bindings }: Entities, wanted: Binding): boolean {
  return withRoute(bindings, wanted).some((each) => same(each.arguments, wanted.arguments));
}

function bindingTitle({ source, destination, destination_type, routing_key, vhost }: Binding): string {
  const key = routing_key === '' ? '' : ` by ${routing_key}`;
  return `binding of ${destination_type} ${destination} to ${source}${key} on ${vhost}`;
}

function bindingName(wanted: Binding): string {
  const { vhost, source, destination, destination_type, routing_key } = wanted;
  return `rabbitmq binding ${JSON.stringify([vhost, source, destination_type, destination, routing_key, wanted.arguments])}`;
}
