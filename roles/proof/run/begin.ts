import { join } from 'node:path';
import { action, directory, secret, sh, until } from '../../../lib/index.ts';
import { bookkeeping } from '../../domain/markers/out-of-service.ts';
import { writer } from '../../domain/rabbitmq/erlang/writer.ts';
import { readStates, stateRefusals } from '../../domain/rabbitmq/states/read.ts';
import type { ClientSpec } from '../client/spec.ts';
import type { ClusterState } from '../cluster-state.ts';
import { undoFaults, watch } from '../fault.ts';
import { CONTROL_VHOST } from '../queues.ts';
import { CLIENT, entering, labOf } from '../site.ts';
import { waitForRecovery } from './recovery.ts';
import { type Context, type Run, type RunStep, runningBroker } from './run.ts';
import { markRun } from './unstarted.ts';

/** The clients' time limit in seconds, in addition to the fault and the recovery. */
const EXTRA_SECONDS = 900;
/** Seconds between the start of the clients and the fault. */
const STEADY_SECONDS = 3;
/** Seconds to wait for a healthy cluster before a run. */
const HEALTHY_SECONDS = 120;

/** Removes what an earlier run left behind. */
export const cleanUp: RunStep = ({ work, hosts }) =>
  [
    action({
      title: 'stop the clients of an earlier run',
      run: sh`${process.execPath} ${CLIENT} kill ${work}`,
    }),
    action({ title: 'remove the files of an earlier run', run: sh`rm -rf ${work} ${`${work}.json`}` }),
    ...hosts.map(({ name }) =>
      action({ title: 'end the faults of an earlier run', run: undoFaults }, { on: name }),
    ),
  ].map(bookkeeping);

/** Waits for a healthy cluster, then starts the clients and the recording of the virtual address. */
export const begin: RunStep = async (run, context) => {
  const { own, work, scenario, seconds, brokers, proxies, front } = run;
  await markRun(context, run.name, 'started');
  const state = context.check ? undefined : await healthyState(context, run);
  if (state === undefined && !context.check) return [];
  const first = runningBroker(state, brokers);
  const atMost = seconds + 3 * own.settle_seconds + EXTRA_SECONDS;
  const spec: ClientSpec = {
    hostname: front.vip,
    port: front.port,
    username: front.user,
    password: front.password.reveal(),
    run: `${run.name}-${Date.now().toString(36)}`,
    queues: state === undefined ? [] : run.queues(state),
    ...(own.heartbeat !== undefined && { heartbeat: own.heartbeat }),
    publishers: Math.max(own.publishers, brokers.length),
    brokers: brokers.length,
    rate: own.rate,
    atMost,
  };
  const input = secret(JSON.stringify(spec));
  const lab = labOf(run.hosts);
  return [
    bookkeeping(directory({ path: work })),
    ...(scenario.name === 'control' && first !== undefined
      ? [
          action(
            { title: `add the vhost ${CONTROL_VHOST}`, run: controlVhost(front.user) },
            { on: first.name },
          ),
        ]
      : []),
    ...proxies.map(({ name }) =>
      bookkeeping(
        action({ title: `record the holder of ${front.vip}`, run: watch(front.vip, atMost) }, { on: name }),
      ),
    ),
    action({
      title: 'start the clients',
      run: sh`printf %s ${input} | ${process.execPath} ${CLIENT} start ${work} ${entering(lab)}`,
    }),
  ];
};

/**
 * Waits for a healthy cluster, because two faults at once would distort the results of both. If the cluster does not
 * recover, the run is skipped and missing in the verdict.
 */
async function healthyState(context: Context, run: Run): Promise<ClusterState | undefined> {
  const { reasons: unsettled, state } = await waitForRecovery(run, HEALTHY_SECONDS);
  const refused = stateRefusals(await readStates(context, run.brokers), () => 'prove');
  const reasons = refused.length > 0 ? refused : unsettled;
  if (reasons.length === 0) return state;
  context.warn(`${run.name} is skipped because the cluster is not healthy: ${reasons.join('; ')}`);
  return undefined;
}

function controlVhost(user: string) {
  const vhosts = [{ name: CONTROL_VHOST }];
  const permissions = [{ user, vhost: CONTROL_VHOST, configure: '.*', write: '.*', read: '.*' }];
  return writer.edit([{ do: 'import', definitions: { vhosts, permissions } }]);
}

/** Waits until all publishers get confirms. */
export const warmUp: RunStep = ({ work }) => [
  until({
    that: 'every publisher gets confirms',
    probe: sh`cat ${join(work, 'ready')} && echo ready; tail -n 3 ${join(work, 'log')}`,
    holds: ({ stdout }) => (/^ready$/m.test(stdout) ? true : stdout || 'not yet'),
    within: 60,
    next: `see ${join(work, 'log')}`,
  }),
  action({ title: `wait ${STEADY_SECONDS} s before the fault`, run: sh`sleep ${STEADY_SECONDS}` }),
];
