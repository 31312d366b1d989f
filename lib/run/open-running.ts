import PQueue from 'p-queue';
import { makeAuthor } from '../host/lease/apply-record.ts';
import type { Listener, RunEvent } from '../model/results/events.ts';
import { orAborted } from '../util/abort.ts';
import { orInterrupted } from '../util/interrupt.ts';
import { reportLateWarnings } from '../util/late-warnings.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { runRedactor } from '../util/secrets/redact.ts';
import { SharedSteps } from './converge/shared-steps.ts';
import { redacting } from './emit.ts';
import type { Features } from './feature.ts';
import type { Connect, Proposal } from './options.ts';
import { PendingChanges } from './predict/pending-changes.ts';
import { sudoPassword } from './prepare/become.ts';
import type { PreparedRun } from './prepare/check-input.ts';
import { Handoffs } from './prepare/steps/handoffs.ts';
import { Omissions } from './prepare/steps/omissions.ts';
import { runTags } from './prepare/steps/unknown-tags.ts';
import { markingPlaybook } from './schedule/hosts/orphaned-handlers.ts';
import { Pool } from './schedule/hosts/pool.ts';
import { onceRecords } from './schedule/once-records.ts';
import { FORKS } from './schedule/play-hosts.ts';
import type { Running } from './schedule/running.ts';

/** For a run that continues an earlier start, or whose other parts run in other processes. */
export interface RunSetup extends Partial<Pick<Running, 'author' | 'forks' | 'ids' | 'once' | 'isPart'>> {
  /** False for a host whose first login must not be retried. */
  readonly mayWaitFor?: (host: string) => boolean;
}

/** The name of a run in its output and on its hosts. */
export function runName({ options, playbook }: PreparedRun): string {
  return options.playbookName ?? playbook.name ?? 'playbook';
}

/** The first event of a run. */
export function runEvent(prepared: PreparedRun): RunEvent {
  return {
    type: 'run',
    playbook: runName(prepared),
    check: prepared.options.check ?? false,
    plays: prepared.plays.map(({ name, hosts }) => ({ play: name, hosts: hosts.map((host) => host.name) })),
  };
}

/**
 * Ends the connections of a run. Before that, it reports orphaned handlers and blocks, and warns if the run has locked the user out.
 * @param isComplete whether all steps have succeeded; `part` if other processes run some of them, and judge the leftovers
 */
export async function closeRunning(
  running: Running,
  features: Features,
  isComplete: boolean | 'part' = false,
): Promise<void> {
  const { drift, limit, roles = [], tags = [], skipTags = [] } = running.options;
  const { orphans } = running.pool;
  try {
    if (isComplete !== 'part')
      orphans.report(running.emit, {
        playbook: markingPlaybook(runName(running), running),
        hasSeenAll: isComplete && roles.length + tags.length + skipTags.length === 0,
        isLimited: limit !== undefined,
        isDrift: drift === true,
      });
    reportLateWarnings((text, code) => running.emit({ type: 'warning', code, text }));
    await features.close(running, isComplete);
  } finally {
    await running.pool.close();
  }
}

/** The state of a run that has not contacted a host yet. The caller closes it. */
export function openRunning(
  prepared: PreparedRun,
  features: Features,
  listener: Listener,
  signal: AbortSignal,
  { mayWaitFor, ...setup }: RunSetup = {},
): Running {
  const { playbook, connections } = prepared;
  const redactor = runRedactor();
  const stopping = new AbortController();
  const options = { ...prepared.options, signal: AbortSignal.any([stopping.signal, signal]) };
  const { confirm } = options;
  if (confirm)
    options.confirm = Object.assign(
      (asked: Proposal) => orInterrupted(Promise.resolve(confirm(asked))),
      confirm,
    );
  const emit = redacting((event) => {
    if (event.type === 'task' && event.status === 'changed' && !event.auxiliary)
      pool.admission.holdings.noteChange(event.host, event.task);
    listener(event);
  }, redactor);
  const stop: Running['stop'] = (error) => stopping.abort(error);
  const open: Connect = options.connect ?? (async (host, signal) => connections.route(host).open(signal));
  // Our own connections end at once, and must be left the time to clean up.
  const connect = (options.connect ?? options.connections ?? playbook.connections) ? abandonable(open) : open;
  const { author = makeAuthor(runName(prepared), playbook.lock?.name), isPart } = setup;
  const pool: Pool = new Pool({
    connect,
    loginWait: async (host) => {
      if (mayWaitFor?.(host.name) === false) return undefined;
      if (options.waitForLogin !== undefined) return { seconds: options.waitForLogin, attempts: 1 };
      // With the option `connect`, the host may have no valid route.
      return orUndefined(() => connections.route(host))?.loginWait?.();
    },
    emit,
    redactor,
    author,
    forks: options.forks ?? FORKS,
    playbookFolder: options.inventory.playbookFolder,
    sudoPassword: (host) => sudoPassword(host, prepared),
    run: options,
    sessionHooks: (host) => features.session(host, running),
    isPart,
    stop,
  });
  const pending = new Map<string, PendingChanges>();
  const running: Running = {
    ...prepared,
    hooks: features,
    options,
    emit,
    pool,
    redactor,
    tags: runTags(playbook, options, prepared.stepTags),
    omissions: new Omissions(options),
    author,
    stop,
    pendingChanges: (host) => pending.getOrInsertComputed(host, () => new PendingChanges()),
    shownWarnings: new Set(prepared.warnings.events.map(({ text }) => text)),
    once: onceRecords(),
    branch: '',
    lookedAhead: new Map(),
    handoffs: new Handoffs(),
    ids: { last: 0 },
    shared: new SharedSteps(),
    controllerWrites: [],
    forks: new PQueue({ concurrency: options.forks ?? Number.POSITIVE_INFINITY }),
    ...setup,
  };
  return running;
}

/** A connection of the user's own may ignore the signal. If it opens too late, it is closed. */
function abandonable(connect: Connect): Connect {
  return (host, signal) => {
    const opening = connect(host, signal);
    return orAborted(opening, signal).catch((thrown: unknown) => {
      opening.then((late) => late.close()).catch(() => {});
      throw thrown;
    });
  };
}
