// Reads the exit codes of a guard's parts from the output of `guard-tracer.ts`.
import type { Reply } from '../../model/fact.ts';

/** A command of a guard that has ended with a code other than 0. */
export interface Part {
  readonly code: number;
  readonly hasPrinted: boolean;
  /** `piped` is `a | b` or `$(a)`, `assigned` is `x=$(a)`, `untested` is `a; b`, and `missing` is a program that was not found. */
  readonly kind?: string;
  /** Whether the command around it has succeeded, so that the guard could not notice the failure. */
  readonly isMasked?: boolean;
  /** Whether a later `test` has succeeded because an operand was empty. */
  readonly isTakenForEmpty?: boolean;
}

/** `trace` is the exit code of the guard in bash, with its parts. */
export type TracedReply = Reply & {
  readonly trace?: { readonly code: number; readonly parts: readonly Part[] };
};

const TRACE = /\n?ts-play-trace (\d+) +(\d+)\n(.*?)\n?ts-play-parts\n?(.*)$/s;
const SIGPIPE = 141;

/** Separates the trace from the reply of sh. What precedes the guard, such as a warning of sudo, is dropped. */
export function withTrace(reply: Reply): TracedReply {
  const [, output] = reply.stderr.split(/^ts-play-guard$/m);
  if (output === undefined) return reply;
  const [, code, messages, stdout = '', log] = TRACE.exec(output) ?? [];
  const stderr = output.replace(TRACE, '').trim();
  if (log === undefined) return { ...reply, stderr };
  const trace = { code: Number(code), parts: partsIn(log) };
  // Level 4 was released with guards that only bash can run, such as `[[ -e x ]]`.
  const isClean = messages === '0' && !trace.parts.some((part) => part.kind === 'missing');
  const needsBash = !reply.stdout || (stderr && isClean);
  return needsBash ? { code: trace.code, stdout, stderr: '', trace } : { ...reply, stderr, trace };
}

/** A line has a kind, `$?`, and the codes of a pipeline. `!` marks a message, which stays with its code while that is passed on. */
function partsIn(log: string): readonly Part[] {
  const lines = log.split('\n').map((line) => line.split(' '));
  const printed = new Set(lines.flat().filter((word) => word.endsWith('!')));
  const lastEmpty = lines.findLastIndex(([kind]) => kind === 'empty');
  const parts = lines.flatMap(([kind = '', status = '', ...codes], at) =>
    codes.map((word, index) => {
      const code = Number.parseInt(word, 10);
      // The next line of the parent shell has the code of a subshell, unless a command has replaced it.
      const isReplaced = /piped|assigned/.test(kind) && lines[at + 1]?.[1] !== status;
      return {
        code,
        hasPrinted: printed.has(`${code}!`),
        kind: index < codes.length - 1 ? 'piped' : status === '0' ? 'negated' : kind,
        isMasked: status === '0' || isReplaced,
        isTakenForEmpty: at < lastEmpty,
      };
    }),
  );
  return parts.filter(({ code }) => code !== 0 && code !== SIGPIPE);
}
