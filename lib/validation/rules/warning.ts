import type { WarningCode } from './warning-codes.ts';

/** Reports a warning. */
export type CodedWarn = (text: string, code: WarningCode) => void;

/** Adapts `warn` for a function whose warnings all have the same code. */
export function withCode(warn: CodedWarn, code: WarningCode): (text: string) => void {
  return (text) => warn(text, code);
}

/** Returns the warnings of a task unchanged, and records their code, which may be a rule. */
export type MarkRule = (code: WarningCode, texts: readonly string[]) => readonly string[];

/** The default for a caller that needs only the texts. */
export const unmarked: MarkRule = (_, texts) => texts;

/** The warnings of a task, with the rules that `find` has marked. */
export function withRules(find: (rule: MarkRule) => readonly string[]): {
  readonly warnings: readonly string[];
  readonly rules?: ReadonlyMap<string, WarningCode>;
} {
  const rules = new Map<string, WarningCode>();
  const warnings = find((code, texts) => {
    for (const text of texts) rules.set(text, code);
    return texts;
  });
  return { warnings, ...(rules.size > 0 && { rules }) };
}
