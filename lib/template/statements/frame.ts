import { inputError } from '../../util/errors.ts';
import { type Span, TAINT } from '../../util/secrets/template-diff.ts';
import { counted, joinTexts } from '../budget.ts';
import { type Scope, withLocals } from '../scope.ts';
import type { Body, Target, Template } from '../syntax/syntax.ts';
import {
  capturedSpans,
  confidentialKeys,
  currentTaint,
  isolated,
  trackAssignment,
  trackCapture,
} from '../taint.ts';
import { itemsOf, text } from '../values.ts';

/** What all files of one evaluation share. */
export interface Renderer {
  /** Adds the pieces of a body to the frame's output. */
  run(body: Body, frame: Frame): void;
  /** Undefined if there is no such file. */
  load(name: string): Template | undefined;
}

/** A template with those that it extends. */
export interface Page {
  /** The variables of its top level. */
  readonly scope: Scope;
  /** By name: the body that counts, and then those that it overrides. */
  readonly blocks: Map<string, readonly Body[]>;
  /** Set by `extends`. */
  parent?: Template | undefined;
  /** The taint of the `extends` statement. */
  parentTaint?: number;
}

/** What a statement has written. */
export interface Piece extends Omit<Span, 'text'> {
  readonly value: unknown;
  /** The parts of the value, if it is the text of a macro or a block. */
  readonly spans?: readonly Span[] | undefined;
}

/** Where statements run. */
export interface Frame {
  readonly renderer: Renderer;
  readonly page: Page;
  readonly scope: Scope;
  /** Receives the variables of `set`. */
  readonly locals: Map<string, unknown>;
  readonly output: Piece[];
  /** Whether the output is the text of a macro or a block. It counts also after `extends`. */
  readonly isCaptured?: boolean;
}

/** A frame whose variables end with it. */
export function inner(frame: Frame, scope = frame.scope): Frame {
  const locals = new Map<string, unknown>();
  return { ...frame, locals, scope: withLocals(scope, locals) };
}

/** The text that the code writes in an inner frame. */
export function captured(frame: Frame, code: (frame: Frame) => void): string {
  const output: Piece[] = [];
  code({ ...inner(frame), output, isCaptured: true });
  return counted(textOf(output));
}

/** Adds the value of an expression to the output. */
export function write(value: unknown, { output }: Frame): void {
  output.push({ value, taint: currentTaint(), spans: capturedSpans(value) });
}

/** Adds literal text of the template to the output. */
export function writeLiteral(value: string, { output }: Frame): void {
  output.push({ value, taint: currentTaint() === TAINT.secret ? TAINT.secret : TAINT.none, isLiteral: true });
}

/** Joins the pieces. In a text, `none` is empty. @param finish may append line breaks */
export function textOf(pieces: readonly Piece[], finish = (joined: string) => joined): string {
  const spans = pieces.flatMap((piece) => piece.spans ?? spanOf(piece));
  const joined = joinTexts(
    spans.map((span) => span.text),
    '',
  );
  const whole = finish(joined);
  if (whole !== joined) spans.push({ text: whole.slice(joined.length), taint: TAINT.none, isLiteral: true });
  trackCapture(whole, spans);
  return whole;
}

function spanOf({ value, taint, isLiteral }: Piece): Span {
  if (isLiteral) return { text: String(value), taint, isLiteral };
  return isolated(() => {
    const written = value === null ? '' : text(value);
    const ofKey = confidentialKeys().has(written) ? TAINT.value : TAINT.none;
    return { text: written, taint: Math.max(taint, currentTaint(), ofKey) };
  });
}

/** @throws PlayError `input` if a list has more or fewer items than the target has names */
export function assign(target: Target, value: unknown, frame: Frame): Frame {
  if (typeof target === 'string') {
    frame.locals.set(target, value);
    trackAssignment(frame.locals, target);
  } else {
    const items = itemsOf(value);
    if (items.length !== target.length)
      throw inputError(`expected ${target.length} values for ${target.join(', ')}, not ${items.length}`, {
        next: typeof value === 'string' ? 'for the keys and values of a map, write map.items()' : undefined,
      });
    for (const [i, each] of target.entries()) assign(each, items[i], frame);
  }
  return frame;
}
