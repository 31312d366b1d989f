import {
  type Change,
  defineTask,
  type Fact,
  type FactTaskType,
  lines,
  type Script,
  sh,
  type Task,
  type WithUndefined,
  type WrittenTaskOptions,
} from '../../index.ts';
import {
  clusterOf,
  INSTANCE,
  instanceId,
  locate,
  type PostgresInstance,
  READ_INSTANCE,
  SERVER_KIND,
  START,
  section,
  sectionsOf,
  validateInstance,
} from './instance.ts';
import { neverPruned } from './never-pruned.ts';
import {
  hasPasswords,
  PASSWORD_FILE,
  PEER,
  type PostgresPeer,
  usePasswords,
  validatePeer,
  writePasswords,
} from './peer.ts';
import { hasGuard, printSuccessors, writeGuard } from './primary-guard.ts';
import { promote, readPromotion, refusalOf } from './promotion.ts';
import { locationOf, PROGRAMS } from './server.ts';

/** A PostgreSQL server that accepts writes. The task starts it, unless one of its replicas has been promoted. */
export interface PostgresPrimaryWant extends PostgresInstance {
  /** The other servers. Before each start, also at boot, the server's systemd unit asks them whether one has been promoted. Default: none. */
  readonly replicas?: readonly PostgresPeer[] | undefined;
  /** Promotes a standby. `'switchover'` needs its demoted primary, and loses nothing. `'failover'` also accepts a primary that does not answer, and loses what the standby has not received. */
  readonly promote?: 'switchover' | 'failover' | undefined;
}

type Want = PostgresPrimaryWant;

interface State {
  readonly directory: string;
  /** Undefined if the directory has no cluster. */
  readonly role: 'primary' | 'standby' | undefined;
  readonly isRunning: boolean;
  readonly successors: string;
  readonly hasGuard: boolean;
  readonly hasPasswords: boolean;
  /** Why a standby must not be promoted. */
  readonly refusal: string | undefined;
}

function scriptOf(want: Want): Script {
  const { replicas = [] } = want;
  return lines(
    locate(want),
    READ_INSTANCE,
    sh`[ -e "$data/PG_VERSION" ] || exit 0
! ${hasGuard(want, replicas)} || echo '#guard'
! ${hasPasswords(replicas)} || echo '#passwords'`,
    usePasswords(replicas),
    // A new password reaches the replicas only after this task.
    sh`[ ! -s "$data"/${PASSWORD_FILE} ] || PGPASSFILE="$data"/${PASSWORD_FILE}`,
    sh`if [ "$(control_value 'Database cluster state')" = 'in archive recovery' ] && is_running; then`,
    readPromotion(want, replicas),
    sh`else`,
    section('successors', printSuccessors(replicas)),
    sh`fi`,
  );
}

function factOf(want: Want): Fact<State> {
  const { replicas = [] } = want;
  return {
    name: 'state of the PostgreSQL primary',
    script: scriptOf(want),
    isPrivate: true,
    exitCodes: [1],
    parse(reply) {
      const sections = sectionsOf(reply);
      const cluster = clusterOf(sections);
      return {
        directory: sections.get('directory') ?? '',
        role: cluster?.role,
        isRunning: cluster?.isRunning ?? false,
        successors: sections.get('successors')?.replaceAll('\n', ' and ') ?? '',
        hasGuard: sections.has('guard'),
        hasPasswords: replicas.length === 0 || sections.has('passwords'),
        refusal:
          cluster && want.promote && sections.has('upstream')
            ? refusalOf(want.promote, cluster, sections, replicas)
            : 'it is not running: start it first',
      };
    },
  };
}

function changesOf(state: State, want: Want): readonly Change[] {
  const { role, isRunning, successors } = state;
  if (role === undefined)
    throw new Error(`${state.directory} has no PostgreSQL cluster: create or restore one first`);
  if (role === 'primary' && successors !== '')
    throw new Error(
      `this server is a former primary, because ${successors} has been promoted: name that server as the primary, and this one as a replica`,
    );
  if (role === 'standby' && !want.promote)
    throw new Error(
      "this server is a standby: name the right primary, or set promote to 'switchover' or 'failover'",
    );
  if (role === 'standby' && state.refusal !== undefined)
    throw new Error(`can't promote this standby, because ${state.refusal}`);
  return [
    ...(role === 'standby' ? [{ what: 'role', from: role, to: 'primary' }] : []),
    ...(isRunning ? [] : [{ what: 'server', from: 'stopped', to: 'running' }]),
    ...(state.hasPasswords ? [] : [{ what: 'password', to: 'changed' }]),
    ...(state.hasGuard ? [] : [{ what: 'start check', to: `${want.replicas?.length ?? 0} replicas` }]),
  ];
}

const primaryType: FactTaskType<Want, State> = {
  name: 'postgresPrimary',
  argumentSchema: {
    type: 'object',
    properties: {
      replicas: { type: 'array', items: PEER },
      promote: { type: 'string', enum: ['switchover', 'failover'] },
      ...INSTANCE,
    },
  },
  validate(want) {
    validateInstance(want);
    for (const [i, peer] of want.replicas?.entries() ?? []) validatePeer(`replicas[${i}]`, peer);
  },
  title: ({ server }) => `PostgreSQL primary${locationOf(server)}`,
  programs: () => PROGRAMS,
  resources: (want) => [{ kind: SERVER_KIND, id: instanceId(want), state: { role: 'primary' } }],
  sideEffects: (_, changes) =>
    changes?.every(({ what }) => what !== 'role' && what !== 'server') ? undefined : 'anything',
  fact: factOf,
  diff: changesOf,
  apply(want, changes) {
    const { replicas = [] } = want;
    const has = (what: string) => changes.some((change) => change.what === what);
    return lines(
      locate(want),
      has('start check') && writeGuard(want, replicas),
      has('role') && promote(want, want.promote === 'switchover'),
      has('password') && writePasswords(replicas, sh`"$data"`),
      has('server') && START,
    );
  },
  undo: () => ({ isPartial: true }),
};

const primaryTask = defineTask(primaryType);

/**
 * Manages the primary of a PostgreSQL cluster. `pruned` never removes it.
 * @example postgresPrimary({ replicas: [{ host: 'db2', user: 'replicator' }] })
 */
export function postgresPrimary(
  want: PostgresPrimaryWant,
  options?: WithUndefined<WrittenTaskOptions>,
): Task {
  return neverPruned(primaryTask(want, options));
}
