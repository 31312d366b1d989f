// A program that can't write often names neither the file nor the cause: dash prints only `echo: I/O error`.
import type { Task } from '../../model/task.ts';
import type { PlayError } from '../../util/errors.ts';
import { sh } from '../../util/sh.ts';
import { explained } from './failures.ts';
import type { HostStep } from './step.ts';

const FAILED_WRITE = /no space left|I\/O error|write error|disk (?:is )?full|enough (?:free |disk )*space/i;
const USAGE = {
  script: sh`cat /proc/mounts; echo; timeout 5 df -Pkl; echo; timeout 5 df -Pil`,
};

/** Adds the host's full file systems to the error of a failed write. */
export async function withFullDisks(error: PlayError, task: Task, step: HostStep): Promise<PlayError> {
  if (!FAILED_WRITE.test(error.why ?? '')) return error;
  const [reply] = await step
    .shell(task.options.on)
    .ask([USAGE], { fresh: true })
    .catch(() => []);
  const full = typeof reply === 'object' ? fullDisks(reply.stdout) : [];
  return full.length === 0
    ? error
    : explained(error, full.join('\n'), 'free some space there, and run again');
}

/** Images, such as those of snaps, are always full, and read-only. */
export function fullDisks(usage: string): readonly string[] {
  const [mounts = '', blocks = '', inodes = ''] = usage.split('\n\n');
  const modes = new Map(
    [...mounts.matchAll(/^\S+ (\S+) \S+ (r[ow])\b/gm)].map(([, path = '', mode]) => [
      path.replaceAll('\\040', ' '),
      mode,
    ]),
  );
  const full = (table: string, state: string) =>
    [...table.matchAll(/ 1\d\d% +(\/.*)$/gm)].flatMap(([, path = '']) =>
      modes.get(path) === 'ro' ? [] : `the file system at ${path} ${state}`,
    );
  return [...full(blocks, 'is full'), ...full(inodes, 'has no free inodes')];
}
