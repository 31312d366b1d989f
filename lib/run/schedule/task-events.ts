import type { TaskRef } from '../../model/results/events.ts';
import type { Task } from '../../model/task.ts';
import { maskedDiff } from '../../util/secrets/masked-diff.ts';
import { transferBar } from '../../util/text/transfer-bar.ts';
import type { TaskOutcome } from '../converge/outcome.ts';
import type { Progress } from '../converge/progress.ts';
import { eventError } from '../emit.ts';
import { adviseBecome } from './hosts/permission.ts';
import type { Running } from './running.ts';

/**
 * Converts the progress of one host's tasks to events.
 * @param canBecome whether `-b` would let the tasks run as another user
 */
export function taskEvents(
  given: readonly Task[],
  of: Pick<TaskRef, 'play' | 'role' | 'step' | 'host'>,
  {
    emit,
    ids,
    redactor,
    secretFiles,
    options: { check = false },
  }: Pick<Running, 'redactor' | 'secretFiles' | 'emit' | 'ids' | 'options'>,
  canBecome: () => boolean,
): Progress {
  const tasks = [...given];
  const refOf = (task: Task): TaskRef => {
    ids.last += 1;
    return { id: `${of.play}/${ids.last}`, ...of, task: shownTitle(task) };
  };
  const refs = tasks.map(refOf);
  const finished = new Set<TaskRef>();
  const at = (index: number): TaskRef => {
    const [ref, task] = [refs[index], tasks[index]];
    if (ref === undefined || task === undefined) throw new RangeError(`no task ${index}`);
    if (!finished.has(ref)) return ref;
    // A handler that runs again after its result is a new task for reporters.
    emit({ type: 'role', ...of, tasks: [task.title] });
    refs[index] = refOf(task);
    return refs[index];
  };
  const hasSecret = (line: string) => redactor.clean(line) !== line;
  const diffOf = (index: number, { changes }: TaskOutcome) =>
    changes
      .flatMap(({ text }) =>
        text && secretFiles
          ? maskedDiff(text, { isSecretFile: secretFiles.has(tasks[index], text.path), hasSecret })
          : [],
      )
      .join('\n');
  return {
    inserted(index, more) {
      tasks.splice(index, 0, ...more);
      refs.splice(index, 0, ...more.map(refOf));
      emit({ type: 'role', ...of, tasks: more.map(({ title }) => title) });
    },
    show(index, text) {
      const { play, role, host, task } = at(index);
      emit({ type: 'report', play, role, title: `${host}: ${task}`, text, data: { host, text } });
    },
    applying: (index, record) => emit({ type: 'applying', ...at(index), ...(record && { record }) }),
    applied: (index) => emit({ type: 'applied', ...at(index) }),
    warn: (text) => emit({ type: 'warning', host: of.host, text }),
    line: (index, stream, line) => emit({ type: 'output', stream, line, ...at(index) }),
    transfer: (index, transfer) =>
      emit({ type: 'output', stream: 'stderr', line: transferBar(transfer), transfer, ...at(index) }),
    done(index, outcome) {
      const { error } = outcome;
      const { as, on } = tasks[index]?.options ?? {};
      const isAdvised = error && as === undefined && on === undefined && canBecome();
      const shown = isAdvised ? { ...outcome, error: adviseBecome(error) } : outcome;
      emit({ type: 'task', ...at(index), ...taskResult(shown, diffOf(index, outcome), check) });
      if (tasks[index]?.type === 'handler') finished.add(at(index));
    },
  };
}

/** The title of a task in events. */
export function shownTitle({ title, options: { on } }: Task): string {
  return on === undefined ? title : `${title} (on ${on})`;
}

function taskResult(
  { status, changes, error, reason, basis, reply, durationMs }: TaskOutcome,
  diff: string,
  check: boolean,
) {
  return {
    status: check && status === 'changed' ? ('would change' as const) : status,
    changes: changes.map(({ what, from, to }) => ({ what, from, to })),
    durationMs,
    ...(diff ? { diff } : {}),
    ...(error ? { error: eventError(error) } : {}),
    ...(reason === undefined ? {} : { reason }),
    ...(basis === undefined ? {} : { basis }),
    ...(reply && { code: reply.code }),
  };
}
