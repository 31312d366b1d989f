// Turns a plan into ordinary tasks.
import { defineTask } from '../../model/define-task.ts';
import { defineFact } from '../../model/fact.ts';
import { block } from '../../model/flow/block.ts';
import type { Confirmation } from '../../model/flow/confirmation.ts';
import type { Handler, Task } from '../../model/task.ts';
import { withConfirmation } from '../../tasks/commands/confirmed.ts';
import { flushHandlers } from '../../tasks/commands/flush-handlers.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { randomId } from '../record/entry.ts';
import type { StoredHandler } from '../store/format.ts';
import { inRunOrder } from '../store/handler-order.ts';
import { LISTS } from '../store/snapshot.ts';
import { type Action, changesOf, pathCalls, valueCall } from './actions.ts';
import { commandScript } from './commands.ts';
import { type Current, currentFact, progressFile } from './current.ts';
import type { History } from './history.ts';
import type { Plan } from './plan.ts';
import { footprintOfAction } from './protection.ts';
import { defineRestore, handlerScript, reloadUnits } from './scripts.ts';

export interface Execution {
  readonly check: boolean;
  /** Whether each handler runs on one host at a time. */
  readonly isRolling: boolean;
  /** Set if a timer protects the rollback. */
  readonly confirmation: Confirmation | undefined;
  /** Gets the state after the rollback, also after a failure. It throws to fail the host. */
  verify(after: Current, trash: readonly string[]): void;
}

const nothing = defineFact({ name: 'nothing', script: sh`:`, parse: () => undefined });

export function tasksOf(plan: Plan, actions: readonly Action[], execution: Execution): readonly Task[] {
  const { check, confirmation, isRolling } = execution;
  const trash = `${plan.history.store}/trash-${randomId()}`;
  const first = prepareTask(plan, isRolling);
  const tasks = actions.map((action) =>
    actionTask(
      action,
      actionScript(action, plan.history, trash),
      handlersOf(action.handlers, plan.history, isRolling),
    ),
  );
  if (check) return [first, ...tasks];
  return block({
    tasks: [first, ...(confirmation ? withConfirmation(tasks, confirmation) : [...tasks, flushHandlers()])],
    always: [verifyTask(plan.history, trash, execution)],
  });
}

function handlersOf(
  stored: readonly StoredHandler[],
  history: History,
  isRolling: boolean,
): readonly Handler[] {
  return stored.flatMap((each) => {
    const { name, script, marker, timeLimit, oneAtATime = isRolling ? name : undefined } = each;
    if (script === undefined) return [];
    return {
      name,
      script: each.isCommand ? commandScript(each, history) : handlerScript(sh`eval ${script}`, { marker }),
      ...(timeLimit !== undefined && { timeLimit }),
      ...(oneAtATime !== undefined && { oneAtATime }),
    };
  });
}

/** Changes nothing. Its `notify` list sets the order of all handlers, and includes any that an interrupted undo left pending. */
function prepareTask({ history }: Plan, isRolling: boolean): Task {
  const notify = handlersOf(inRunOrder(history.entries.map(({ about }) => about)), history, isRolling);
  return defineTask<object, undefined>({
    name: 'undo',
    title: () => 'look for pending handlers',
    fact: () => nothing,
    diff: () => [],
    apply: () => sh`:`,
  })({}, { notify });
}

function actionTask(action: Action, script: Script, notify: readonly Handler[]): Task {
  return defineTask<object, undefined>({
    name: 'undo',
    always: true,
    title: () => action.title,
    fact: () => nothing,
    diff: () => changesOf(action),
    undo: () => footprintOfAction(action),
    apply: () => script,
  })({}, { notify });
}

function actionScript({ paths, values }: Action, history: History, trash: string): Script {
  return lines(
    sh`store=${history.store} trash=${trash}/files progress=${progressFile(history)}`,
    defineRestore(history.id),
    // The list settings must not reach the scripts of values.
    sh`(`,
    LISTS,
    sh`secret_paths=${history.secretPaths.join('\n')}
[ ! -f "$progress" ] || for p in $(cat "$progress"); do ! enter "$p" 2>/dev/null || rm -rf "$staging"; done`,
    ...pathCalls(paths),
    reloadUnits,
    sh`rm -f "$progress" )`,
    ...values.map(valueCall),
  );
}

function verifyTask(history: History, trash: string, { verify }: Execution): Task {
  const fact = currentFact(history);
  return defineTask<object, Parameters<typeof verify>>({
    name: 'undo',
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
    apply: () => sh`:`,
  })({});
}
