// The statements that use other files, and the blocks that one file overrides in another.
import { inputError, type PlayError } from '../../util/errors.ts';
import { called } from '../budget.ts';
import { evaluate } from '../evaluate.ts';
import { type Scope, withLocals } from '../scope.ts';
import type { Body, CodeOf, Node, Template } from '../syntax/syntax.ts';
import { currentTaint, taint } from '../taint.ts';
import { text } from '../values.ts';
import { assign, captured, type Frame, inner, type Page, type Piece, type Renderer, write } from './frame.ts';

/** Runs a template and those that it extends. The frame has its output and the variables of its top level. */
export function runPage(template: Template, outer: Scope, renderer: Renderer, output: Piece[] = []): Frame {
  const locals = new Map<string, unknown>();
  const page: Page = { scope: withLocals(outer, locals), blocks: new Map() };
  const frame = { renderer, page, scope: page.scope, locals, output };
  runChain(template, frame);
  return frame;
}

function runChain({ body, blocks }: Template, frame: Frame): void {
  const { page, locals } = frame;
  for (const [name, own] of blocks) page.blocks.set(name, [...(page.blocks.get(name) ?? []), own]);
  const self = [...page.blocks].map(([name, bodies]) => [name, () => blockText(bodies, frame)]);
  if (self.length > 0) locals.set('self', Object.fromEntries(self));
  frame.renderer.run(body, frame);
  const { parent } = page;
  page.parent = undefined;
  taint(page.parentTaint);
  if (parent !== undefined) called(() => runChain(parent, frame));
}

export function extend({ file }: CodeOf<'extends'>, frame: Frame): void {
  if (frame.page.parent)
    throw inputError('the template extends two templates', { next: 'remove one "extends"' });
  frame.page.parent = called(() => load(file, frame));
  frame.page.parentTaint = currentTaint();
}

export function runBlock({ name, isScoped }: CodeOf<'block'>, frame: Frame): void {
  const { blocks, scope } = frame.page;
  write(blockText(blocks.get(name) ?? [], isScoped ? frame : inner(frame, scope)), frame);
}

function blockText([body, ...overridden]: readonly Body[], frame: Frame): string {
  if (body === undefined)
    throw inputError('"super" is used in a block that does not override a parent block');
  return called(() =>
    captured(frame, (own) => {
      own.locals.set('super', () => blockText(overridden, frame));
      frame.renderer.run(body, own);
    }),
  );
}

export function include({ file, isOptional, hasContext }: CodeOf<'include'>, frame: Frame): void {
  called(() =>
    runPage(load(file, frame, isOptional), context(frame, hasContext), frame.renderer, frame.output),
  );
}

export function importNames({ file, names, hasContext }: CodeOf<'import'>, frame: Frame): void {
  const { locals, scope } = called(() =>
    runPage(load(file, frame), context(frame, hasContext), frame.renderer),
  );
  // Reading through the scope passes on the taint of a variable.
  const read = (name: string) => (locals.has(name) ? scope.read(name) : undefined);
  if (typeof names === 'string')
    assign(names, Object.fromEntries([...locals.keys()].map((name) => [name, read(name)])), frame);
  else for (const [name, alias] of names) assign(alias, read(name), frame);
}

function context({ scope }: Frame, hasContext: boolean): Scope {
  if (hasContext) return scope;
  return {
    ...scope,
    read: () => undefined,
    advice: () => 'pass it as an argument, or import this file "with context"',
  };
}

/** Of a list of names, the first file that exists. */
function load(file: Node, { scope, renderer }: Frame, isOptional = false): Template {
  const names = [evaluate(file, scope)].flat().map(text);
  for (const name of names) {
    const found = renderer.load(name);
    if (found !== undefined) return found;
  }
  if (isOptional) return { body: [], blocks: new Map() };
  throw noTemplate(names.join('" or "'));
}

export function noTemplate(name: string): PlayError {
  return inputError(`there is no template "${name}"`, {
    next: 'give its path relative to the directory of the template or of the playbook, or to "templates" in one of them',
  });
}
