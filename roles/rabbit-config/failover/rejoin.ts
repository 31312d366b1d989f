import { createHash } from 'node:crypto';
import { defineTask, file, type RoleHost, type Task, type TaskType } from '../../../lib/index.ts';
import { callOf, definitionsOf } from '../../domain/rabbitmq/erlang/program.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/writer.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/facts/snapshot.ts';
import { configFolder } from '../../domain/rabbitmq/install/tarball.ts';
import { FIRST_START } from '../../domain/rabbitmq/tasks/restarted.ts';
import { FAST, hasFastFailover } from '../../domain/settings/failover.ts';
import type { Vars } from '../../domain/settings/rabbitmq/config.ts';
import type { PartitionFiles } from '../partition-files.ts';
import { REJOIN } from '../paths.ts';
import { bootLineRemoved, runAtBoot } from './boot-script.ts';
import { foundInDropIn } from './wanted.ts';

/** Tells a running loop from that of another release. */
export const LOOP_VERSION = createHash('sha256')
  .update(definitionsOf(['rejoin_loop:watch']))
  .digest('hex')
  .slice(0, 12);

const REJOIN_SCRIPT = `%% Managed by ts-play for pause_minority. rabbitmq-env.conf makes the broker run this after its boot.
%% Restarts the broker's application if a majority has continued without this node, for example while it was frozen.
${callOf('rejoin_loop:start', `<<"${LOOP_VERSION}">>`)}
`;

const startLoop = brokerWriter<[version: string]>('rejoin_loop:start');
const stopLoop = brokerWriter<[]>('rejoin_loop:stop');

/** The loop in a running broker. A stopped broker starts it from its files. */
export const rejoinLoopType: TaskType<{ readonly runs: boolean }, Snapshot> = {
  name: 'rabbit-rejoin-loop',
  title: ({ runs }) => `broker runs ${runs ? 'with' : 'without'} the rejoin loop`,
  logStyle: { isSelfExplanatory: true },
  claims: ({ runs }) => ({ 'rabbitmq rejoin loop': String(runs) }),
  fact: () => askBroker,
  diff({ live }, { runs }, pending) {
    if (live === undefined || pending.some(({ claims }) => FIRST_START in claims)) return [];
    const [from, to] = [live.rejoinLoop ?? 'none', runs ? LOOP_VERSION : 'none'];
    // On a side that was left out, the loop would discard messages that can still be moved.
    return from === to || (runs && live.partitions.length > 0) ? [] : [{ what: 'rejoin loop', from, to }];
  },
  apply: ({ runs }) => (runs ? startLoop(LOOP_VERSION) : stopLoop()),
};

const rejoinLoop = defineTask(rejoinLoopType);

/**
 * The script, the line that adds our options to those that an operator has set, and the running loop. The broker also starts
 * without the script. It is removed last, so that the next run finishes an interrupted removal. A broker that does not read
 * our rabbitmq-env.conf gets only the running loop.
 * @param pauses whether the broker has `pause_minority` after this run; undefined if its partition handling is not managed
 */
export function rejoinTasks(
  host: RoleHost<Vars>,
  files: PartitionFiles | undefined,
  pauses: boolean | undefined,
): readonly Task[] {
  const isFast = hasFastFailover(host);
  const wasFast = foundInDropIn(files) !== undefined;
  const exists = files?.hasRejoin === true;
  if (pauses === undefined && (isFast ? wasFast && exists : !wasFast)) return [];
  if (!isFast && !wasFast && files?.env !== undefined) return [rejoinLoop({ runs: pauses === true })];
  if (!isFast && pauses !== true)
    return exists || wasFast
      ? [bootLineRemoved(REJOIN), rejoinLoop({ runs: false }), file({ path: REJOIN, state: 'absent' })]
      : [];
  return [
    // Fast failover has made the folder for its other files.
    ...(isFast ? [] : [configFolder(host)]),
    ...runAtBoot(REJOIN, REJOIN_SCRIPT, isFast ? [`-kernel net_setuptime ${FAST.setupTime}`] : []),
    rejoinLoop({ runs: true }),
  ];
}
