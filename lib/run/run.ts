import PQueue from 'p-queue';
import { makeAuthor } from '../host/lease/apply-record.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { Listener } from '../model/results/events.ts';
import { EXIT, exitCodeOf } from '../model/results/exit-code.ts';
import { asPlayError, type PlayError } from '../util/errors.ts';
import { runRedactor } from '../util/secrets/redact.ts';
import { asRun } from './as-run.ts';
import { Turns } from './converge/turns.ts';
import { eventError, redacting } from './emit.ts';
import type { Connect, RunOptions } from './options.ts';
import { sudoPassword } from './prepare/become.ts';
import { type PreparedRun, prepareRun } from './prepare/prepare.ts';
import { Handoffs } from './prepare/steps/handoffs.ts';
import { findSecretFiles } from './prepare/steps/offline-layout.ts';
import { Omissions } from './prepare/steps/omissions.ts';
import { TagBook } from './prepare/steps/tag-book.ts';
import { type RunResult, resultOf } from './result.ts';
import { withLock } from './schedule/hosts/lock.ts';
import { Pool } from './schedule/hosts/pool.ts';
import { SecretFiles } from './schedule/hosts/secret-files.ts';
import { runPlays } from './schedule/run-plays.ts';
import { stopOf } from './stop.ts';
import { Tally } from './tally.ts';

export type { RunResult };

/**
 * Runs a playbook on the hosts of an inventory. Both can be used again, also by runs at the same time.
 * @throws PlayError `input` for mistakes that are found before any host is contacted; later errors are in the result and in
 * the events
 */
export function run(requested: Playbook | ParametricPlaybook, givenOptions: RunOptions): Promise<RunResult> {
  return asRun(() => execute(requested, givenOptions));
}

/** Like {@link run}, with the secrets and caches of the current run, which has loaded the playbook. */
export async function execute(
  requested: Playbook | ParametricPlaybook,
  given: RunOptions,
): Promise<RunResult> {
  const started = performance.now();
  const prepared = await prepareRun(requested, given);
  return resultOf([given.onEvent], given.signal, (listener, signal) =>
    runPrepared(prepared, listener, signal, started),
  );
}

async function runPrepared(
  prepared: PreparedRun,
  listener: Listener,
  signal: AbortSignal,
  started: number,
): Promise<void> {
  const { playbook, extra, warnings, plays, locked, connections, contacted } = prepared;
  const redactor = runRedactor();
  const stopping = new AbortController();
  const options = { ...prepared.options, signal: AbortSignal.any([stopping.signal, signal]) };
  const lock = playbook.lock && { name: playbook.lock.name, hosts: locked };
  const { ask } = options;
  if (ask && !options.connect)
    await Promise.all([...contacted].map((host) => connections.route(host).unlock?.(ask)));

  const tags = new TagBook(options);
  const omissions = new Omissions(options);
  const tally = new Tally();
  const emit = redacting((event) => {
    tally.listen(event);
    listener(event);
  }, redactor);
  const connect: Connect = options.connect ?? (async (host, signal) => connections.route(host).open(signal));
  const name = options.playbookName ?? playbook.name ?? 'playbook';
  const author = makeAuthor(name, playbook.lock?.name);
  const pool = new Pool({
    connect,
    emit,
    redactor,
    author,
    sudoPassword: (host) => sudoPassword(host, connections, options),
    run: options,
  });

  emit({
    type: 'run',
    playbook: name,
    check: options.check ?? false,
    plays: plays.map(({ name, hosts }) => ({ play: name, hosts: hosts.map((host) => host.name) })),
  });
  for (const warning of warnings.events) emit(warning);
  if (options.syntaxCheck) return emit({ type: 'recap', exitCode: EXIT.ok, durationMs: 0, hosts: {} });
  let aborted = false;
  try {
    const running = {
      options,
      extra,
      emit,
      connections,
      pool,
      redactor,
      tags,
      omissions,
      author,
      stop: (error: PlayError) => stopping.abort(error),
      pendingChanges: new Map(),
      branch: '',
      lookedAhead: new Map(),
      handoffs: new Handoffs(),
      ids: { last: 0 },
      turns: new Turns(),
      secretFiles: options.diff ? new SecretFiles() : undefined,
      forks: new PQueue({ concurrency: options.forks ?? Number.POSITIVE_INFINITY }),
    };
    if (options.diff) await findSecretFiles(plays.slice(1), running);
    await withLock(lock, plays, running, () => runPlays(plays, running));
  } catch (thrown) {
    if (!options.signal?.aborted && asPlayError(thrown, 'failed').kind !== 'aborted') throw thrown;
    aborted = true;
  } finally {
    await pool.close();
  }
  const stop = stopOf(options.signal);
  if (stop) emit({ type: 'error', error: eventError(stop) });
  if (!aborted && tags.hasSeenTasks) {
    for (const { option, what, next } of tags.unknownTags)
      emit({ type: 'warning', text: `${option}: ${what}; ${next}` });
  }
  const { mistake } = omissions;
  if (!aborted && mistake !== undefined) emit({ type: 'warning', text: mistake });
  const result = {
    exitCode: stop
      ? exitCodeOf(stop)
      : aborted
        ? EXIT.aborted
        : tally.exitCode ||
          (tags.isWithoutMatch || mistake !== undefined
            ? EXIT.input
            : options.drift && tally.hasDrift
              ? EXIT.failed
              : EXIT.ok),
    durationMs: Math.round(performance.now() - started),
    hosts: tally.recap((host) => pool.roundTrips(host)),
  };
  const interrupted = tally.inProgress;
  emit({ type: 'recap', ...result, ...(aborted || interrupted.length > 0 ? { interrupted } : {}) });
}
