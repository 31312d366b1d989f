/** Reports a warning. Programs select warnings by their code, so a released code never changes. */
export type CodedWarn = (text: string, code: string) => void;

/** Adapts `warn` for a function whose warnings all have the same code. */
export function withCode(warn: CodedWarn, code: string): (text: string) => void {
  return (text) => warn(text, code);
}
