import { isSharedOnce } from '../../model/flow/with-result.ts';
import type { ScriptResult, Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';

/** A copy of the result that adds the name of each property that is read to `reads`. */
export function watchedResult(result: ScriptResult, reads: Set<string>): ScriptResult {
  const values: Record<string, unknown> = { ...result };
  const copy = { ...result };
  for (const name of Object.keys(values))
    Object.defineProperty(copy, name, {
      get() {
        reads.add(name);
        return values[name];
      },
      set: (value: unknown) => Reflect.set(values, name, value),
    });
  return copy;
}

/** Whether the guard of a command has skipped its script, so that there is no output. */
export function isWithoutOutput(task: Task, { changed, failed, stdout }: ScriptResult): boolean {
  return hasTrait(task, 'hasGuard') && !task.always && !changed && !failed && stdout === '';
}

/** The warnings about the tasks that a `withResult` function has returned. @param reads see {@link watchedResult} */
export function resultWarnings(
  source: Task,
  reads: ReadonlySet<string>,
  tasks: readonly Task[],
): readonly string[] {
  const changing = tasks.filter(isChanging);
  const { as, on } = source.options;
  const otherUser = changing.find(({ options }) => options.as === undefined && options.on === on);
  const otherHost = changing.find(({ options }) => options.on === undefined);
  const warnings: string[] = [];
  if (otherUser && as !== undefined && as !== 'root')
    warnings.push(
      `"${otherUser.title}" does not inherit as: '${as}' from "${source.title}", and runs as the play's user: set its as option`,
    );
  // Passing the output from one host to another is the usual purpose of a delegated result.
  if (otherHost && on !== undefined && !usesOutput(reads))
    warnings.push(
      `"${otherHost.title}" does not inherit on: '${on}' from "${source.title}", and runs on the play's host: set its on option`,
    );
  return warnings;
}

const usesOutput = (reads: ReadonlySet<string>) =>
  ['stdout', 'stderr', 'data'].some((name) => reads.has(name));

/** The warning about a follow-up task of a command that has not run. */
export function emptyResult(
  source: Task,
  reads: ReadonlySet<string>,
  tasks: readonly Task[],
): string | undefined {
  const first = usesOutput(reads) && !reads.has('changed') ? tasks.find(isChanging) : undefined;
  return (
    first &&
    `"${source.title}" had nothing to do, so withResult built "${first.title}" from an empty stdout: write ({ changed, stdout }) => [changed && …]`
  );
}

/** The warning about a follow-up task that the other hosts do not get. */
export function unsharedResult(source: Task, tasks: readonly Task[]): string | undefined {
  if (!source.options.once || isSharedOnce(source)) return undefined;
  const skipped = tasks.find((task) => isChanging(task) && !task.options.once);
  return (
    skipped &&
    `"${skipped.title}" runs only for the first host, because it follows "${source.title}", which has once`
  );
}

function isChanging(task: Task): boolean {
  if (task.say || task.wait) return false;
  return !hasTrait(task, 'isCheck') && !hasTrait(task, 'isFlush') && !hasTrait(task, 'isHandler');
}
