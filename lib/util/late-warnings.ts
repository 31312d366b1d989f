// Scripts, secrets and variables are used anywhere in the user's code. Their warnings wait here until the run reports them.
import { isInRun, perRun } from './run-scope.ts';
import { sharedValue } from './shared.ts';

/** The codes of warnings that can wait. */
export type LateCode =
  | 'arguments'
  | 'deprecated'
  | 'missing-key'
  | 'ported-role'
  | 'printed-secret'
  | 'script-quoting'
  | 'secret-as-text'
  | 'unseen-variable'
  | 'unset-secret';

/** Each map has the codes of the warnings, by their texts. */
const late = sharedValue('late-warnings.1', () => ({
  next: new Map<string, LateCode>(),
  every: new Map<string, LateCode>(),
  ofRun: perRun(() => ({ warnings: new Map<string, LateCode>(), reported: new Set<string>() })),
}));

/** Records a warning for the current run. @param runs the runs that get it if no run is active */
export function warnLater(text: string, code: LateCode, runs: 'next' | 'every' = 'next'): void {
  (isInRun() ? late.ofRun().warnings : late[runs]).set(text, code);
}

/** The warnings about the scripts that a function builds. They are returned on every call, instead of being reported once. */
export function quotingWarningsOf(build: () => unknown): readonly string[] {
  const ofRun = late.ofRun();
  const [others, own] = [ofRun.warnings, new Map<string, LateCode>()];
  ofRun.warnings = own;
  try {
    build();
  } finally {
    ofRun.warnings = others;
  }
  return [...own].flatMap(([text, code]) => (code === 'script-quoting' ? text : []));
}

/** Reports each warning once in a run. */
export function reportLateWarnings(warn: (text: string, code: LateCode) => void): void {
  const { warnings, reported } = late.ofRun();
  for (const [text, code] of [...late.every, ...late.next]) warnings.set(text, code);
  late.next.clear();
  for (const [text, code] of warnings) {
    if (reported.has(text)) continue;
    reported.add(text);
    warn(text, code);
  }
}

/** Drops the waiting warnings that have one of these codes. */
export function dropLateWarnings(codes: readonly string[]): void {
  const { warnings, reported } = late.ofRun();
  for (const [text, code] of [...late.every, ...late.next, ...warnings])
    if (codes.includes(code)) reported.add(text);
}

/** Reports all warnings again: `apply` executes a playbook twice, and shows only the second execution. */
export function repeatLateWarnings(): void {
  late.ofRun().reported.clear();
}
