import { createHash } from 'node:crypto';
import {
  action,
  type Change,
  defineFact,
  defineHandoff,
  type Fact,
  type HostView,
  type NoVars,
  type Pending,
  packageUpgrade,
  reboot,
  type Step,
  type StepContext,
  sh,
  step,
  type Task,
  type VarsOf,
} from '../../../lib/index.ts';
import { bookkeeping, putBack, takeOut } from '../../domain/markers/out-of-service.ts';
import { layoutByHost } from '../../domain/per-host.ts';
import { noteRestarts } from '../../domain/rabbitmq/leaders/steps.ts';
import { baselineForOperation } from '../../domain/rolling/brokers/baseline.ts';
import { keepalived } from '../../domain/rolling/brokers/components.ts';
import { brokerPhases, proxyPhases } from '../../domain/rolling/brokers/phases.ts';
import { hasSubstitute, isOnlyProxy } from '../../domain/rolling/brokers/proxies.ts';
import { leaveService, type Phases, returnToService } from '../../domain/rolling/sequence.ts';
import { factOf } from '../../domain/shared-settings/model.ts';
import { askIsDone, broker, cycleRecord, haproxy } from './components.ts';
import type { params } from './params.ts';

/** What a run does with each host. */
export interface Job extends VarsOf<typeof params> {
  readonly tasks?: ((host: HostView) => readonly Task[]) | undefined;
  readonly reboot?: boolean | undefined;
}

/** Why a host is drained. */
interface Cycle {
  /** It gets what the run does with every host: the user's tasks, and the reboot of `always`. */
  readonly isAsked: boolean;
  readonly hasUpdates: boolean;
}

type PlannedCycle = Cycle & { readonly phases: Phases };

type Context = StepContext<NoVars>;

const cycles = defineHandoff<ReadonlyMap<string, PlannedCycle>>({
  name: 'hosts that are drained',
  from: 'the operation rabbit-reboot',
  scope: 'play',
});

/** A new version of these must take the way of upgrade-rolling.ts. */
const OF_THE_BROKER = ['rabbitmq-server*', 'erlang*', 'esl-erlang*'];

/** Installs the system's updates. */
function systemUpdates(): Task {
  return packageUpgrade({ except: OF_THE_BROKER });
}

/** What a task would change now. @param pending the earlier tasks that check mode did not apply */
function changesOf(task: Task, pending: readonly Pending[] = []): Fact<readonly Change[]> {
  return defineFact({
    name: task.title,
    fresh: true,
    timeLimit: 600,
    script: task.probe.script,
    parse: (reply) => task.assess(reply, pending).changes,
  });
}

/** By the package lists that the host has. */
const askUpdates = () => changesOf(systemUpdates());

/** Why the task `reboot` would restart the host. */
const askRebootReasons = (pending: readonly Pending[]) => changesOf(reboot(), pending);

/** The steps for one host at a time. A host that needs nothing stays in service. */
export function rebootSteps(job: Job): readonly Step<NoVars>[] {
  const { proxy_group: proxyGroup } = job;
  const forDue = (name: string, tasksOf: (context: Context, host: HostView, cycle: PlannedCycle) => Tasks) =>
    step<NoVars>(name, async (context) => {
      const due = await context.received(cycles);
      return layoutByHost(context.hosts, (host) => {
        const cycle = due.get(host.name);
        return cycle ? tasksOf(context, host, cycle) : [];
      });
    });
  return [
    step('see what the host needs', async (context) => {
      const due = new Map<string, PlannedCycle>();
      const layout = await layoutByHost(context.hosts, async (host) => {
        const cycle = await cycleOf(context, host, job);
        await noteRestarts(context, cycle !== undefined && !isOnlyProxy(host, proxyGroup));
        if (cycle) due.set(host.name, { ...cycle, phases: await phasesOf(context, host, proxyGroup) });
        // Check mode has not refreshed the package lists, so the task is unknown.
        return !cycle && job.upgrade && context.check ? [systemUpdates()] : [];
      });
      context.handOff(cycles, due);
      return layout;
    }),
    forDue('take the host out of service', (_context, _host, { phases }) => leaveService(phases)),
    forDue('work on the drained host', (_context, host, { isAsked }) => [
      ...(job.upgrade ? [systemUpdates()] : []),
      ...((isAsked && job.tasks?.(host)) || []),
    ]),
    forDue('reboot the host', (context, host, cycle) => rebootTasks(context, host, cycle, job)),
    forDue('start the services', (_context, host) => [
      ...(host.groups.includes(proxyGroup) ? [putBack(haproxy)] : []),
      ...(isOnlyProxy(host, proxyGroup) ? [] : [putBack(broker, { timeLimit: 900 })]),
    ]),
    forDue('put the host back into service', (_context, _host, { phases }) => returnToService(phases)),
  ];
}

