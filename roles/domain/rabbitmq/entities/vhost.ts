import type { Change } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { type Held, keptFor } from '../erlang/default-queue-type.ts';
import { asWritten, sorted } from './compare.ts';
import type { ManagedItem } from './edits.ts';
import { defaultTypeResources, type Entities, entityName, queueType, type Vhost } from './entities.ts';
import { absent, type Entity } from './entity.ts';

export interface WantedVhost {
  readonly name: string;
  readonly description?: string | undefined;
  readonly tags?: readonly string[] | undefined;
  readonly default_queue_type?: string | undefined;
  /** From a definitions file: it is created with deletion protection. */
  readonly isProtected?: boolean;
}

/** A virtual host. Omitted properties stay unchanged. */
export function vhost(wanted: WantedVhost): Entity {
  const now = (state: Entities) => state.vhosts.find(({ name }) => name === wanted.name);
  return {
    title: `virtual host ${wanted.name}`,
    vhost: wanted.name,
    fixesTypeOf: wanted.default_queue_type && wanted.name,
    resources: [
      resource(entityName('virtual host', wanted.name), JSON.stringify(wanted)),
      ...(wanted.default_queue_type === undefined
        ? []
        : defaultTypeResources(wanted.name, wanted.default_queue_type)),
    ],
    ...(wanted.default_queue_type === undefined
      ? {}
      : { lookups: { defaultTypes: [{ vhost: wanted.name, type: wanted.default_queue_type }] } }),
    things: () => itemsOf(wanted),
    refusal: (state) => refusal(state, now(state), wanted),
    kept(state) {
      const held = blockingQueues(state, now(state), wanted);
      const type = wanted.default_queue_type;
      return held === undefined || type === undefined ? [] : [keptFor(held, type)];
    },
    differences: (state) => differences(state, now(state), wanted),
    edits(state) {
      const current = now(state);
      // An import resets missing properties, so the current values are included.
      const description = wanted.description ?? current?.description ?? '';
      const tags = tagSet(wanted.tags ?? current?.tags ?? []);
      const kept = blockingQueues(state, current, wanted) !== undefined;
      const type = (kept ? undefined : wanted.default_queue_type) ?? (current?.defaultQueueType || undefined);
      const metadata = {
        description,
        tags,
        ...(wanted.isProtected && { protected_from_deletion: true }),
        ...(type === undefined ? {} : { default_queue_type: queueType(type) }),
      };
      return [
        { do: 'import', definitions: { vhosts: [{ name: wanted.name, description, tags, metadata }] } },
      ];
    },
  };
}

function itemsOf({
  name: on,
  description,
  tags = [],
  default_queue_type: type,
}: WantedVhost): readonly ManagedItem[] {
  return [
    { what: 'vhost', name: on },
    ...tagSet(tags).map((name) => ({ what: 'vhost_tag', vhost: on, name }) as const),
    ...(description ? [{ what: 'vhost_description', vhost: on } as const] : []),
    ...(type && type !== 'classic' ? [{ what: 'default_queue_type', vhost: on } as const] : []),
  ];
}

export function vhostAbsent(name: string): Entity {
  return absent(
    `virtual host ${name}`,
    entityName('virtual host', name),
    ({ vhosts }) => vhosts.some((each) => each.name === name),
    { what: 'vhost', name },
  );
}

function differences(state: Entities, now: Vhost | undefined, wanted: WantedVhost): readonly Change[] {
  if (now === undefined) return [{ what: 'virtual host', from: 'absent', to: 'present' }];
  const changes: Change[] = [];
  if (wanted.description !== undefined && wanted.description !== now.description)
    changes.push({ what: 'description', from: now.description, to: wanted.description });
  if (wanted.tags && tagSet(wanted.tags).join() !== tagSet(now.tags).join())
    changes.push({ what: 'tags', from: now.tags.join(' '), to: wanted.tags.join(' ') });
  if (typeDiffers(now, wanted) && blockingQueues(state, now, wanted) === undefined) {
    changes.push({ what: 'default queue type', from: typeOf(now), to: wanted.default_queue_type });
  }
  return changes;
}

/** The broker trims tags. */
export function tagSet(tags: readonly string[]): readonly string[] {
  return sorted(tags.map((tag) => asWritten(tag).trim()));
}

function refusal(
  { can, version }: Entities,
  now: Vhost | undefined,
  wanted: WantedVhost,
): string | undefined {
  if (wanted.default_queue_type === undefined) return undefined;
  if (now === undefined) {
    if (can.includes('queueTypeOfNewVhost') || wanted.default_queue_type === 'classic') return undefined;
    return `RabbitMQ ${version} has no default queue type for virtual hosts (available since 3.10.8): remove default_queue_type of ${wanted.name}`;
  }
  if (!typeDiffers(now, wanted) || can.includes('queueTypeOfVhost')) return undefined;
  return `RabbitMQ ${version} can't change the default queue type of a virtual host, and ${wanted.name} has ${typeOf(now)} (wanted: ${wanted.default_queue_type}): remove default_queue_type, or delete the virtual host with everything in it so that the next run creates it again: rabbitmqctl delete_vhost '${wanted.name}'`;
}

/**
 * Queues that clients could not declare again with the wanted default type. Because of them the type is not changed.
 */
function blockingQueues({ held }: Entities, now: Vhost | undefined, wanted: WantedVhost): Held | undefined {
  if (now === undefined || !typeDiffers(now, wanted)) return undefined;
  return held.find(({ vhost: name, total }) => name === wanted.name && total > 0);
}

function typeDiffers(now: Vhost, { default_queue_type: wanted }: WantedVhost): boolean {
  return wanted !== undefined && typeOf(now) !== wanted;
}

/** The default is classic. */
function typeOf({ defaultQueueType }: Vhost): string {
  return queueType(defaultQueueType ?? 'classic');
}
