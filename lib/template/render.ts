import { copied, ITEM, iterated, joinTexts, spend } from './budget.ts';
import { within } from './errors.ts';
import { evaluate } from './evaluate.ts';
import { type Scope, withLocals } from './scope.ts';
import type { Part } from './syntax/syntax.ts';
import { finished, isTrue, itemsOf, text } from './values.ts';

/** The value of a template: of a single piece its own value, otherwise the text of all. In a text, `none` is empty. */
export function render(parts: readonly Part[], scope: Scope): unknown {
  const locals = new Map<string, unknown>();
  const [first = '', ...others] = pieces(parts, withLocals(scope, locals), locals);
  if (others.length === 0) return first;
  return joinTexts(
    [first, ...others].map((piece) => (piece === null ? '' : text(piece))),
    '',
  );
}

/** @param locals receives the variables of `set` */
function pieces(parts: readonly Part[], scope: Scope, locals: Map<string, unknown>): readonly unknown[] {
  return parts.flatMap((part): readonly unknown[] => {
    // A piece is in several lists before it is joined.
    spend(3 * ITEM);
    if (part.kind === 'text') return [part.text];
    if (part.kind === 'output') {
      return [within(part.source, () => finished(copied(evaluate(part.of, scope)), false))];
    }
    if (part.kind === 'for') return loopPieces(part, scope);
    if (part.kind === 'set') {
      const value = within(part.source, () => evaluate(part.to, scope));
      assign(part.names, value, locals);
      return [];
    }
    const branch = part.branches.find(
      ({ test, source }) => test === undefined || within(source, () => isTrue(evaluate(test, scope))),
    );
    return branch === undefined ? [] : pieces(branch.body, scope, locals);
  });
}

function loopPieces(loop: Extract<Part, { kind: 'for' }>, outer: Scope): readonly unknown[] {
  const { names, list, filter, source } = loop;
  const localsOf = (item: unknown) => {
    const locals = new Map<string, unknown>();
    assign(names, item, locals);
    return locals;
  };
  const items = within(source, () =>
    iterated(itemsOf(evaluate(list, outer))).filter(
      (item) => filter === undefined || isTrue(evaluate(filter, withLocals(outer, localsOf(item)))),
    ),
  );
  if (items.length === 0) {
    const locals = new Map<string, unknown>();
    return pieces(loop.otherwise, withLocals(outer, locals), locals);
  }
  return items.flatMap((item, index) => {
    const locals = localsOf(item);
    locals.set('loop', {
      index: index + 1,
      index0: index,
      revindex: items.length - index,
      revindex0: items.length - index - 1,
      // Not defined at the ends.
      previtem: items[index - 1],
      nextitem: items[index + 1],
      first: index === 0,
      last: index === items.length - 1,
      length: items.length,
    });
    return pieces(loop.body, withLocals(outer, locals), locals);
  });
}

function assign(names: readonly string[], value: unknown, locals: Map<string, unknown>): void {
  const [name] = names;
  if (names.length === 1 && name !== undefined) locals.set(name, value);
  else {
    const items = itemsOf(value);
    for (const [i, each] of names.entries()) locals.set(each, items[i]);
  }
}
