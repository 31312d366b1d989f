// Several runs can share a process, so a run with the option `cwd` never changes the directory of the process.
import { realpathSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { inputError } from './errors.ts';
import { expandHome } from './files/home.ts';
import { perRun } from './run-scope.ts';

const current = perRun<{ directory?: string }>(() => ({}));

/** Returns the current run's `cwd`, or else the working directory of the process. */
export function workingDirectory(): string {
  return current().directory ?? process.cwd();
}

/** Sets the working directory of the current run. @throws PlayError `input` */
export function useWorkingDirectory(cwd: string | undefined): void {
  if (cwd === undefined) return;
  if (!statSync(cwd, { throwIfNoEntry: false })?.isDirectory())
    throw inputError(`cwd is not a directory: ${resolve(cwd)}`, { next: "pass the project's directory" });
  const directory = realpathSync(cwd);
  if (directory !== process.cwd()) current().directory = directory;
}

/** Like `path.resolve`, but starts in the run's working directory. */
export function absolutePath(...segments: readonly string[]): string {
  return resolve(workingDirectory(), ...segments);
}

/** A path that this process can open. It is unchanged unless the run has its own working directory. */
export function processPath(path: string): string {
  return current().directory === undefined || path === '' ? path : absolutePath(expandHome(path));
}
