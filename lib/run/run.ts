import PQueue from 'p-queue';
import { makeAuthor } from '../host/lease/apply-record.ts';
import type { Vars } from '../inventory/inventory.ts';
import { noExtraVars, withExtraVars } from '../inventory/vars/extra-vars.ts';
import { withoutTemplates } from '../inventory/vars/templates.ts';
import type { ParametricPlaybook, Playbook } from '../model/play.ts';
import type { HostRecap, RunEvent, TaskRef } from '../model/results/events.ts';
import { EXIT, exitCodeOf } from '../model/results/exit-code.ts';
import { asPlayError, type PlayError } from '../util/errors.ts';
import { Mistakes } from '../util/mistakes.ts';
import { type Redactor, whileLearning } from '../util/secrets/redact.ts';
import { Secret } from '../util/secrets/secret.ts';
import { Turns } from './converge/turns.ts';
import { eventError, redacting } from './emit.ts';
import type { Connect, RunOptions } from './options.ts';
import { sudoPassword } from './prepare/become.ts';
import { checkInput } from './prepare/check-input.ts';
import { makePlaybook } from './prepare/make.ts';
import type { PlannedPlay } from './prepare/plan.ts';
import { Handoffs } from './prepare/steps/handoffs.ts';
import { findSecretFiles } from './prepare/steps/offline-layout.ts';
import { Omissions } from './prepare/steps/omissions.ts';
import { TagBook } from './prepare/steps/tag-book.ts';
import { loadUsedSecrets } from './prepare/vars/load-secrets.ts';
import { refuseUnknownExtraVars } from './prepare/vars/play-vars.ts';
import { Warnings } from './prepare/warnings.ts';
import { withLock } from './schedule/hosts/lock.ts';
import { Pool } from './schedule/hosts/pool.ts';
import { SecretFiles } from './schedule/hosts/secret-files.ts';
import { runPlays } from './schedule/run-plays.ts';
import { stopOf } from './stop.ts';
import { Tally } from './tally.ts';

/** The result of a run, with the same numbers that the command line prints. */
export interface RunResult {
  /**
   * The exit code of the command line: 0 ok, 1 no task has the requested tags, 2 hosts failed, 4 hosts unreachable, 130
   * interrupted. If the signal's reason is an error other than an interrupt, the exit code of that error.
   */
  readonly exitCode: number;
  readonly durationMs: number;
  readonly hosts: Readonly<Record<string, HostRecap>>;
  /** The results of all tasks on all hosts, in the order in which they ended. */
  readonly tasks: readonly Extract<RunEvent, { type: 'task' }>[];
  /**
   * The tasks that were being applied when the run was interrupted or the connection was lost. It is unknown whether their
   * changes were made, completely or in part.
   */
  readonly interrupted: readonly TaskRef[];
}

/**
 * Runs a playbook on the hosts of an inventory.
 * @throws PlayError `input` for mistakes that are found before any host is contacted; later errors are in the result and in
 * the events
 */
export function run(requested: Playbook | ParametricPlaybook, givenOptions: RunOptions): Promise<RunResult> {
  const options = givenOptions.drift ? { ...givenOptions, check: true } : givenOptions;
  return whileLearning((redactor) => runHiding(redactor, requested, options));
}

/** @param redactor knows all secrets that were revealed since the run began */
async function runHiding(
  redactor: Redactor,
  requested: Playbook | ParametricPlaybook,
  givenOptions: RunOptions,
): Promise<RunResult> {
  const started = performance.now();
  const { playbook, options: given } = await makePlaybook(requested, givenOptions);
  const extra = given.extraVars ?? noExtraVars;
  const mistakes = new Mistakes();
  mistakes.attempt(() => refuseUnknownExtraVars(requested, playbook, given.inventory, extra));
  const stopping = new AbortController();
  const signal = AbortSignal.any([stopping.signal, ...(given.signal ? [given.signal] : [])]);
  const options = { ...given, signal, inventory: withExtraVars(given.inventory, extra.vars) };
  const warnings = new Warnings();
  await loadUsedSecrets(playbook, options.inventory, options);
  const { plays, locked, connections, contacted } = await checkInput(playbook, options, mistakes, warnings);
  const lock = playbook.lock && { name: playbook.lock.name, hosts: locked };
  const { ask } = options;
  if (ask && !options.connect)
    await Promise.all([...contacted].map((host) => connections.route(host).unlock?.(ask)));

  const tags = new TagBook(options);
  const omissions = new Omissions(options);
  const tally = new Tally();
  const tasks: Extract<RunEvent, { type: 'task' }>[] = [];
  const emit = redacting((event) => {
    tally.listen(event);
    if (event.type === 'task') tasks.push(event);
    options.onEvent?.(event);
  }, redactor);
  const connect: Connect = options.connect ?? (async (host, signal) => connections.route(host).open(signal));
  for (const secret of secretsOf(plays)) redactor.add(secret);
  if (options.password) redactor.add(options.password);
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
  if (options.syntaxCheck) return { exitCode: EXIT.ok, durationMs: 0, hosts: {}, tasks, interrupted: [] };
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
  return { ...result, tasks, interrupted };
}

function secretsOf(plays: readonly PlannedPlay[]): readonly Secret[] {
  const within = (value: unknown): readonly Secret[] => {
    if (value instanceof Secret) return [value];
    return typeof value === 'object' && value !== null ? Object.values(value).flatMap(within) : [];
  };
  return plays.flatMap(({ roles }) =>
    roles.flatMap(({ vars, usesFacts }) =>
      [...vars.values()].flatMap((own) => within(usesFacts ? withoutTemplates(own as Vars) : own)),
    ),
  );
}
