// What `converge` needs to know about the run, by subject.

import { basename } from 'node:path';
import type { CallHost } from '../../model/call.ts';
import { isRescue } from '../../model/flow/block.ts';
import { behindBarrier } from '../../model/flow/once.ts';
import type { Task } from '../../model/task.ts';
import type { TaskOrigin } from '../../model/task-origin.ts';
import { decryptedValue } from '../../util/secrets/decrypted-secret.ts';
import { isFatal } from '../../validation/rules/warning-codes.ts';
import type { ConvergeOptions } from '../converge/options.ts';
import { EXCLUDED } from '../converge/outcome.ts';
import type { PlannedStep } from '../prepare/steps/planned-step.ts';
import { continuationsOf } from './continuations.ts';
import { markingPlaybook } from './hosts/orphaned-handlers.ts';
import type { Running } from './running.ts';
import type { StepOnHost } from './step-selection.ts';

/** The host, the mode of the run, and the state that the hosts share. */
export function hostOptions({ host, laid: { plannedStep }, shells, batch, selection }: StepOnHost) {
  const { planned, running } = batch;
  const { options } = running;
  const name = options.playbookName ?? running.playbook.name;
  return {
    playbook: name === undefined ? undefined : markingPlaybook(name, running),
    host: host.name,
    hosts: {
      shell: (on) => selection.shell(on),
      isLoginDeferred: () => running.pool.isDeferred(host.name),
      changes: (on) => running.pool.changes(on ?? host.name),
    },
    check: options.check ?? false,
    shared: running.shared,
    pendingChanges: (on) => running.pendingChanges(on ?? host.name),
    isSelfContained: plannedStep.isSelfContained ?? false,
    callContext(task) {
      const target = shells.targetOf(host.name, task).host;
      const own: CallHost = {
        isController: !options.inventory.hosts.has(target.name),
        login: running.connections.route(target).user,
        variable: (name) => decryptedValue(planned.views.scope(target, planned.play).vars[name]),
      };
      return { hasDiffs: options.diff ?? false, host: own };
    },
    originOf: (task, all) => originOf(task, all, host.name, plannedStep, running),
    isFatal: (code) => isFatal(code, plannedStep),
    signal: options.signal,
  } satisfies Partial<ConvergeOptions>;
}

/** Which tasks run, and which follow them. */
export function selectionOptions({ host, laid, shells, batch, selection, warn }: StepOnHost) {
  const tasksAfter = continuationsOf(
    laid,
    host,
    batch.reading(host, shells, laid.plannedStep),
    warn,
    (task) => shells.withUser(host.name, task),
    batch.running.hooks.inspect,
  );
  return {
    sources: selection.sources,
    whySkipped: (task) =>
      laid.whyOmitted(host.name, task) ?? (laid.plannedStep.selected(task) ? undefined : EXCLUDED),
    async after(task, result, known) {
      const more = await tasksAfter(behindBarrier(task), result, known);
      await selection.follow(task, result, more, known);
      return more;
    },
  } satisfies Partial<ConvergeOptions>;
}

/** Where a task of a host's step stands in the playbook. @param tasks all tasks of the step */
export function originOf(
  task: Task,
  tasks: readonly Task[],
  host: string,
  { planned, role, index }: PlannedStep,
  { playbook, options }: Running,
): TaskOrigin {
  const isAmbiguous =
    playbook.plays.filter(({ name }) => name === planned.play.name).length > 1 ||
    planned.roles.filter(({ use }) => use.name === role).length > 1;
  const playbookName = basename(options.playbookName ?? playbook.name ?? '');
  return {
    target: task.options.on ?? host,
    list: isAmbiguous ? undefined : JSON.stringify([playbookName, planned.name, role, index, host]),
    others: tasks
      .filter((other) => other !== task && !isRescue(other))
      .map((other) => ({
        type: other.type,
        isReadable: !other.sources?.error,
        want: () => [other.given?.()].flat()[0],
      })),
  };
}
