import { type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';

const LINE = 'ts-play-reverted';

/**
 * Part of a script that is about to fail: tells that no change is left for a handler. A task's script then notifies no handler. A
 * handler is no longer pending if its script, or an `action` among its tasks, has taken back all changes that have notified it.
 */
export const reverted: Script = sh`echo ${LINE}`;

export function isReverted({ stdout }: Reply): boolean {
  return stdout.split('\n').includes(LINE);
}