/** The whole host goes down, so it must not even stand by for a virtual IP. */
async function phasesOf(context: Context, host: HostView, proxyGroup: string): Promise<Phases> {
  const isBroker = !isOnlyProxy(host, proxyGroup);
  const baseline = await baselineForOperation(context, proxyGroup, isBroker ? [host] : []);
  const stopped =
    baseline.proxies.has(host.name) && hasSubstitute(host.name, baseline.proxies) ? keepalived : undefined;
  return isBroker
    ? brokerPhases(host, baseline, { components: { keepalived: stopped } })
    : proxyPhases(host, baseline, stopped);
}

type Tasks = readonly Task[] | Promise<readonly Task[]>;

/** Undefined for a host that needs nothing. Updates and reasons to reboot are read anew, so only the rest needs a record. */
async function cycleOf(context: Context, host: HostView, job: Job): Promise<Cycle | undefined> {
  const isForAll = job.always || job.tasks !== undefined;
  const isDone = !job.anew && (await factOf(host, context, askIsDone(wordFor(job, host))));
  if (isDone && isForAll)
    context.warn(`${host.name} was already processed by the interrupted run that this one continues`);
  if (isDone) await noteRestarts(context, !isOnlyProxy(host, job.proxy_group));
  const updates = (job.upgrade && (await factOf(host, context, askUpdates()))) || [];
  if (updates.length > 0 && context.check) {
    const text = updates.map(({ what, to }) => `${what}: ${to}`).join('\n');
    context.report({ title: `updates of ${host.name}, by its present package lists`, text, data: updates });
  }
  const cycle = { isAsked: isForAll && !isDone, hasUpdates: updates.length > 0 };
  return cycle.isAsked || cycle.hasUpdates || (await rebootOf(context, host, cycle, job)) ? cycle : undefined;
}

/** The task that reboots the host, if it has to now. */
async function rebootOf(context: Context, host: HostView, cycle: Cycle, job: Job): Promise<Task | undefined> {
  const { always, within, reboot: mayReboot = true } = job;
  if (!mayReboot) return undefined;
  if (always && cycle.isAsked) return reboot({ when: 'always', within });
  // This one fails if the reason is still there afterwards, as when the old kernel has booted again.
  const reasons = await factOf(host, context, askRebootReasons(context.pending(host.name)));
  return reasons?.length ? reboot({ within }) : undefined;
}

async function rebootTasks(
  context: Context,
  host: HostView,
  cycle: Cycle,
  job: Job,
): Promise<readonly Task[]> {
  const task = await rebootOf(context, host, cycle, job);
  const record = bookkeeping(
    takeOut(cycleRecord(wordFor(job, host), task !== undefined), {
      title: 'record the turn of the host',
    }),
  );
  if (task === undefined) {
    const isOpen = context.check && cycle.hasUpdates && job.reboot !== false;
    const unknown = action({ title: 'reboot if the updates need it', run: sh`:`, changedWhen: () => true });
    return isOpen ? [record, unknown] : [record];
  }
  const isProxy = host.groups.includes(job.proxy_group);
  if (isProxy && context.group(job.proxy_group).length === 1)
    context.warn(`${host.name} is the only proxy: no client can connect while it reboots`);
  return [
    record,
    ...(isOnlyProxy(host, job.proxy_group) ? [] : [takeOut(broker, { timeLimit: 1800 })]),
    ...(isProxy
      ? [takeOut(keepalived), bookkeeping(takeOut(haproxy, { title: 'record that HAProxy runs' }))]
      : []),
    task,
  ];
}

function wordFor({ always, tasks }: Job, host: HostView): string {
  const job = JSON.stringify([always, tasks?.(host).map(({ title }) => title)]);
  return createHash('sha256').update(job).digest('hex').slice(0, 16);
}
