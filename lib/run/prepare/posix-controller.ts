// A controller without Linux, such as a Mac, can run the user's scripts, but not the scripts of the built-in task types.

import type { Inventory, InventoryHost } from '../../inventory/inventory.ts';
import { isInProcessTask } from '../../model/in-process.ts';
import type { Task } from '../../model/task.ts';
import { hasTrait } from '../../model/type-traits.ts';
import { inputError } from '../../util/errors.ts';
import { isLinuxController } from '../../util/linux-controller.ts';
import { revealValue } from '../../util/secrets/secret.ts';
import { MISTAKE } from '../../validation/mistakes/unknown-keys.ts';
import type { RunOptions } from '../options.ts';
import { CONTROLLER } from './hosts-of.ts';

export function hasLocalConnection({ vars }: InventoryHost): boolean {
  try {
    return /(?:^|\.)local$/.test(String(revealValue(vars['ansible_connection'])));
  } catch {
    // The connection reports a variable that can't be evaluated.
    return false;
  }
}

/** Whether the host is the controller itself, and offers only a POSIX shell. */
export function isPosixOnly(host: InventoryHost, { connect }: Pick<RunOptions, 'connect'>): boolean {
  return connect === undefined && hasLocalConnection(host) && !isLinuxController();
}

/** @throws PlayError `input` for a task that would run on such a controller, and needs Linux */
export function rejectLinuxTasks(
  tasks: readonly Task[],
  host: InventoryHost,
  options: RunOptions,
  isSelected: (task: Task) => boolean,
): void {
  const isLocal = isPosixOnly(host, options);
  for (const task of tasks) {
    const { on } = task.options;
    const target = on === undefined ? undefined : delegateOf(on, options.inventory);
    if (!(target ? isPosixOnly(target, options) : isLocal) || isPortable(task) || !isSelected(task)) continue;
    throw inputError(
      `the task "${task.title}" can't run on ${on ?? host.name}, because the controller is not Linux`,
      {
        why: 'on macOS and the BSDs, only command, action, check, until and http run locally, and not within confirmed',
        next: 'use command({ run: sh`…` }), or run the task on a Linux host',
        cause: MISTAKE,
      },
    );
  }
}

function delegateOf(name: string, { hosts }: Inventory): InventoryHost | undefined {
  return hosts.get(name) ?? (name === CONTROLLER.name ? CONTROLLER : undefined);
}

function isPortable(task: Task): boolean {
  return !task.confirmed && (hasTrait(task, 'isPortable') || task.say !== undefined || isInProcessTask(task));
}
