// Tells what a rollback has restored and what remains, from the state of the host after it.
import { failedError, type PlayError } from '../../../util/errors.ts';
import { isApart } from './actions.ts';
import { isStamp } from './archive-times.ts';
import { failedCommands } from './commands.ts';
import type { Current } from './current.ts';
import { type Difference, differencesOf } from './differences.ts';
import { hasChanges, isRecord } from './history.ts';
import type { Plan } from './plan.ts';
import { handlersAfter, repeatsAfter } from './rules/consistent.ts';
import { pathsIn } from './rules/rule.ts';

/** The most remaining changes that an error lists. */
const MAX_LINES = 50;

const COMMAND_FAILED =
  'it failed after the rollback. If it reloads a service, fix the cause and repeat the undo; if it only tests the new state, no action is needed';

/** The result on one host: the `data` of the report `undo`. In check mode it is a prediction. */
export interface UndoResult {
  readonly host: string;
  /** The number of paths and values that this undo has restored. */
  readonly restored: number;
  /** The changes that undo covers but has not restored, each with its reason. */
  readonly remaining: readonly string[];
  /** The changes that undo does not cover, such as commands and packages. */
  readonly irreversible: readonly string[];
  /** The directories on the host with the files that were removed or overwritten. */
  readonly trash: readonly string[];
}

/** @param after the state after the rollback; without it, the result is predicted */
export function resultOf(host: string, plan: Plan, after?: Current): UndoResult {
  const { history, kept, buildOutput } = plan;
  const reasons = new Map([...kept].map(([{ name }, reason]) => [name, reason]));
  const isCounted = (each: Difference) => each.kind === 'value' || !isRecord(each);
  const differing = after ? differencesOf(history, after) : [...kept.keys()];
  const open = differing.filter(isCounted);
  const isOnlyStamps = open.every(isStamp);
  const left = new Set(open.filter((each) => isOnlyStamps || !isStamp(each)).map(({ name }) => name));
  const restored = plan.restored.filter((each) => isCounted(each) && !isStamp(each) && !left.has(each.name));
  const skipped = restored.flatMap((each) =>
    handlersAfter(each, history).filter(({ script }) => script === undefined),
  );
  const { pending = [], obsolete = [] } = after ? failedCommands(history, after) : {};
  const remaining = [
    ...[...reasons].flatMap(([name, reason]) => (left.has(name) ? `${name}: ${reason}` : [])),
    ...[...left].flatMap((name) =>
      reasons.has(name) || buildOutput.paths.has(name)
        ? []
        : `${name}: it still differs from its state before the run`,
    ),
    ...new Set(skipped.map(({ name }) => `"${name}": its script was not recorded, so run it yourself`)),
    ...pending.map(({ name }) => `"${name}": ${COMMAND_FAILED}`),
    ...history.unrecorded.map((task) => `${task}: its files have no record, so restore them yourself`),
    ...(history.isComplete
      ? []
      : ['further changes: their records were too large, or the disk was nearly full']),
  ];
  const irreversible = [
    ...new Set(
      history.entries.flatMap(({ about }) => about.lost).filter((text) => !history.unrecorded.includes(text)),
    ),
    ...buildOutput.descriptions,
    ...obsolete.map(({ name }) => `"${name}": it failed, and names a path that undo removed`),
    ...lostHardLinks(plan),
    ...pathsIn(restored).flatMap(({ path, lostGid }) =>
      lostGid ? `the group ${lostGid} of ${path} and its permissions: this user is not in that group` : [],
    ),
  ];
  return { host, restored: restored.length, remaining, irreversible, trash: [] };
}

function lostHardLinks({ restored }: Plan): readonly string[] {
  const byInode = Map.groupBy(pathsIn(restored).filter(isApart), ({ original }) => original?.inode ?? '');
  return [...byInode.values()]
    .flatMap((names) => names.filter(({ original }) => names.length < (original?.links ?? 1)))
    .map(({ path }) => `all hard links of ${path}: it is restored as a separate file`);
}

export function sumOf(results: readonly UndoResult[]): Omit<UndoResult, 'host'> {
  return {
    restored: results.reduce((sum, { restored }) => sum + restored, 0),
    remaining: results.flatMap(({ remaining }) => remaining),
    irreversible: results.flatMap(({ irreversible }) => irreversible),
    trash: results.flatMap(({ trash }) => trash),
  };
}

/** `3 restored, 1 remaining, 2 not covered by undo`. @param hasFailed whether more may remain than the results show */
export function describeResults(results: readonly UndoResult[], check: boolean, hasFailed = false): string {
  const { restored, remaining, irreversible } = sumOf(results);
  return [
    `${restored} ${check ? 'to restore' : 'restored'}`,
    ...(hasFailed && remaining.length === 0 ? [] : [`${remaining.length} remaining`]),
    ...(irreversible.length > 0 ? [`${irreversible.length} not covered by undo`] : []),
  ].join(', ');
}

/** Why the host has failed; undefined if its rollback is complete. @param plans one for each user */
export function failureOf({ remaining }: UndoResult, plans: readonly Plan[]): PlayError | undefined {
  const more = remaining.length - MAX_LINES;
  if (remaining.length > 0)
    return failedError(
      `undo could not roll back ${remaining.length === 1 ? 'one change' : `${remaining.length} changes`}`,
      {
        why: [...remaining.slice(0, MAX_LINES), ...(more > 0 ? [`and ${more} more`] : [])].join('\n'),
        next: `compare by hand: any saved copies are in ${plans.map(({ history }) => `${history.store}/${history.id}`).join(' and ')}`,
      },
    );
  if (plans.some(({ history }) => hasChanges(history))) return undefined;
  const entries = plans.flatMap(({ history }) => history.entries);
  if (entries.every(({ about }) => about.lost.length + about.repeats.length === 0)) return undefined;
  return failedError('undo restored nothing: it covers none of the changes of this run', {
    next: 'reverse them with a playbook; for an earlier run, see ts-play runs, then type ts-play undo RUN',
  });
}

// Each user has separate records, so a plan repeats only the restarts that follow its own user's changes.

/**
 * The restart tasks that were not repeated after the files of another user were restored, each with a reason.
 * @param plans the plans of one host, in the order in which they were applied
 */
export function missedRestarts(plans: readonly Plan[]): readonly string[] {
  const names = plans.flatMap(({ history, restored }, index) => {
    const repeated = new Set(restored.flatMap((each) => repeatsAfter(each, history)).map(({ name }) => name));
    const isMissed = (name: string) =>
      hasRestoredFiles(plans.slice(index + 1)) ||
      (!repeated.has(name) && hasRestoredFiles(plans.slice(0, index)));
    return history.entries
      .flatMap(({ about }) => about.repeats)
      .flatMap(({ name, isCommand, script = '' }) =>
        (!isCommand || /restart|reload|kill/.test(script)) && isMissed(name) ? name : [],
      );
  });
  return [...new Set(names)].map(
    (name) => `"${name}": the service may use restored files of another user, so run it yourself`,
  );
}

function hasRestoredFiles(plans: readonly Plan[]): boolean {
  return plans.some(({ restored }) => pathsIn(restored).length > 0);
}
