import assert from 'node:assert/strict';
import {
  type Connection,
  definePlaybook,
  parseInventory,
  type RunResult,
  run,
  type Script,
  type Task,
} from '../index.ts';
import { globRegex } from '../util/text/glob.ts';
import type { WithUndefined } from '../util/with-undefined.ts';
import { type ContractCase, capture, type OpenConnection } from './contract.ts';
import { differences, type Snapshot, snapshotOf } from './host-snapshot.ts';
import { assertNoChanges } from './matchers.ts';
import { unnamedLosses, unnamedRights } from './unnamed.ts';

/** A starting state of a host, tasks, and what they must make of it. */
export interface TaskCase {
  /** What the tasks do, in the present tense. */
  readonly title: string;
  /** Makes the starting state. Runs with `set -e`. */
  readonly given?: Script;
  /** Usually one task. */
  readonly tasks: Task | readonly Task[];
  /** A script that asks the system's own tools after the run, and its output without the final newline. */
  readonly shows?: readonly [Script, string];
  /**
   * All that may differ after the run: `content PATH` (also for a new or removed path), `owner PATH`, `mode PATH`, `xattrs PATH`
   * (with ACLs), `user NAME`, `group NAME`, `package NAME`, and `set-id PATH` for a bit that no `mode` gives. `*` stands for any text. Default: nothing.
   */
  readonly changes?: readonly string[];
  /** Must match the changes that the run reports, which are lines of the form `WHAT: FROM → TO`. */
  readonly reports?: RegExp;
  /** Check mode and the run must fail with this error. */
  readonly refused?: RegExp;
  /** The run must fail with this error, which check mode can't foresee. */
  readonly fails?: RegExp;
}

/** Where the cases of {@link taskContract} run. They change the host, so use a lab or a temporary directory. */
export interface TaskContractOptions {
  /** Tasks run as the user of this connection. The host needs GNU tar. */
  readonly open: OpenConnection;
  /** Absolute paths below which every difference counts. Users, groups and packages always count. */
  readonly watch: readonly string[];
  /** Runs before each case, and removes what others left. */
  readonly reset?: Script;
}

/**
 * Returns the tests that every task type must pass. For each starting state, check mode changes nothing and predicts
 * the run, the run reaches the state and changes nothing else, names what it removes or overwrites, and a second run
 * changes nothing.
 * @example for (const { title, check } of taskContract(cases, { open, watch: ['/etc'] })) it(title, check);
 */
export function taskContract(
  cases: WithUndefined<readonly TaskCase[]>,
  options: WithUndefined<TaskContractOptions>,
): readonly ContractCase[] {
  return cases.map((each) => ({
    title: each.title,
    async check() {
      const connection = await options.open();
      try {
        for (const script of [options.reset, each.given]) if (script) await output(connection, script);
        await verify(each as TaskCase, connection, () => snapshotOf(connection, options.watch));
      } finally {
        await connection.close();
      }
    },
  }));
}

async function verify(
  wanted: TaskCase,
  connection: Connection,
  snapshot: () => Promise<Snapshot>,
): Promise<void> {
  const { shows, changes = [], reports, refused, fails } = wanted;
  const tasks = [wanted.tasks].flat();
  const before = await snapshot();
  const predicted = await play(tasks, connection, true);
  assertOnly([], before, await snapshot(), 'check mode');
  assertEnd(predicted, refused, 'check mode');

  const made = await play(tasks, connection, false);
  assertEnd(made, refused ?? fails, 'the run');
  const after = await snapshot();
  assertOnly(changes, before, after, 'the run');
  if (shows) assert.equal(await output(connection, shows[0]), shows[1]);
  if (refused ?? fails) return;
  const changed = made.tasks.filter(({ status }) => status === 'changed');
  const report = {
    tasks,
    titles: changed.map(({ task }) => task),
    changes: changed.flatMap((each) => each.changes),
  };
  const lost = unnamedLosses(before, after, report);
  assert.deepEqual(lost, [], `the run removed or overwrote without naming it: ${lost.join(', ')}`);
  const granted = except(changes, unnamedRights(before, after, tasks));
  assert.deepEqual(granted, [], `the run granted a permission that no task names: ${granted.join(', ')}`);
  assert.equal(
    told(made),
    told(predicted),
    `check mode predicted\n${told(predicted)}\nbut the run made\n${told(made)}`,
  );
  if (told(made) === '') assertOnly([], before, after, 'a run that reported no change');
  if (reports) assert.match(told(made), reports);
  if (tasks.some(({ always }) => always)) return;

  const again = await play(tasks, connection, false);
  assertEnd(again, undefined, 'the second run');
  assertNoChanges(again, 'the second run');
  assertOnly([], after, await snapshot(), 'the second run');
}

function play(tasks: readonly Task[], connection: Connection, check: boolean): Promise<RunResult> {
  return run(definePlaybook({ plays: [{ name: 'contract', hosts: 'all', tasks }] }), {
    inventory: parseInventory('all: {hosts: {host: {ansible_become: false}}}', 'hosts.yml'),
    check,
    connect: async () => ({
      run: (command, options) => connection.run(command, options),
      close: async () => {},
    }),
  });
}

async function output(connection: Connection, script: Script): Promise<string> {
  const { code, stdout, stderr } = await capture(connection, `set -e\n${script.reveal()}`);
  assert.equal(code, 0, `a script of the case ended with ${code}: ${stdout}${stderr}\n${script}`);
  return stdout.toString().replace(/\n$/, '');
}

function told({ tasks }: RunResult): string {
  return tasks
    .flatMap(({ changes }) => changes.map(({ what, from = '', to = '' }) => `${what}: ${from} → ${to}`))
    .join('\n');
}

function assertEnd({ exitCode, tasks }: RunResult, expected: RegExp | undefined, name: string): void {
  const errors = tasks
    .flatMap(({ error }) => (error ? [`${error.what}: ${error.why ?? ''}`] : []))
    .join('\n');
  if (expected) assert.match(errors, expected, `${name} did not fail with ${expected}\n${errors}`);
  else assert.equal(exitCode, 0, `${name} ended with ${exitCode}\n${errors}`);
}

function except(allowed: readonly string[], found: readonly string[]): readonly string[] {
  const patterns = allowed.map((each) => globRegex(each, 'star'));
  return found.filter((each) => !patterns.some((pattern) => pattern.test(each)));
}

function assertOnly(allowed: readonly string[], before: Snapshot, after: Snapshot, name: string): void {
  const others = except(allowed, differences(before, after));
  assert.deepEqual(others, [], `${name} changed ${others.join(', ')}`);
}
