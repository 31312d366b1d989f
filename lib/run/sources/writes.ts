// Which tasks may write files on the controller, and therefore the sources of later tasks.
import type { Inventory, InventoryHost } from '../../inventory/inventory.ts';
import { isInProcessTask } from '../../model/in-process.ts';
import type { Task, TaskSources } from '../../model/task.ts';
import { perRun } from '../../util/run-scope.ts';
import { hasLocalConnection } from '../prepare/posix-controller.ts';

/** A task or play that may write files on the controller. */
export interface ControllerWrite {
  readonly title: string;
  /** The files and directories that it writes. Undefined for a script, which may write anywhere. */
  readonly paths?: readonly string[];
  /** True if its tasks are not known, as in an Ansible play. */
  readonly isSpeculative?: boolean;
  /** True if the task's own source is missing, so it is unlikely to be the build. */
  readonly lacksSource?: boolean;
}

/** The writes of the actions that `drift` omits, by title. They explain why a source is missing. */
export const omittedWrites = perRun(() => new Map<string, ControllerWrite>());

const controllers = new WeakMap<InventoryHost, boolean>();

/** What a host's task may write on the controller; undefined if it writes nothing there. */
export function writeOf(task: Task, host: InventoryHost, inventory: Inventory): ControllerWrite | undefined {
  const { title, download, options } = task;
  if (download) return { title, paths: [download.to] };
  if (isInProcessTask(task)) return { title };
  const target = options.on === undefined ? host : inventory.hosts.get(options.on);
  const isLocal = target
    ? controllers.getOrInsertComputed(target, () => isController(target))
    : options.on === 'localhost';
  if (!isLocal || task.say || task.flushesHandlers) return undefined;
  const paths = (task.resources ?? []).filter(({ kind }) => kind === 'file').map(({ id }) => id);
  return paths.length === 0 || task.sideEffects ? { title } : { title, paths };
}

/** Whether the write may create or change one of the sources. */
export function canAffect({ paths }: ControllerWrite, sources: TaskSources): boolean {
  const overlap = (a: string, b: string) => `${a}/`.startsWith(`${b}/`) || b.startsWith(`${a}/`);
  return paths?.some((path) => sources.paths.some((source) => overlap(path, source))) ?? true;
}

function isController(host: InventoryHost): boolean {
  return host.name === 'localhost' || host.name === '127.0.0.1' || hasLocalConnection(host);
}
