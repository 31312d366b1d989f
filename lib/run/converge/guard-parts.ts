// Reads the exit codes of a guard's parts from the output of `guard-tracer.ts`.
import type { Reply } from '../../model/fact.ts';

/** A command of a guard that has ended with a code other than 0. */
export interface Part {
  readonly code: number;
  readonly hasPrinted: boolean;
  /**
   * `piped` is `a | b` or `$(a)`, `assigned` is `x=$(a)`, `untested` is `a; b`, and `missing` is a program that was not found.
   * `unknown` is `$( (a) )`, whose code bash does not reveal.
   */
  readonly kind?: string;
  /** Whether the command around it has succeeded, so that the guard could not notice the failure. */
  readonly isMasked?: boolean;
  /** Whether a later `test` has succeeded because an operand was empty. */
  readonly isTakenForEmpty?: boolean;
}

/** The reply of a probe that bash has traced has the parts of its guard. */
export type TracedReply = Reply & { readonly parts?: readonly Part[] };

const SIGPIPE = 141;

/** Separates the log from the guard's messages. What precedes the guard, such as a warning of sudo, is dropped. */
export function withTrace(reply: Reply): TracedReply {
  const [, output] = reply.stderr.split(/^ts-play-guard$/m);
  if (output === undefined) return reply;
  const [messages = '', log] = output.split(/^ts-play-parts$/m);
  return { ...reply, stderr: messages.trim(), ...(log !== undefined && { parts: partsIn(log) }) };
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
