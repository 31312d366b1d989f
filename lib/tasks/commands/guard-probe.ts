// The probe of an `unless` guard, as `command` writes it and the engine reads it.

import { type Script, sh } from '../../util/sh.ts';
import type { Reply } from '../../util/shell/reply.ts';

const DECLARED = /\nguard-codes((?: \d+)*)$/;

/** The last line of such a probe. */
export function guardCodes(declared: readonly number[] = []): string {
  return ['guard-codes', ...declared].join(' ');
}

/** Ends a probe whose answer depends on its guard, with the guard's exit code. @param declared `unlessExitCodes` */
export function endOfGuard(declared?: readonly number[]): Script {
  return sh`echo ${guardCodes(declared)}; exit "$unless_code"`;
}

/** The declared exit codes. Undefined if the reply does not depend on a guard. */
export function declaredCodes({ stdout }: Reply): readonly number[] | undefined {
  return DECLARED.exec(stdout)?.[1]?.split(' ').slice(1).map(Number);
}

/** The output of a probe without the line of {@link endOfGuard}. */
export function withoutDeclaredCodes(stdout: string): string {
  return stdout.replace(DECLARED, '');
}
