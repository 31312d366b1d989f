import { lacking, type Program } from '../../model/programs.ts';
import { type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';

/** Minimal hosts of the Red Hat family lack it. */
export const FIND: Program = { name: 'find', from: 'findutils' };

/** The `isFor` of a program that only changes with one of these names need; without names, any change. */
export function forChanges(...names: readonly string[]): NonNullable<Program['isFor']> {
  return (changes) => names.length === 0 || changes.some(({ what }) => names.includes(what));
}

/** Ends the script with a message. */
export function abort(message: string): Script {
  return sh`{ printf '%s\n' ${message} >&2; exit 1; }`;
}

/** Ends the script if the host lacks a program. @param from the package that has it */
export function requireProgram(program: string, from = program): Script {
  return sh`command -v ${program} >/dev/null || ${abort(lacking({ name: program, from }))}`;
}

/** The lines that a probe has printed. Throws its error if it has failed. */
export function printedLines({ code, stdout, stderr }: Reply): readonly string[] {
  if (code !== 0) throw new Error(stderr.trim() || `reading the state failed with exit code ${code}`);
  return stdout.split('\n');
}
