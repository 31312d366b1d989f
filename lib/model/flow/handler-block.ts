import type { Task } from '../task.ts';

/** The block around the tasks of a running handler. */
export const HANDLER_BLOCK = Symbol.for('ts-play.handler-block.1');

/** Like its handler, such a task runs regardless of tags and of what an earlier run has finished. */
export function isInHandler({ blocks }: Task): boolean {
  return blocks?.[0]?.block === HANDLER_BLOCK;
}
