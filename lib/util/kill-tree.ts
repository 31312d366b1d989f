import type { ChildProcess } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { orUndefined } from './or-undefined.ts';

/**
 * Kills a process, and on Linux its descendants. They have no process group of their own: a command that asks for a passphrase
 * needs the terminal.
 */
export function killTree(child: ChildProcess): void {
  const isRunning = child.exitCode === null && child.signalCode === null;
  const byParent = Map.groupBy(
    orUndefined(() => readdirSync('/proc'))?.filter((name) => /^\d+$/.test(name)) ?? [],
    // The name of the program is in brackets, and may contain some.
    (pid) =>
      /^.*\) \S (\d+)/s.exec(orUndefined(() => readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? '')?.[1] ?? '',
  );
  const pids = new Set(isRunning && child.pid !== undefined ? [String(child.pid)] : []);
  for (const pid of pids) {
    orUndefined(() => process.kill(Number(pid), 'SIGKILL'));
    for (const each of byParent.get(pid) ?? []) pids.add(each);
  }
  // Without /proc, the process group of a detached child is the only way to its descendants.
  if (byParent.size === 0) for (const pid of pids) orUndefined(() => process.kill(-Number(pid), 'SIGKILL'));
  // A process that has left the tree may keep the output open.
  child.stdout?.destroy();
  child.stderr?.destroy();
}
