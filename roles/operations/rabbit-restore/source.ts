import type { NoVars, PlayError, StepContext } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import { askQueues } from '../../domain/rabbitmq/health/health.ts';
import { ownHistory, readBackup } from './backup.ts';
import { allFiles, askSaved, chooseFile, readSaved } from './saved.ts';

/** The definitions to restore. */
export interface Source {
  readonly host: string;
  readonly path: string;
  readonly document: string;
  /** Called if they are of another cluster than this one. @throws PlayError `failed` unless they are meant for it */
  refuse(why: string, clusterId: string): Promise<void> | void;
}

/** Those that a playbook has saved before a change. Undefined if their host is lost. */
export async function onHosts(
  { playHosts, query }: StepContext<NoVars>,
  file: string | undefined,
): Promise<Source | undefined> {
  const saved = await query(playHosts, askSaved(file));
  const { host, path } = chooseFile(saved, file);
  const document = (await query([{ name: host }], readSaved(path))).get(host);
  if (document === undefined) return undefined;
  const others = allFiles(saved).filter((each) => each !== path);
  const choice = others.length > 0 ? `, or choose another file with --file: ${others.join(', ')}` : '';
  return {
    host,
    path,
    document,
    refuse(why) {
      throw unpackaged(path, why, choice);
    },
  };
}

/** A backup. A new cluster takes that of another one. */
export function onController(
  { query, warn }: StepContext<NoVars>,
  acting: string,
  from: string,
  file: string | undefined,
): Source {
  const backup = readBackup(from, file);
  const { path, document, ofOthers } = backup;
  const earlier = ofOthers.at(-1);
  // A scheduled backup of a new, empty cluster hides those of the lost one.
  if (earlier)
    warn(
      `the directory also has backups of another cluster; for its newest backup, use --from ${earlier.path}`,
    );
  return {
    host: 'the controller',
    path,
    document,
    async refuse(_why, clusterId) {
      const queues = (await query([{ name: acting }], askQueues)).get(acting)?.queues;
      const why = queues ? ownHistory(backup, clusterId, queues) : 'the queues could not be listed';
      if (why !== undefined) throw unpackaged(path, why, ', or name another file with --from');
    },
  };
}

function unpackaged(path: string, why: string, choice: string): PlayError {
  return failedError(`${path} has the definitions of another cluster`, {
    why,
    next: `accept it with --other-cluster${choice}`,
  });
}
