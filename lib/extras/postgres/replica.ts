import {
  type Change,
  defineTask,
  type FactTaskType,
  lines,
  type Task,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import { INSTANCE, instanceId, type PostgresInstance, SERVER_KIND, validateInstance } from './instance.ts';
import { neverPruned } from './never-pruned.ts';
import { addressOf, PEER, type PostgresPeer, validatePeer } from './peer.ts';
import { begin, copy, follow, stopForSuccessor } from './replica-changes.ts';
import { NEEDS_COPY, type ReplicaState, replicaFact } from './replica-state.ts';
import { locationOf, PROGRAMS, TEXT } from './server.ts';

/** A PostgreSQL server that streams from a primary. The task copies the primary if necessary, and starts the server. */
export interface PostgresReplicaWant extends PostgresInstance {
  /** The primary, and the login for replication. */
  readonly primary: PostgresPeer;
  /** The data that a copy may replace: `'unused'` for a cluster without roles, databases and objects of users, unless it is a standby or `demote` is set; or the name that the task's error gives. The old directory is renamed. */
  readonly replace?: readonly string[] | undefined;
  /** Makes a primary the replica of its own standby, for a switchover. It also lets a former primary follow if its successor has all its data. Default: `false`. */
  readonly demote?: boolean | undefined;
}

type Want = PostgresReplicaWant;
type Cluster = NonNullable<ReplicaState['cluster']>;

/** It never matches the same directory in a later role, because each promotion begins a timeline. */
const nameOf = ({ role, systemId, timeline }: Cluster): string => `${role}-${systemId}-${timeline}`;

function copyChanges(state: ReplicaState, want: Want, from: string): readonly Change[] {
  if (state.isMountPoint)
    throw new Error(
      `${state.directory} is a mount point, so a copy can't replace it: use a directory inside it`,
    );
  return [{ what: 'data', from, to: `copy of ${addressOf(want.primary)}` }];
}

/** Why the cluster can't follow the primary, and what else than a copy may help. Undefined if it can. */
function obstacleOf(state: ReplicaState, cluster: Cluster, want: Want): string | undefined {
  const { primary, directory, isInHistory, isStreaming, logged } = state;
  const address = addressOf(want.primary);
  if (typeof primary === 'string') return undefined;
  if (cluster.systemId !== primary.systemId) return `${directory} holds another cluster than ${address}`;
  // Hosts that are cloned from one image share the identifier.
  if (state.isUnused && primary.isWritable) return `${directory} holds an unused cluster`;
  if (cluster.timeline > primary.timeline)
    return `this server has a later timeline than ${address}, so that may be the former primary`;
  if (cluster.role === 'standby') {
    if (!isInHistory) return `this standby has data that ${address} lacks`;
    return !isStreaming && NEEDS_COPY.test(logged)
      ? `the replica can't follow ${address} (${logged})`
      : undefined;
  }
  if (!isInHistory)
    return `this server is a ${cluster.isRunning ? 'writable' : 'stopped'} former primary, and may have data that ${address} lacks`;
  if (want.demote) return undefined;
  throw new Error(
    primary.isWritable
      ? `this server is a stopped former primary, and ${address} has all its data: set demote: true to make it a replica`
      : `this server is the primary, and ${address} is a standby: correct primary, or set demote: true for a switchover`,
  );
}

function replacement(state: ReplicaState, cluster: Cluster, want: Want, obstacle: string): readonly Change[] {
  const { replace = [] } = want;
  const name = state.isUnused && !replace.includes(nameOf(cluster)) ? 'unused' : nameOf(cluster);
  if (!replace.includes(name))
    throw new Error(`${obstacle}: to move its data aside and copy the primary, add '${name}' to replace`);
  return copyChanges(state, want, name === 'unused' ? 'unused cluster' : name);
}

function changesOf(state: ReplicaState, want: Want): readonly Change[] {
  const { cluster, primary, directory } = state;
  const address = addressOf(want.primary);
  const password = state.hasPassword ? [] : [{ what: 'password', to: 'changed' }];
  if (state.hasOtherFiles)
    throw new Error(`${directory} has files, but no PostgreSQL cluster: move them, or correct dataDirectory`);
  if (typeof primary === 'string') {
    if (isRotating(state)) return password;
    const former = cluster?.role === 'primary' && !state.isUnused ? 'this server is no standby, and ' : '';
    throw new Error(`${former}can't connect to the primary ${address}: ${primary}`);
  }
  if (primary.version !== state.version)
    throw new Error(
      `${address} runs PostgreSQL ${primary.version}, and this host has ${state.version}: install the same major version`,
    );
  if (!cluster) return copyChanges(state, want, 'none');
  const obstacle = obstacleOf(state, cluster, want);
  if (obstacle !== undefined) return replacement(state, cluster, want, obstacle);
  if (cluster.role === 'primary') return [{ what: 'role', from: 'primary', to: `replica of ${address}` }];
  if (!cluster.isRunning) return [{ what: 'server', from: 'stopped', to: `streaming from ${address}` }];
  if (state.isPaused)
    throw new Error(
      'the replica has paused its replay: see its log for a setting that is too low, or run SELECT pg_wal_replay_resume()',
    );
  if (!state.isConfigured) return [{ what: 'primary', to: address }, ...password];
  if (state.isStreaming || password.length > 0) return password;
  if (state.logged !== '') throw new Error(`the replica does not stream from ${address}: ${state.logged}`);
  return [{ what: 'streaming', from: 'no', to: 'yes' }];
}

/** In check mode, the primary does not yet have a new password. A run tries it before any change. */
function isRotating({ primary, cluster, hasPassword }: ReplicaState): boolean {
  return (
    !hasPassword && cluster?.role === 'standby' && /password authentication failed/.test(String(primary))
  );
}

const replicaType: FactTaskType<Want, ReplicaState> = {
  name: 'postgresReplica',
  argumentSchema: {
    type: 'object',
    required: ['primary'],
    properties: {
      primary: PEER,
      replace: { type: 'array', items: TEXT },
      demote: { type: 'boolean' },
      ...INSTANCE,
    },
  },
  validate(want) {
    validateInstance(want);
    validatePeer('primary', want.primary);
    for (const name of want.replace ?? [])
      if (!/^(?:unused|(?:primary|standby)-\d+-\d+)$/.test(name))
        throw new Error(
          `replace has ${JSON.stringify(name)}: write 'unused', or the name that the task's error gives`,
        );
  },
  title: ({ primary, server }) => `PostgreSQL replica of ${addressOf(primary)}${locationOf(server)}`,
  programs: () => PROGRAMS,
  resources: (want) => [
    { kind: SERVER_KIND, id: instanceId(want), state: { role: 'replica', primary: addressOf(want.primary) } },
  ],
  sideEffects: (_, changes) =>
    changes?.every(({ what }) => what !== 'data' && what !== 'server') ? undefined : 'anything',
  fact: replicaFact,
  diff: changesOf,
  warnings: (state, { primary }) =>
    isRotating(state)
      ? [`${addressOf(primary)} rejects the new password of ${primary.user}, so it must change there first`]
      : [],
  apply(want, [{ what, from } = { what: '' }], { cluster }) {
    return lines(
      begin(want),
      what === 'data' && copy(want, cluster, from === 'unused cluster'),
      what === 'role' && stopForSuccessor(want),
      follow(want),
    );
  },
  undo: () => ({ isPartial: true }),
};

const replicaTask = defineTask(replicaType);
/** A copy of a large database takes hours. */
const TIME_LIMIT = 24 * 60 * 60;

/**
 * Manages a streaming replica of a PostgreSQL server. `pruned` never removes it.
 * @example postgresReplica({ primary: { host: 'db1', user: 'replicator' }, replace: ['unused'] })
 */
export function postgresReplica(
  want: PostgresReplicaWant,
  options?: WithUndefined<WrittenTaskOptions>,
): Task {
  return neverPruned(replicaTask(want, { ...options, timeLimit: options?.timeLimit ?? TIME_LIMIT }));
}
