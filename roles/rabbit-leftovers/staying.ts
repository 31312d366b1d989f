import type { HostView } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { CHECK_USER } from '../domain/haproxy/check-user.ts';
import type { ManagedItem } from '../domain/rabbitmq/entities/edits.ts';
import { type Entities, entityName, type Named } from '../domain/rabbitmq/entities/entities.ts';
import type { Entity } from '../domain/rabbitmq/entities/entity.ts';
import { askOccupied } from '../domain/rabbitmq/entities/replication.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { hasResource } from '../domain/resources.ts';
import { copyName, policySettings } from '../domain/settings/rabbitmq/policy.ts';
import { bindingsToQueues, bindingsWarning } from './bindings.ts';
import { usedRoutes } from './routes.ts';
import type { Context } from './scope.ts';

/** Something that ts-play made and the inventory no longer lists. */
export interface Leftover {
  readonly item: ManagedItem;
  readonly removal: Entity;
}

const askBindings = brokerReader<[exchanges: readonly Named[]], readonly number[]>('made:bindings', {
  name: 'bindings of exchanges',
});

/** By kind: its plural, why one stays, and the variable that lists it. */
const NAMED = {
  user: ['users', 'somebody may log in with them', 'users'],
  vhost: ['virtual hosts', 'they may hold messages', 'vhosts'],
  queue: ['queues', 'they may hold messages', 'queues'],
  exchange: [
    'exchanges',
    'they have other bindings, get dead letters or unroutable messages, or hold messages',
    'exchanges',
  ],
  policy: ['policies', 'they mirror queues', 'policies'],
} as const;

/** Those of the leftovers that hold data or logins, or can't be removed. Warnings name them. */
export async function staying(
  context: Context,
  host: HostView,
  present: readonly Leftover[],
  state: Entities,
): Promise<ReadonlySet<Leftover>> {
  const bindings = bindingsToQueues(present);
  const [bound, mirroring] = await Promise.all([
    boundExchanges(
      context,
      host,
      present.filter((each) => !bindings.has(each)),
      state,
    ),
    mirroringPolicies(context, host, present, state),
  ]);
  const whole = present.filter(({ item }) =>
    // Only HAProxy logs in as the user of its check.
    item.what === 'user' ? item.name !== CHECK_USER : ['vhost', 'queue'].includes(item.what),
  );
  const kept = new Set([...whole, ...bindings, ...bound, ...mirroring]);
  const going = present.filter((each) => !kept.has(each));
  const named = [...kept, ...(await usedRoutes(context, host, going, bound))];
  for (const [kind, words] of Object.entries(NAMED)) {
    const managedItems = named.flatMap(({ item }) => (item.what === kind && 'name' in item ? item : []));
    if (managedItems.length > 0) context.warn(warningOf(managedItems, words));
  }
  if (bindings.size > 0) context.warn(bindingsWarning(bindings));
  const fixed = present.filter((each) => {
    const { item } = each;
    // The type belongs to a virtual host that stays.
    if (item.what === 'default_queue_type' && whole.some((other) => isVhost(other.item, item.vhost)))
      return true;
    const reason = obstacle(each, state);
    if (reason !== undefined) context.warn(reason);
    return reason !== undefined;
  });
  return new Set([...named, ...fixed]);
}

function isVhost(item: ManagedItem, name: string): boolean {
  return item.what === 'vhost' && item.name === name;
}

function warningOf(
  managedItems: readonly { readonly name: string; readonly vhost?: string }[],
  [plural, reason, list]: readonly [string, string, string],
): string {
  const items = managedItems.map(({ name, vhost }) =>
    JSON.stringify(vhost === undefined ? name : { name, vhost }),
  );
  const verb = list === 'queues' ? 'created or bound' : 'created';
  return /* verbatim */ `ts-play ${verb} ${plural} that the inventory no longer lists, and they stay because ${reason}: ${few(items)}. To delete them, add them to rabbit_entities_${list}_absent; to keep them, to rabbit_entities_${list}`;
}

function obstacle({ item, removal }: Leftover, state: Entities): string | undefined {
  if (item.what === 'feature_flag')
    return `the feature flag ${item.name} stays enabled, because RabbitMQ can't disable one: add it to rabbit_entities_feature_flags again`;
  if (item.what !== 'default_queue_type') return undefined;
  if (removal.refusal?.(state) === undefined) return removal.kept?.(state)[0];
  return `the virtual host ${item.vhost} keeps its default queue type, because RabbitMQ ${state.version} can't change it: set its default_queue_type in rabbit_entities_vhosts again`;
}

/** Exchanges that would take more with them than the bindings that go anyway. */
async function boundExchanges(
  { query }: Context,
  host: HostView,
  present: readonly Leftover[],
  state: Entities,
): Promise<readonly Leftover[]> {
  const exchanges = present.flatMap((each) =>
    each.item.what === 'exchange' ? { each, vhost: each.item.vhost, name: each.item.name } : [],
  );
  if (exchanges.length === 0) return [];
  const asked = askBindings.certain(exchanges.map(({ vhost, name }) => ({ vhost, name })));
  const counts = (await query([host], asked)).get(host.name);
  const going = new Map<string, number>();
  const count = (key: string) => going.set(key, (going.get(key) ?? 0) + 1);
  for (const { item } of present) {
    if (item.what !== 'binding') continue;
    const ends = new Set([item.source, ...(item.destination_type === 'exchange' ? [item.destination] : [])]);
    for (const name of ends) count(entityName('exchange', item.vhost, name));
  }
  const delaying = state.exchanges.filter(({ type }) => type === 'x-delayed-message');
  return exchanges
    .filter(
      ({ vhost, name }, at) =>
        counts?.[at] !== (going.get(entityName('exchange', vhost, name)) ?? 0) ||
        delaying.some((each) => each.vhost === vhost && each.name === name),
    )
    .map(({ each }) => each);
}

/** Policies with mirrors, in virtual hosts that have queues and no policy of the role ha-policy to take over. */
async function mirroringPolicies(
  { query, pending }: Context,
  host: HostView,
  present: readonly Leftover[],
  { policies }: Entities,
): Promise<readonly Leftover[]> {
  const main = host.setting(policySettings, 'ha_policy_name');
  const mainVhost = host.setting(policySettings, 'ha_policy_vhost');
  const policy = (vhost: string, name: string) =>
    policies.find((each) => each.vhost === vhost && each.name === name);
  const last = present.flatMap((each) => {
    const { item } = each;
    if (item.what !== 'policy') return [];
    const { vhost, name } = item;
    if (!('ha-mode' in Object(policy(vhost, name)?.definition))) return [];
    const heir = vhost === mainVhost ? main : copyName(main);
    if (heir === name) return { each, vhost };
    const isComing = pending(host.name).some((each) => hasResource(each, entityName('policy', vhost, heir)));
    return policy(vhost, heir) || isComing ? [] : { each, vhost };
  });
  if (last.length === 0) return [];
  const occupied = (await query([host], askOccupied)).get(host.name);
  return last.filter(({ vhost }) => occupied?.used.includes(vhost) ?? true).map(({ each }) => each);
}
