import { AssertionError } from 'node:assert';
import {
  formatError,
  type ParametricPlaybook,
  type Place,
  type Playbook,
  PlayError,
  type RunOptions,
  type RunResult,
  run,
} from '../index.ts';
import type { Offered } from '../run/options.ts';
import type { WithUndefined } from '../util/with-undefined.ts';

type Ran = RunResult['tasks'][number];

/** The two runs of {@link convergeTwice}. */
export interface ConvergedTwice {
  readonly first: RunResult;
  readonly second: RunResult;
}

/**
 * Runs a playbook twice to test that it is idempotent. Both runs must succeed, and the second one must not change
 * anything.
 * @throws AssertionError that names each task that failed or changed again
 */
export async function convergeTwice(
  playbook: WithUndefined<Playbook | ParametricPlaybook>,
  options: Offered<RunOptions>,
): Promise<ConvergedTwice> {
  const first = await run(playbook, options);
  assertEndsWell(first, 'the first run');
  const second = await run(playbook, options);
  assertEndsWell(second, 'the second run');
  assertNoChanges(second, 'the second run');
  return { first, second };
}

/**
 * Lists the changes that a run made or predicted. Each task has one line, `HOST TASK: WHAT, WHAT`, in the order of the
 * run.
 */
export function changesIn({ tasks }: RunResult): readonly string[] {
  return tasks.filter(hasChanged).map(({ host, task, changes }) => {
    const what = changes.map((change) => change.what).join(', ');
    return what === '' ? `${host} ${task}` : `${host} ${task}: ${what}`;
  });
}

/**
 * Checks that exactly the expected tasks reported a change. List them as `HOST TASK`, in any order. It also works in
 * check mode.
 * @throws AssertionError
 */
export function assertChanges(result: RunResult, expected: readonly string[]): void {
  const actual = result.tasks
    .filter(hasChanged)
    .map(({ host, task }) => `${host} ${task}`)
    .toSorted();
  const wanted = expected.toSorted();
  if (actual.length === wanted.length && actual.every((line, index) => line === wanted[index])) return;
  throw new AssertionError({
    message: `the run changed\n${listed(actual)}\ninstead of\n${listed(wanted)}`,
    actual,
    expected: wanted,
  });
}

/** Checks that a run changed nothing, or would change nothing in check mode. @throws AssertionError */
export function assertNoChanges(result: RunResult, name = 'the run'): void {
  const actual = changesIn(result);
  if (actual.length === 0) return;
  throw new AssertionError({
    message: `${name} changed\n${listed(actual)}`,
    actual,
    expected: [],
  });
}

/** The expected properties of an error; omitted ones are not checked. */
export interface Refusal {
  readonly kind?: PlayError['kind'];
  /** A part of the message, or a pattern. */
  readonly what?: string | RegExp;
  readonly next?: string | RegExp;
  readonly where?: Place;
}

/**
 * Checks that a run, or another function, fails with a {@link PlayError}. By default, the error must have the kind
 * `input` and occur before any host is contacted.
 * @returns the error
 * @throws AssertionError
 */
export async function assertRefused(
  attempt: () => unknown,
  { kind = 'input', what, next, where = {} }: WithUndefined<Refusal> = {},
): Promise<PlayError> {
  const error = await thrownBy(attempt);
  if (!(error instanceof PlayError)) throw different('a PlayError', error);
  const shown = formatError(error);
  if (error.kind !== kind) throw different(`an error of kind ${kind}`, `${error.kind}: ${shown}`);
  if (!fits(error.what, what)) throw different(`an error like ${what}`, shown);
  if (!fits(error.next ?? '', next)) throw different(`an error with the next step ${next}`, shown);
  for (const [part, value] of Object.entries(where)) {
    if (Object.entries(error.where).some(([name, actual]) => name === part && actual === value)) continue;
    throw different(`an error with the ${part} ${value}`, shown);
  }
  return error;
}

async function thrownBy(attempt: () => unknown): Promise<unknown> {
  try {
    await attempt();
  } catch (thrown) {
    return thrown;
  }
  throw new AssertionError({ message: 'it was not rejected' });
}

function fits(text: string, wanted: string | RegExp | undefined): boolean {
  if (wanted === undefined) return true;
  return typeof wanted === 'string' ? text.includes(wanted) : wanted.test(text);
}

function different(expected: string, actual: unknown): AssertionError {
  return new AssertionError({ message: `expected ${expected}, but got: ${actual}`, actual, expected });
}

function assertEndsWell(result: RunResult, name: string): void {
  if (result.exitCode === 0) return;
  const failures = result.tasks.flatMap(({ host, task, error }) =>
    error === undefined ? [] : [`${host} ${task}: ${error.what}${error.why ? ` (${error.why})` : ''}`],
  );
  throw new AssertionError({
    message: `${name} ended with ${result.exitCode}\n${listed(failures)}`,
    actual: result.exitCode,
    expected: 0,
  });
}

function hasChanged({ status }: Ran): boolean {
  return status === 'changed' || status === 'would change';
}

function listed(lines: readonly string[]): string {
  return lines.length === 0 ? '  nothing' : lines.map((line) => `  ${line}`).join('\n');
}
