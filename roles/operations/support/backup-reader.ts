// The one reader of saved definitions: restore.ts imports its result, and backup.ts verifies each new file with it.
import { definedEntities } from '../../domain/rabbitmq/entities/definitions.ts';
import type { Ends, Named } from '../../domain/rabbitmq/entities/entities.ts';
import type { Entity } from '../../domain/rabbitmq/entities/entity.ts';
import { parseExact } from '../../domain/rabbitmq/erlang/large-integers.ts';
import { BACKUP_FORMAT } from './backups.ts';

interface Sections {
  readonly ts_play_backup?: unknown;
  readonly rabbit_version?: unknown;
  readonly queues?: readonly Named[];
  readonly exchanges?: readonly Named[];
  readonly bindings?: readonly Ends[];
}

export interface Restorable {
  readonly entities: readonly Entity[];
  /** Queues that were exclusive at the time of the export. RabbitMQ exports only their bindings, which are not restored. */
  readonly exclusiveQueues: readonly string[];
  /** Exchanges that bindings need and the file lacks. Without them, it can't be restored into an empty cluster. */
  readonly missingExchanges: readonly string[];
}

/** @throws Error if the document is damaged, empty or of a newer format */
export function readRestorable(document: string): Restorable {
  const all = definedEntities(document);
  const sections = parseExact(document) as Sections;
  const { ts_play_backup: format = BACKUP_FORMAT } = sections;
  if (format !== BACKUP_FORMAT) throw new Error(`a newer ts-play has written it, in format ${format}`);
  if (all.length === 0) throw new Error('it contains no definitions');
  const orphans = orphanedBindings(sections);
  const bindings = (sections.bindings ?? []).filter((each) => !orphans.has(each));
  return {
    entities: orphans.size === 0 ? all : definedEntities(JSON.stringify({ ...sections, bindings })),
    exclusiveQueues: [
      ...new Set([...orphans].map(({ vhost, destination: name }) => titleOf({ vhost, name }))),
    ],
    missingExchanges: missingExchanges(bindings, sections.exchanges ?? []),
  };
}

/** In a file that no broker has exported, a binding may refer to a queue that the cluster has. */
function orphanedBindings({ rabbit_version, queues, bindings }: Sections): ReadonlySet<Ends> {
  if (rabbit_version === undefined || !queues) return new Set();
  const known = new Set(queues.map(titleOf));
  return new Set(
    bindings?.filter(
      ({ vhost, destination: name, destination_type: type }) =>
        type === 'queue' && !known.has(titleOf({ vhost, name })),
    ),
  );
}

function missingExchanges(bindings: readonly Ends[], exchanges: readonly Named[]): readonly string[] {
  const known = new Set(exchanges.map(titleOf));
  const needed = bindings.flatMap(({ vhost, source, destination, destination_type: type }) =>
    (type === 'exchange' ? [source, destination] : [source])
      .filter((name) => !/^(amq\.|$)/.test(name))
      .map((name) => titleOf({ vhost, name })),
  );
  return [...new Set(needed)].filter((title) => !known.has(title));
}

function titleOf({ vhost, name }: Named): string {
  return `${name} on ${vhost}`;
}
