// Turns a plan into ordinary tasks.

import { posix } from 'node:path';
import { defineTask } from '../../../model/define-task.ts';
import { block } from '../../../model/flow/block.ts';
import type { Confirmation } from '../../../model/flow/confirmation.ts';
import { RECORDS_UPDATE } from '../../../model/results/events.ts';
import { storedOptions } from '../../../model/stored-handler.ts';
import type { Handler, Task, TaskHandler } from '../../../model/task.ts';
import { action } from '../../../tasks/commands/action.ts';
import { withConfirmation } from '../../../tasks/commands/confirmed.ts';
import { flushHandlers } from '../../../tasks/commands/flush-handlers.ts';
import { NO_STATE } from '../../../tasks/support/no-state.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { randomId } from '../record/entry.ts';
import type { StoredHandler } from '../store/format.ts';
import { LISTS } from '../store/snapshot.ts';
import { type Action, changesOf, pathCalls, valueCall } from './actions.ts';
import { archiveTimeCalls } from './archive-times.ts';
import { commandScript } from './commands.ts';
import { type Current, currentFact, progressFile } from './current.ts';
import type { History } from './history.ts';
import { noteRestored, noteStart, readStart } from './milestones.ts';
import type { Plan } from './plan.ts';
import { isProcedure } from './procedures.ts';
import { footprintOfAction } from './protection.ts';
import { defineRestore, handlerScript, markPending, reloadUnits } from './scripts.ts';

export interface Execution {
  readonly check: boolean;
  /** Whether each handler runs on one host at a time. */
  readonly isRolling: boolean;
  /** The tasks of a handler that is a list of tasks. */
  procedure?(handler: StoredHandler): readonly Task[] | undefined;
  /** Set if a timer protects the rollback. */
  readonly confirmation: Confirmation | undefined;
  /** Gets the state after the rollback, also after a failure. It throws to fail the host. */
  verify(after: Current, trash: readonly string[]): void;
}

const NO_CHANGE = { name: 'undo', fact: () => NO_STATE, diff: () => [], apply: () => sh`:` };

export function tasksOf(
  { history, kept }: Plan,
  actions: readonly Action[],
  execution: Execution,
): readonly Task[] {
  const { check, confirmation } = execution;
  const trash = `${history.store}/trash-${randomId()}`;
  const notifying = ({ handlers }: Action | History) => ({
    notify: handlers.flatMap((each) => handlerOf(each, history, execution) ?? []),
  });
  // This task sets the order of all handlers, and includes any that an interrupted undo left pending.
  const first = defineTask({ ...NO_CHANGE, title: () => 'look for pending handlers' })(
    {},
    notifying(history),
  );
  // A timer may still revert the rollback after its last action.
  const final = kept.size === 0 && !confirmation ? actions.at(-1) : undefined;
  const tasks = actions.map((action) =>
    defineTask({
      ...NO_CHANGE,
      always: true,
      title: () => action.title,
      logStyle: { isAuxiliary: action.title === RECORDS_UPDATE },
      diff: () => changesOf(action),
      undo: () => footprintOfAction(action),
      apply: () => lines(actionScript(action, history, trash), action === final && noteRestored(history)),
    })({}, notifying(action)),
  );
  if (check) return [first, ...tasks];
  return block({
    tasks: [first, ...(confirmation ? withConfirmation(tasks, confirmation) : [...tasks, flushHandlers()])],
    always: [verifyTask(history, trash, execution)],
  });
}

function handlerOf(
  stored: StoredHandler,
  history: History,
  { isRolling, procedure }: Execution,
): Handler | TaskHandler | undefined {
  const { name, script, oneAtATime = isRolling ? name : undefined } = stored;
  if (script === undefined) return undefined;
  const tasks = isProcedure(stored) && procedure?.(stored);
  if (tasks) {
    const end = action({ title: `record the success of ${name}`, run: handlerScript(sh`:`, stored) });
    return { name, oneAtATime: oneAtATime ?? name, tasks: [tasks, { ...end, isAuxiliary: true }] };
  }
  const run = history.checks.includes(stored)
    ? lines(readStart(history), sh`eval ${script}`)
    : sh`eval ${script}`;
  return {
    name,
    script: stored.isCommand ? commandScript(stored, history) : handlerScript(run, stored),
    ...storedOptions({ ...stored, oneAtATime }),
  };
}

function actionScript({ paths, values, handlers }: Action, history: History, trash: string): Script {
  return lines(
    sh`store=${history.store} trash=${trash}/files progress=${progressFile(history)}`,
    // Hosts may share a directory, and only the names of entries differ between hosts. Up to 0.2.3, the name was the run's id.
    defineRestore(posix.basename(history.entries.at(-1)?.prefix ?? history.id)),
    noteStart(history),
    ...handlers.map(markPending),
    // The list settings must not reach the scripts of values.
    sh`(`,
    LISTS,
    sh`secret_paths=${history.secretPaths.join('\n')}
[ ! -f "$progress" ] || for p in $(cat "$progress"); do ! enter "$p" 2>/dev/null || rm -rf "$staging" ./.ts-play.${history.id}; done`,
    ...pathCalls(paths),
    ...archiveTimeCalls(paths),
    reloadUnits,
    sh`rm -f "$progress" )`,
    ...values.map(valueCall),
  );
}

function verifyTask(history: History, trash: string, { verify }: Execution): Task {
  const fact = currentFact(history);
  return defineTask<object, Parameters<typeof verify>>({
    ...NO_CHANGE,
    title: () => 'compare with the state before the run',
    fact: () => ({
      ...fact,
      script: lines(sh`[ ! -d ${trash} ] || echo trash`, fact.script),
      parse: (reply) => [fact.parse(reply), reply.stdout.startsWith('trash\n') ? [trash] : []],
    }),
    diff(found) {
      verify(...found);
      return [];
    },
  })({}, { tags: ['always'] });
}
