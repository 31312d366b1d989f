// Tracks which parts of a template's result depend on a secret, so that a diff can show the other parts.
import { perRun } from '../util/run-scope.ts';
import { type Span, TAINT } from '../util/secrets/template-diff.ts';

interface Tracking {
  /** The highest taint that the current statement or an enclosing statement has read. */
  level: number;
  /** The highest taint that was stored in a list or a map. Any variable may refer to that list or map. */
  stored: number;
  /** The values that the playbook's code has passed to the template. */
  readonly fromCode: ReadonlySet<unknown>;
  /** The last text that the current statement has rendered with a macro, a block or another template. */
  captured?: { readonly text: string; readonly spans: readonly Span[] } | undefined;
}

let tracking: Tracking = { level: TAINT.none, stored: TAINT.none, fromCode: new Set() };
const taintedLocals = new WeakMap<object, Map<string, number>>();

/** Confidential values that are not Secrets, such as the numbers of encrypted files, and numbers computed from secrets. */
export const confidentialValues: () => Set<unknown> = perRun(() => new Set());
/** The keys of the maps in encrypted files. They are hidden if a template prints them. */
export const confidentialKeys: () => Set<string> = perRun(() => new Set());

/** Evaluates one template, independently of the template that needs its result. */
export function tracked<T>(code: () => T, fromCode = tracking.fromCode): T {
  const outer = tracking;
  tracking = { level: TAINT.none, stored: TAINT.none, fromCode };
  try {
    return code();
  } finally {
    tracking = outer;
  }
}

/** Runs a statement. Later statements get its taint only through variables. */
export function isolated<T>(code: () => T): T {
  const { level } = tracking;
  tracking.captured = undefined;
  const result = code();
  tracking.level = level;
  return result;
}

/** The taint of everything that the current statement computes. */
export function currentTaint(): number {
  return tracking.level;
}

/** Raises the taint of the current statement. */
export function taint(level: number = TAINT.none): void {
  tracking.level = Math.max(tracking.level, level);
}

/** Call it when a template uses a string or a number. */
export function trackScalar(value: string | number): void {
  if (confidentialValues().has(value)) taint(TAINT.value);
  else if (tracking.fromCode.has(value)) taint(TAINT.code);
}

/** Call it when a template sets a variable. */
export function trackAssignment(locals: object, name: string): void {
  if (tracking.level === TAINT.none) taintedLocals.get(locals)?.delete(name);
  else taintedLocals.getOrInsertComputed(locals, () => new Map()).set(name, tracking.level);
}

/** Call it when a template reads a variable that it has set. */
export function trackLocal(locals: object, name: string): void {
  taint(taintedLocals.get(locals)?.get(name));
}

/** Call it after a template has changed a list or a map. */
export function trackMutation(): void {
  tracking.stored = Math.max(tracking.stored, tracking.level);
}

/** Call it when a template reads any variable. */
export function trackRead(value: unknown): void {
  if (!['string', 'number', 'boolean'].includes(typeof value)) taint(tracking.stored);
}

/** Call it when rendered text becomes a value. */
export function trackCapture(text: string, spans: readonly Span[]): void {
  tracking.captured = { text, spans };
  for (const span of spans) taint(span.taint);
}

/** The parts of a value, if it is the unmodified text of the last capture. */
export function capturedSpans(value: unknown): readonly Span[] | undefined {
  return tracking.captured?.text === value ? tracking.captured?.spans : undefined;
}
