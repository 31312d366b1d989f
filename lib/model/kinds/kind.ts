import type { Call } from '../call.ts';
import { isHandlerTask } from '../handler.ts';
import { type InProcessTask, isInProcessTask } from '../in-process.ts';
import type { Change, Download, Task, Wait } from '../task.ts';
import { hasTrait } from '../type-traits.ts';

/** How the engine runs a task. Each kind has a file in `lib/run/converge/kinds`, and a row in the support table. */
export type Kind =
  | { readonly name: 'state' | 'action' | 'handler' | 'flush' | 'confirm' }
  | { readonly name: 'call'; readonly call: Call<Change> }
  | { readonly name: 'wait'; readonly wait: Wait }
  | { readonly name: 'download'; readonly download: Download }
  | { readonly name: 'message'; readonly say: NonNullable<Task['say']> }
  | ({ readonly name: 'inProcess' } & InProcessTask['inProcess']);

/** Translates the optional members of the exported `Task` into its kind. */
export function kindOf(task: Task): Kind {
  const { say, call, wait, download } = task;
  if (say) return { name: 'message', say };
  if (call) return { name: 'call', call };
  if (wait) return { name: 'wait', wait };
  if (download) return { name: 'download', download };
  if (isInProcessTask(task)) return { name: 'inProcess', ...task.inProcess };
  if (isHandlerTask(task)) return { name: 'handler' };
  if (task.confirmed?.part === 'decide') return { name: 'confirm' };
  if (task.flushesHandlers && hasTrait(task, 'isFlush')) return { name: 'flush' };
  return { name: task.always ? 'action' : 'state' };
}
