import { readdirSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { inputError, messageOf, workingDirectory } from '../../../lib/index.ts';
import { type QueueHealth, queueTitle } from '../../domain/rabbitmq/health/health.ts';
import { listed } from '../../domain/rabbitmq/queues/growth.ts';
import { readRestorable } from '../support/backup-reader.ts';
import { type Backup, backupsIn, tagOf } from '../support/backups.ts';

/** Definitions from the controller. */
export interface Chosen {
  readonly path: string;
  readonly document: string;
  /** If it was chosen as the newest: the backups of other clusters in its folder, the oldest first. */
  readonly ofOthers: readonly Backup[];
}

/** The newest backup in a folder, or the named file. @throws PlayError `input` if there is none, or it is damaged */
export function readBackup(from: string, file: string | undefined): Chosen {
  const given = resolve(workingDirectory(), from, file ?? '');
  const isFolder = readable(given, () => statSync(given).isDirectory());
  const all = isFolder ? readable(given, () => backupsIn(given)) : [];
  const [newest, earlier] = [all.at(-1), all.at(-2)];
  if (isFolder && newest === undefined) {
    const others = readdirSync(given).filter((name) => name.endsWith('.json'));
    throw inputError(`${given} has no backup`, {
      next:
        others.length > 0
          ? `name one of its other files with --file: ${others.join(', ')}`
          : `create one with ts-play backup.ts -i INVENTORY --to ${from}`,
    });
  }
  const path = newest?.path ?? given;
  const document = readable(path, () => validated(readFileSync(path, 'utf8')), earlier);
  return { path, document, ofOthers: all.filter(({ tag }) => tag !== newest?.tag) };
}

function validated(document: string): string {
  readRestorable(document);
  return document;
}

function readable<T>(path: string, read: () => T, earlier?: Backup): T {
  try {
    return read();
  } catch (error) {
    throw inputError(`${path} can't be restored`, {
      why: messageOf(error),
      next: earlier
        ? `use the previous backup: --from ${earlier.path}`
        : 'specify a directory created by backup.ts with --from',
    });
  }
}

/**
 * Why a cluster is not a new one that replaces the cluster of a backup; undefined if it is. Clients may have declared their queues
 * again, and a restore may be repeated, so only queues that the backup lacks count.
 */
export function ownHistory(
  { document, ofOthers }: Chosen,
  clusterId: string,
  queues: readonly QueueHealth[],
): string | undefined {
  const own = ofOthers.findLast(({ tag }) => tag === tagOf(clusterId));
  if (own !== undefined) return `this cluster has its own backup, ${own.path}`;
  const { queues: saved = [] } = JSON.parse(document) as { readonly queues?: readonly QueueHealth[] };
  const known = new Set(saved.map(queueTitle));
  const unknown = queues.filter(
    (queue) => queue.durable && !queue.exclusive && !known.has(queueTitle(queue)),
  );
  return unknown.length > 0
    ? `this cluster is in use: the backup lacks its queues ${listed(unknown)}`
    : undefined;
}
