import { type Script, sh } from '../util/sh.ts';
import { sha256Of } from '../util/sha256.ts';
import { identifyChange } from './change-identity.ts';
import { handlerTasks } from './flow/task-handler.ts';
import { type Marker, Markers, readMarkers } from './handler-marker.ts';
import { type MarkingPlaybook, notesOf } from './handler-notes.ts';
import { mergeOrders } from './handler-order.ts';
import { type Turn, turnLine } from './handler-turns.ts';
import { nameOf } from './resources/resource.ts';
import type { Handler, Task, TaskOptions } from './task.ts';
import { hasTrait } from './type-traits.ts';
import { fromUser } from './user-pipes.ts';

/** A handler as a task. Its state is its markers: without one there is nothing to do. */
export interface HandlerTask extends Task {
  readonly handler: Handler;
  /** The first task of its step that notifies it. */
  notifier(): Task | undefined;
  /** The script that marks it as pending for a task of a running step. */
  mark(notifier: Task, step: string, playbook?: MarkingPlaybook): Script;
  /** The script that takes back the last mark of a running step. */
  unmark(step: string): Script;
  /** Its turn on a host, if it has `oneAtATime`. */
  turnOn(host: string): Turn | undefined;
  /** The script that records in its markers a turn that has not succeeded yet. */
  markTurn(turn: Turn): Script;
  /** Whether a marker with its name is for it: it has the same script, or a corrected one that the same task notifies. */
  owns(marker: Marker): boolean;
  /** The beginning of the file names of its markers. */
  readonly markerPrefix: string;
}

/** A handler that a delegated task notifies. It runs on the host that the task has changed. */
interface DelegatedHandler extends Handler {
  readonly delegate?: { readonly name: string; readonly options: Pick<TaskOptions, 'on' | 'become'> };
}

/** Gives the handlers of a delegated task their own names in the step. Their markers keep the original names. */
function withDelegatedHandlers(task: Task): Task {
  const { on, become } = task.options;
  if (on === undefined || task.options.notify === undefined) return task;
  const notify = notified(task).map(
    (handler): DelegatedHandler => ({
      // Several hosts may notify it at the same time.
      ...(handlerTasks(handler) && { oneAtATime: `${handler.name} on ${on}` }),
      ...handler,
      name: `${handler.name} (on ${on})`,
      delegate: { name: handler.name, options: { on, ...(become === false && { become }) } },
    }),
  );
  return { ...task, options: { ...task.options, notify } };
}

export function isHandlerTask(task: Task): task is HandlerTask {
  return 'owns' in task;
}

/** The tasks of a handler that is a list of tasks; undefined for any other task. */
export function tasksOfHandler(task: Task): readonly Task[] | undefined {
  return isHandlerTask(task) ? handlerTasks(task.handler) : undefined;
}

/** The handlers that the tasks notify, each once, in the order in which they run. */
export function handlersOf(tasks: readonly Task[]): readonly Handler[] {
  const all = tasks.flatMap(notified);
  return orderOf(tasks).names.flatMap((name) => all.find((handler) => handler.name === name) ?? []);
}

/** Compares two handler tasks by the order in which they run. `withResult` can change it during the step. */
export function byHandlerOrder(tasks: readonly Task[]): (a: Task, b: Task) => number {
  const { names } = orderOf(tasks);
  return (a, b) => names.indexOf(a.title) - names.indexOf(b.title);
}

function orderOf(tasks: readonly Task[]): ReturnType<typeof mergeOrders> {
  return mergeOrders(tasks.map((task) => notified(task).map(({ name }) => name)));
}

/** Adds a warning to each task whose `notify` list contradicts earlier lists, or the order of earlier tasks. */
function withOrderWarnings(tasks: readonly Task[], earlier: readonly Task[]): readonly Task[] {
  const { contradictions, overrides } = orderOf([...earlier, ...tasks]);
  return tasks.map((task, index) => {
    const isOwn = ({ list }: { readonly list: number }) => list === earlier.length + index;
    const contradiction = contradictions.find(isOwn);
    // systemd must read its units before any other handler, so that order is always intended.
    const found = contradiction ?? overrides.find((each) => isOwn(each) && each.first !== 'daemon-reload');
    // The lists of an undo come from records, which the user can't reorder.
    if (found === undefined || hasTrait(task, 'isUndo')) return task;
    const warning = contradiction
      ? `"${task.title}" notifies "${found.first}" before "${found.second}", but other notify lists of the step require the opposite order: use the same order in all lists`
      : `the handler "${found.first}" runs before "${found.second}", as in the notify list of "${task.title}", although an earlier task notifies "${found.second}" first: reorder that list, or move its task before the earlier task to keep this order`;
    return { ...task, warnings: [...(task.warnings ?? []), warning] };
  });
}

/** The handlers that one task notifies. */
export function notified(task: Task): readonly Handler[] {
  const { notify = [] } = task.options;
  return 'name' in notify ? [notify] : notify;
}

export function notifies(task: Task, handler: string): boolean {
  return notified(task).some(({ name }) => name === handler);
}

