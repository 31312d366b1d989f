import { statSync } from 'node:fs';
import { basename, posix } from 'node:path';
import type { Playbook } from '../model/play.ts';
import type { Task } from '../model/task.ts';
import { type Attributes, file } from '../tasks/files/file.ts';
import { tree } from '../tasks/transfers/tree.ts';
import { inputError, messageOf } from '../util/errors.ts';
import { quote } from '../util/sh.ts';
import { absolutePath } from '../util/working-directory.ts';

/** What to copy to each host. */
export interface Copy extends Attributes {
  /** A file or a folder on the controller. Of a folder with a final slash, only the content is copied. */
  readonly from: string;
  /** An absolute path on the hosts. With a final slash it is the folder for the copy. */
  readonly to: string;
  /** Keep the old file next to the new one. */
  readonly backup?: boolean | undefined;
}

/**
 * Returns a playbook that copies a file or directory. It consists of ordinary tasks, so a copy is atomic, and an equal
 * file is unchanged.
 * @throws PlayError `input`
 */
export function copyPlaybook(pattern: string, copy: Copy): Playbook {
  const tasks = copyTasks(copy);
  return { name: 'copy', plays: [{ name: 'copy', hosts: pattern, tasks }] };
}

function copyTasks({ from, to, backup, ...attributes }: Copy): readonly Task[] {
  if (!to.startsWith('/')) {
    throw inputError(`the destination must be an absolute path on the hosts, not ${JSON.stringify(to)}`, {
      next: `ts-play copy PATTERN ${quote(from)} /tmp/`,
    });
  }
  const source = absolutePath(from);
  const stats = statSync(source, { throwIfNoEntry: false });
  if (stats === undefined) {
    throw inputError(`there is no file ${from} on this machine`, {
      why: 'copy sends a file to the hosts',
      next: 'to copy a file from the hosts: ts-play fetch PATTERN FILE DIRECTORY/',
    });
  }
  try {
    if (stats.isDirectory()) {
      const target = from.endsWith('/') ? to : posix.join(to, basename(source));
      return [tree({ ...attributes, source, path: target, follow: true, backup })];
    }
    const path = to.endsWith('/') ? posix.join(to, basename(source)) : to;
    // A program stays a program: without a mode, the copy of an executable file is executable.
    const mode = attributes.mode ?? (stats.mode & 0o100 ? '0755' : undefined);
    return [file({ ...attributes, mode, path, source, backup })];
  } catch (thrown) {
    throw inputError(messageOf(thrown));
  }
}
