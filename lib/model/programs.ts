// The programs that a task needs on its host. Its own probe asks for them, so that costs no round trip.

import { lines, type Script, sh } from '../util/sh.ts';
import type { Reply } from '../util/shell/reply.ts';

/** A program that a task type uses, and that a host may lack. */
export interface Program {
  /** As in `unzip`. With `test`, any words, as in `tar with --exclude`. */
  readonly name: string;
  /** The package that has it. Default: its name. */
  readonly from?: string | undefined;
  /** Succeeds if the host has it, or does not need it. Default: the name is on the `PATH`. */
  readonly test?: Script | undefined;
  /** Whether these changes need it. Default: reading the state needs it, too. */
  readonly isFor?: ((changes: readonly { readonly what: string }[]) => boolean) | undefined;
}

const MARK = 'ts-play lacks program';
const MARKED = new RegExp(`^${MARK} (\\d+)(?:\\n|$)`, 'gm');

/** The error's text for a missing program. */
export function lacking({ name, from = name }: Program): string {
  return `the host has no ${name}: add packages({ names: ['${from}'] }) before it`;
}

/** Whether an error's text is that of {@link lacking}. Scripts print it too, so it has no code. */
export function isLacking(text: string): boolean {
  return /^the host has no .*: add packages\(/.test(text);
}

/** The program that a shell has not found, as dash, bash and BusyBox say it. */
export function notFoundIn(stderr: string): string | undefined {
  return /(?:^|: )([\w./+-]+): (?:command )?not found$/m.exec(stderr)?.[1];
}

/** A probe that first reports the missing programs, on stderr. */
export function askingFor(programs: readonly Program[], probe: Script): Script {
  const asks = programs.map(
    ({ name, test = sh`command -v ${name}` }, i) =>
      sh`{ ${test}; } >/dev/null 2>&1 || echo ${`${MARK} ${i}`} >&2`,
  );
  return asks.length === 0 ? probe : lines(...asks, probe);
}

/**
 * Reads the reply of {@link askingFor}.
 * @returns the probe's own reply, and a function that throws if changes need a missing program
 * @throws Error if the probe needs one
 */
export function checkPrograms<Change extends { readonly what: string }>(
  programs: readonly Program[],
  reply: Reply,
): readonly [Reply, (changes: readonly Change[]) => readonly Change[]] {
  if (programs.length === 0) return [reply, (changes) => changes];
  const missing = [...reply.stderr.matchAll(MARKED)].flatMap(([, i]) => programs[Number(i)] ?? []);
  const demand = (changes: readonly Change[]) => {
    const needed = missing.find(({ isFor }) => !isFor || (changes.length > 0 && isFor(changes)));
    if (needed) throw new Error(lacking(needed));
    return changes;
  };
  demand([]);
  return [{ ...reply, stderr: reply.stderr.replace(MARKED, '') }, demand];
}
