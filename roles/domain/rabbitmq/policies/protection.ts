import type { HostView, StepContext } from '../../../../lib/index.ts';
import { entitiesSettings } from '../../settings/rabbitmq/entities.ts';
import { hasDefinitionsFile, readDefinitions } from '../entities/definitions.ts';
import type { Named, Policy } from '../entities/entities.ts';
import { brokerReader } from '../erlang/reader.ts';

/** A quorum queue with a length limit, a delivery limit or a dead-letter exchange of its own. */
export interface SpecialQueue extends Named {
  /** The policy that applies to it. */
  readonly policy: string | null;
  /** Those settings among its arguments, without `x-`. */
  readonly arguments: Policy['definition'];
  /** Those among the keys of its policy and its operator policy. Null if the queue does not exist yet. */
  readonly effective: Policy['definition'] | null;
}

/** What decides how the quorum queues of a cluster are protected from loss. */
export interface Protection {
  /** The virtual hosts that have a parking queue. */
  readonly parking: readonly string[];
  /** Those that have other queues. */
  readonly used: readonly string[];
  /** Those with a limit of queues. */
  readonly limited: readonly string[];
  readonly queues: readonly SpecialQueue[];
}

const readProtection = brokerReader<[isMigrating: boolean], Protection>('protection:read', {
  name: 'queues with limits or dead letters',
});

/** For a step that is about to read the brokers, so that {@link protectionOf} takes no further round trip. */
export const askProtectionEarly = readProtection(false);

/**
 * Includes the quorum queues that the inventory is about to declare, so that the next run has nothing to change.
 * @param isMigrating whether durable classic queues count as quorum queues
 */
export async function protectionOf(
  { query }: Pick<StepContext<unknown>, 'query'>,
  host: HostView,
  isMigrating = false,
): Promise<Protection> {
  const found = (await query([host], readProtection.certain(isMigrating))).get(host.name);
  const { parking = [], used = [], limited = [], queues = [] } = found ?? {};
  const existing = new Set(queues.map(({ vhost, name }) => JSON.stringify([vhost, name])));
  const files = host.setting(entitiesSettings, 'rabbit_entities_definitions').filter(hasDefinitionsFile);
  const coming = [
    ...host.setting(entitiesSettings, 'rabbit_entities_queues'),
    ...files.flatMap(readDefinitions).flatMap(({ queue }) => queue ?? []),
  ].flatMap(({ vhost, name, type, arguments: table }): readonly SpecialQueue[] => {
    if (
      (type ?? table['x-queue-type'] ?? 'quorum') !== 'quorum' ||
      existing.has(JSON.stringify([vhost, name]))
    )
      return [];
    const own = Object.entries(table).map(([key, value]) => [key.replace(/^x-/, ''), value]);
    return [{ vhost, name, policy: null, arguments: Object.fromEntries(own), effective: null }];
  });
  return { parking, used, limited, queues: [...queues, ...coming] };
}
