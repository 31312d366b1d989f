import type { Reply } from '../../model/fact.ts';
import { type Script, sh } from '../../util/sh.ts';

/** Ends the script with a message. */
export function abort(message: string): Script {
  return sh`{ printf '%s\n' ${message} >&2; exit 1; }`;
}

/** Ends the script if the host lacks a program. @param from the package that has it */
export function requireProgram(program: string, from = program): Script {
  return sh`command -v ${program} >/dev/null || ${abort(`the host has no ${program}: add packages({ names: ['${from}'] }) before it`)}`;
}

/** The lines that a probe has printed. Throws its error if it has failed. */
export function printedLines({ code, stdout, stderr }: Reply): readonly string[] {
  if (code !== 0) throw new Error(stderr.trim() || `reading the state failed with exit code ${code}`);
  return stdout.split('\n');
}
