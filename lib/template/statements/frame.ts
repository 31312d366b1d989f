import { inputError } from '../../util/errors.ts';
import { counted, joinTexts } from '../budget.ts';
import { type Scope, withLocals } from '../scope.ts';
import type { Body, Target, Template } from '../syntax/syntax.ts';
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
}

/** Where statements run. */
export interface Frame {
  readonly renderer: Renderer;
  readonly page: Page;
  readonly scope: Scope;
  /** Receives the variables of `set`. */
  readonly locals: Map<string, unknown>;
  readonly output: unknown[];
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
  const output: unknown[] = [];
  code({ ...inner(frame), output, isCaptured: true });
  return counted(textOf(output));
}

/** In a text, `none` is empty. */
export function textOf(pieces: readonly unknown[]): string {
  return joinTexts(
    pieces.map((piece) => (piece === null ? '' : text(piece))),
    '',
  );
}

/** @throws PlayError `input` if a list has more or fewer items than the target has names */
export function assign(target: Target, value: unknown, frame: Frame): Frame {
  if (typeof target === 'string') frame.locals.set(target, value);
  else {
    const items = itemsOf(value);
    if (items.length !== target.length)
      throw inputError(`expected ${target.length} values for ${target.join(', ')}, not ${items.length}`, {
        next: typeof value === 'string' ? 'for the keys and values of a map, write map.items()' : undefined,
      });
    for (const [i, each] of target.entries()) assign(each, items[i], frame);
  }
  return frame;
}