/** The tasks, with a number in the name of each handler whose name an earlier one with another script has. */
export function withDistinctHandlers(
  tasks: readonly Task[],
  earlier: readonly Handler[] = [],
): readonly Task[] {
  const scripts = new Map(earlier.map(({ name, script }) => [name, script.reveal()]));
  const wrappers = tasks.flatMap(notified).filter(({ replaces }) => replaces);
  const wrapped = (handler: Handler): Handler => {
    const script = wrappers.find(
      ({ name, replaces }) => name === handler.name && replaces?.script.reveal() === handler.script.reveal(),
    )?.replaces?.by;
    return script ? { ...handler, script, afterUndo: handler.afterUndo ?? handler.script } : handler;
  };
  const distinct = (handler: Handler): Handler => {
    const code = handler.script.reveal();
    let { name } = handler;
    for (let number = 2; (scripts.get(name) ?? code) !== code; number += 1)
      name = `${handler.name} (${number})`;
    scripts.set(name, code);
    return name === handler.name ? handler : { ...handler, name };
  };
  return tasks.map((task) => {
    const given = notified(task);
    const notify = given.map(wrapped).map(distinct);
    return notify.every((each, i) => each === given[i])
      ? task
      : { ...task, options: { ...task.options, notify } };
  });
}

/**
 * @param tasks those of its step
 * @param play the name of the play, for a play's own tasks. A role's tasks are the same in every play.
 */
export function handlerTask(
  role: string,
  handler: DelegatedHandler,
  tasks: readonly Task[] = [],
  play = '',
): HandlerTask {
  const { name: title, timeLimit, oneAtATime, delegate } = handler;
  const { name } = delegate ?? handler;
  const markers = new Markers(role, name);
  const script = hash(
    role,
    name,
    identifyChange({ script: handler.script, user: undefined }, undefined, markedText(handler.script)),
  );
  const idsOf = (task: Task) => notifierIds(role, name, play, task);
  const owns = (marker: Marker) =>
    marker.script === script ||
    tasks.some((task) => notifies(task, title) && idsOf(task).some((id) => marker.notifiers.includes(id)));
  // Check mode runs a pending handler once, also if several plays would.
  const resources = [...(handler.resources ?? []), { kind: 'handler', id: script, state: 'run' }];
  return {
    type: 'handler',
    title,
    always: false,
    options: {
      ...delegate?.options,
      ...(timeLimit === undefined ? {} : { timeLimit }),
      ...(oneAtATime === undefined ? {} : { oneAtATime }),
    },
    resources,
    isVerifiable: !handlerTasks(handler),
    probe: { script: markers.probe },
    handler,
    notifier: () => tasks.find((task) => notifies(task, title)),
    owns,
    markerPrefix: `${markers.prefix}${script}.`,
    mark: (notifier, step, playbook) =>
      markers.write({ script, step }, [idsOf(notifier)[0], ...notesOf(handler, playbook)].join()),
    unmark: (step) => markers.withdraw({ script, step }),
    turnOn: (host) =>
      oneAtATime === undefined
        ? undefined
        : { lock: oneAtATime, host: delegate?.options.on ?? host, role, title: name },
    markTurn: (turn) => markers.append(turnLine(turn)),
    assess({ stdout }) {
      const paths = readMarkers(stdout)
        .filter(owns)
        .map(({ path }) => path);
      if (/^pending$/m.test(stdout)) paths.push(markers.unversioned);
      return {
        state: paths.length > 0 ? 'pending' : '',
        changes: paths.length > 0 ? [{ what: 'pending', to: 'run' }] : [],
        expected: () => sh`${''}`,
        discard: () => sh`rm -f -- ${paths}`,
        apply: () => ({
          // The subshell makes sure that the markers are removed even if the handler calls `exit 0`.
          script: sh`(
:
${handlerTasks(handler) ? sh`:` : fromUser(handler.script)}
)
rm -f -- ${paths}`,
        }),
      };
    },
  };
}

/**
 * Identifies a task in the markers of a handler. A run writes the first hash. Before 0.6.0, some types wrote one of the others.
 * Markers on hosts have these hashes, so the first resource of a type must keep its name.
 */
export function notifierIds(role: string, handler: string, play: string, task: Task): readonly string[] {
  const [first, second] = task.resources ?? [];
  const names = first
    ? [nameOf(first), first.id, ...(second?.kind === 'file of package' ? [nameOf(second)] : [])]
    : [`${task.title}\n${markedText(task.probe.script)}`];
  return names.map((name) => hash(role, handler, play, name));
}

/** A script as 0.2.3 wrote it, without the later checks of `restart` and `unless`. Markers on hosts have hashes of this text. */
function markedText(script: Script): string {
  return String(script)
    .replace(/# begin PartOf\n.*?# end PartOf\n/gs, '')
    .replace(
      /(?:if )?unless_code=0\n.*?(\(\n.*>\/dev\/null; )(?:then :; else )?unless_code=.*/s,
      'if ! $1then echo unless; fi\necho asked',
    );
}

function hash(...parts: readonly string[]): string {
  return sha256Of(JSON.stringify(parts), 16);
}

/** The tasks, followed by the handlers that they notify. @param earlier tasks of the same step, which have their handlers */
export function withHandlers(
  role: string,
  given: readonly Task[],
  play?: string,
  earlier: readonly Task[] = [],
): readonly Task[] {
  if (given.every(({ options }) => options.notify === undefined)) return given;
  const known = handlersOf(earlier);
  const tasks = withOrderWarnings(withDistinctHandlers(given.map(withDelegatedHandlers), known), earlier);
  const added = handlersOf(tasks).filter(({ name }) => !known.some((each) => each.name === name));
  return [...tasks, ...added.map((handler) => handlerTask(role, handler, tasks, play))];
}
