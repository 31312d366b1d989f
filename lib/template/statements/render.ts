import { copied, ITEM, spend } from '../budget.ts';
import { within } from '../errors.ts';
import { evaluate } from '../evaluate.ts';
import { isMet } from '../false-text.ts';
import { setAttribute } from '../python/mutable.ts';
import { BODY, type Body, type Code, type CodeOf, type Node, type Part } from '../syntax/syntax.ts';
import { isolated } from '../taint.ts';
import { finished } from '../values.ts';
import { assign, captured, type Frame, inner, write, writeLiteral } from './frame.ts';
import { runLoop } from './loops.ts';
import { callWithBody, macroOf } from './macros.ts';
import { extend, importNames, include, runBlock } from './pages.ts';

/** After `extends`, these are left out. */
const WRITERS = new Set<Part['kind']>(['text', 'output', 'block']);

/** Adds the pieces of a body to the frame's output. */
export function run(body: Body, frame: Frame): void {
  for (const part of body) {
    // A piece is in several lists before it is joined.
    spend(3 * ITEM);
    if (frame.page.parent && !frame.isCaptured && WRITERS.has(part.kind)) continue;
    if (part.kind === 'text') writeLiteral(part.text, frame);
    else within(part.source, () => isolated(() => execute(part, frame)));
  }
}

function execute(code: Code, frame: Frame): unknown {
  const { scope } = frame;
  switch (code.kind) {
    case 'output':
      return write(finished(copied(withBody(code.of, code.body, frame)), false), frame);
    case 'if': {
      const branch = code.branches.find(
        ({ test, source }) => test === undefined || within(source, () => isMet(test, evaluate(test, scope))),
      );
      return run(branch?.body ?? [], frame);
    }
    case 'for':
      return runLoop(code, evaluate(code.list, scope), frame);
    case 'set':
      return set(code, frame);
    case 'do':
      return evaluate(code.of, scope);
    case 'with': {
      const own = inner(frame);
      for (const [target, value] of code.values) assign(target, evaluate(value, scope), own);
      return run(code.body, own);
    }
    case 'macro':
      return assign(code.macro.name, macroOf(code.macro, frame), frame);
    case 'call':
      return write(callWithBody(code, frame), frame);
    case 'include':
      return include(code, frame);
    case 'import':
      return importNames(code, frame);
    case 'extends':
      return extend(code, frame);
    case 'block':
      return runBlock(code, frame);
  }
}

function set({ target, attribute, to, body }: CodeOf<'set'>, frame: Frame): void {
  const found = withBody(to, body, frame);
  // The filter saves the copy, which matters only for a list that can be changed by its name.
  const value = to.kind === 'filter' && to.name === 'list' && Array.isArray(found) ? [...found] : found;
  if (attribute === undefined) assign(target, value, frame);
  else setAttribute(frame.scope.read(String(target)), attribute, value);
}

/** The value of an expression that may filter the text of a body. */
function withBody(node: Node, body: Body | undefined, frame: Frame): unknown {
  if (body === undefined) return evaluate(node, frame.scope);
  const text = captured(frame, (own) => run(body, own));
  return evaluate(node, assign(BODY, text, inner(frame)).scope);
}
