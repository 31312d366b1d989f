import { join } from 'node:path';
import { type HostView, type NoVars, type StepContext, sh, type Task } from '../../../lib/index.ts';
import { clusterAddresses } from '../../domain/cluster-address/resolve.ts';
import { failedError } from '../../domain/errors.ts';
import type { QueueSpec } from '../client/spec.ts';
import { askClusterState, type ClusterState } from '../cluster-state.ts';
import { runName } from '../ledger/record.ts';
import type { RunParams } from '../params.ts';
import { queuesFor } from '../queues.ts';
import { type Scenario, scenarioNamed } from '../scenarios.ts';
import { type Front, frontOf } from '../site.ts';

export type Context = StepContext<NoVars>;

/** What the steps of a run share. */
export interface Run {
  readonly own: RunParams;
  readonly scenario: Scenario;
  readonly name: string;
  /** The directory on the controller for the files of this run. */
  readonly work: string;
  readonly controller: HostView;
  readonly brokers: readonly HostView[];
  readonly proxies: readonly HostView[];
  /** Brokers and proxies, each once. */
  readonly hosts: readonly HostView[];
  readonly front: Front;
  /** Duration of the fault. */
  readonly seconds: number;
  state(): Promise<ClusterState>;
  queues(state: ClusterState): readonly QueueSpec[];
}

/** Returns the tasks of the controller. */
export type RunStep = (run: Run, context: Context) => readonly Task[] | Promise<readonly Task[]>;

export function runOf(context: Context, own: RunParams): Run {
  const [controller] = context.hosts;
  if (controller === undefined) throw failedError('there is no controller');
  const scenario = scenarioNamed(own.scenario);
  const name = runName({ scenario: scenario.name, run: own.run });
  const brokers = context.group(own.brokers);
  const proxies = context.group(own.proxies);
  const front = frontOf(own, brokers, proxies);
  return {
    own,
    scenario,
    name,
    work: join(own.ledger, 'runs', name),
    controller,
    brokers,
    proxies,
    hosts: [...new Map([...brokers, ...proxies].map((host) => [host.name, host])).values()],
    front,
    seconds: scenario.seconds ?? (scenario.partition ? own.partition_seconds : own.seconds),
    async state() {
      const addressed = await clusterAddresses(context, [...brokers, ...proxies], 'ssh');
      return askClusterState(context, brokers.map(addressed), proxies.map(addressed), front.vip);
    },
    queues(state) {
      const [view] = [...state.health.values()];
      return queuesFor({
        vhost: own.vhost,
        mirrors: Number.parseInt(view?.version ?? '0', 10) < 4,
        control: scenario.name === 'control',
      });
    },
  };
}

/** The run if its clients were started, else undefined: in check mode, and when the run is skipped. */
export async function startedRun(context: Context, params: RunParams): Promise<Run | undefined> {
  if (context.check) return undefined;
  const run = runOf(context, params);
  const answers = await context.query([run.controller], {
    name: 'whether the clients were started',
    fresh: true,
    script: sh`[ -e ${join(run.work, 'pid')} ] && echo yes`,
    parse: ({ stdout }) => stdout === 'yes',
  });
  return answers.get(run.controller.name) ? run : undefined;
}

/** The first host with a running broker, else the first host. */
export function runningBroker(
  state: ClusterState | undefined,
  brokers: readonly HostView[],
): HostView | undefined {
  return brokers.find(({ name }) => state?.health.get(name)?.running) ?? brokers[0];
}
