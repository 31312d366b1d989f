import { wholeRunOf } from '../model/external.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { Listener } from '../model/results/events.ts';
import { EXIT, exitCodeOf } from '../model/results/exit-code.ts';
import { asPlayError, PlayError } from '../util/errors.ts';
import { unlessAborted } from '../util/interrupt.ts';
import { repeatLateWarnings } from '../util/late-warnings.ts';
import { runRedactor } from '../util/secrets/redact.ts';
import { checkOptions } from '../util/shapes/check-options.ts';
import { OPTION_SHAPES } from '../util/shapes/option-shapes.ts';
import { conclude } from './conclude.ts';
import { temporaryStates } from './converge/temporary-states.ts';
import { eventError, redacting } from './emit.ts';
import type { Features } from './feature.ts';
import { closeRunning, openRunning, runEvent } from './open-running.ts';
import type { RunOptions } from './options.ts';
import type { PreparedRun } from './prepare/check-input.ts';
import { prepareWith } from './prepare/prepare.ts';
import { hasSideEffects } from './prepare/steps/planned-step.ts';
import { taskCache } from './prepare/steps/task-cache.ts';
import { type RunResult, resultOf } from './result.ts';
import { runPlays } from './schedule/run-plays.ts';
import type { Running } from './schedule/running.ts';
import { stopOf, unbegunEvents } from './stop.ts';
import { Tally } from './tally.ts';

export type { RunResult };

/** Prepares and runs a playbook. @throws PlayError `input` */
export async function executeWith(
  features: Features,
  requested: Playbook | ParametricPlaybook,
  given: RunOptions,
): Promise<RunResult> {
  const started = performance.now();
  checkOptions(given, 'a run', OPTION_SHAPES.RunOptions);
  taskCache().enable();
  repeatLateWarnings();
  return resultOf([given.onEvent], given.signal, async (listener, signal) => {
    await using cleanup = new AsyncDisposableStack();
    const prepared = await unlessAborted(signal, async () =>
      unlocked(await prepareWith(features, requested, given, { cleanup })),
    );
    if (prepared) return await runPrepared(prepared, features, listener, signal, started);
    const name = given.playbookName ?? requested.name ?? 'playbook';
    const emit = redacting(listener, runRedactor());
    for (const event of unbegunEvents(name, Boolean(given.check || given.drift), signal)) emit(event);
  });
}

/** Asks for the passphrases of keys. */
async function unlocked(prepared: PreparedRun): Promise<PreparedRun> {
  const { ask, connect } = prepared.options;
  if (ask && !connect)
    await Promise.all([...prepared.contacted].map((host) => prepared.connections.route(host).unlock?.(ask)));
  return prepared;
}

async function runPrepared(
  prepared: PreparedRun,
  features: Features,
  listener: Listener,
  signal: AbortSignal,
  started: number,
): Promise<void> {
  let tally = new Tally();
  const counted: Listener = (event) => {
    tally.listen(event);
    taskCache().listen(event);
    listener(event);
  };
  let running = openRunning(prepared, features, counted, signal);
  const { warnings, emit } = running;

  emit(runEvent(prepared));
  for (const warning of warnings.events) emit(warning);
  if (prepared.options.syntaxCheck)
    return emit({ type: 'recap', exitCode: EXIT.ok, durationMs: 0, hosts: {} });
  let changedHost: string | undefined;
  const restart = (host: string) => {
    if (!canRestart(running, tally)) return;
    changedHost = host;
    running.stop(new PlayError({ kind: 'aborted', what: 'the run starts again' }));
  };
  let aborted = await runAndClose(running, features, tally, { restart });
  if (changedHost !== undefined && !signal.aborted) {
    for (const ref of tally.inProgress) emit({ type: 'applied', ...ref });
    const text = 'another run has changed this host since this run began to read it; starting again';
    emit({ type: 'warning', code: 'host-changed', host: changedHost, text });
    tally = new Tally();
    tally.listen(runEvent(prepared));
    temporaryStates().clear();
    running = openRunning(prepared, features, counted, signal, { author: running.author, ids: running.ids });
    aborted = await runAndClose(running, features, tally, { isRestarted: true });
  }
  const { options, pool, tags, omissions } = running;
  for (const text of temporaryStates().values()) emit({ type: 'warning', code: 'temporary-state', text });
  const stop = stopOf(options.signal);
  if (stop) emit({ type: 'error', error: eventError(stop) });
  const external = wholeRunOf(prepared.playbook)?.result;
  const hasDrift = options.drift === true && tally.drifted.length > 0;
  const found = { foreign: external, exitCode: tally.exitCode, hasDrift, tags, mistake: omissions.mistake };
  const exitCode = aborted ? EXIT.aborted : conclude(found, emit);
  const result = {
    exitCode: stop ? exitCodeOf(stop) : exitCode,
    durationMs: Math.round(performance.now() - started),
    hosts: tally.recap((host) => pool.roundTrips(host), external?.hosts),
  };
  const interrupted = tally.inProgress;
  emit({ type: 'recap', ...result, ...(aborted || interrupted.length > 0 ? { interrupted } : {}) });
}

/** @returns whether the run was aborted */
async function runAndClose(
  running: Running,
  features: Features,
  tally: Tally,
  how: Parameters<typeof runPlays>[3],
): Promise<boolean> {
  let aborted = false;
  try {
    await features.run(running, async () => void (await runPlays(running.plays, running, features, how)));
  } catch (thrown) {
    if (!running.options.signal?.aborted && asPlayError(thrown, 'failed').kind !== 'aborted') throw thrown;
    aborted = true;
  } finally {
    await closeRunning(running, features, !aborted && tally.exitCode === EXIT.ok);
  }
  return aborted;
}

/** Whether the run has done nothing so far, on the controller either, that it must not repeat. */
function canRestart({ controllerWrites, steps }: Running, tally: Tally): boolean {
  const hasChanged = Object.values(tally.recap(() => 0)).some(({ changed }) => changed > 0);
  return (
    !hasChanged &&
    controllerWrites.length === 0 &&
    !steps.some(({ plannedStep }) => hasSideEffects(plannedStep))
  );
}
