// Turns the results of a Mocha run into a row of the support matrix.
import { spawnSync } from 'node:child_process';
import Mocha from 'mocha';
import { packageRoot, version } from '../../lib/util/package.ts';

/** What a skipped test, or all tests of a suite, would need. */
const missing = new Map<Mocha.Runnable | Mocha.Suite | undefined, string>();
const notes = new Map<Mocha.Suite | undefined, readonly string[]>();

/** Declares that a test does not apply. In a `before` hook, this holds for its whole suite. */
export function skipWithout(context: Mocha.Context, need: string): never {
  const runnable = context.runnable();
  missing.set(runnable instanceof Mocha.Hook ? runnable.parent : runnable, need);
  return context.skip();
}

/** Adds a phrase to the result of the current part, which must have no nested suites. */
export function addNote(context: Mocha.Context, note: string): void {
  const part = context.runnable().parent;
  notes.set(part, [...(notes.get(part) ?? []), note]);
}

/** Runs the tests. Each outermost suite is a part with its own sentence. */
export async function runForRow(
  mocha: Mocha,
  platform: string,
): Promise<{ row: string; hasPassed: boolean }> {
  const failed: Mocha.Runnable[] = [];
  await new Promise((resolve) => mocha.run(resolve).on('fail', (runnable) => failed.push(runnable)));
  const tests = testsOf(mocha.suite);
  const hasPassed = failed.length === 0 && tests.some((test) => test.isPassed());
  const isComplete = tests.every((test) => test.isPassed() || needOf(test));
  const verdict = hasPassed
    ? isComplete
      ? 'passed'
      : 'passed in part'
    : failed.length > 0
      ? 'failed'
      : 'not tested';
  const date = new Date().toISOString().slice(0, 10);
  const titles = failed.map((each) =>
    each
      .fullTitle()
      .replaceAll(/ @ci\b/g, '')
      .replaceAll(/\s+/g, ' ')
      .trim(),
  );
  const scope = [
    ...mocha.suite.suites.map(summaryOf),
    ...(failed.length > 0 ? [`Failed: ${titles.join('; ')}.`] : []),
  ];
  const cells = [platform, `${verdict} with ts-play ${version()} (${commit()}) on ${date}`, scope.join(' ')];
  return { row: `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`, hasPassed };
}

function summaryOf(part: Mocha.Suite): string {
  const counts = new Map<string, number>();
  for (const outcome of testsOf(part).map(outcomeOf)) counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  const outcomes = [...counts].map(([outcome, count]) => `${count} ${outcome}`);
  const title = [part.title.replace(/^./, (letter) => letter.toUpperCase()), ...(notes.get(part) ?? [])];
  return `${title.join(', ')}: ${outcomes.join(', ')}.`;
}

function outcomeOf(test: Mocha.Test): string {
  const need = needOf(test);
  if (need) return `not applicable without ${need}`;
  return test.isPassed() ? 'passed' : test.isFailed() ? 'failed' : 'not run';
}

const needOf = (test: Mocha.Test) => missing.get(test) ?? missing.get(test.parent);

const testsOf = (suite: Mocha.Suite): Mocha.Test[] => [...suite.tests, ...suite.suites.flatMap(testsOf)];

function commit(): string {
  const { stdout } = spawnSync('git', ['describe', '--always', '--dirty'], {
    cwd: packageRoot,
    encoding: 'utf8',
  });
  return stdout?.trim() || 'an unknown commit';
}
