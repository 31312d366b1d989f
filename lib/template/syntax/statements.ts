import { inputError } from '../../util/errors.ts';
import type { Source } from '../errors.ts';
import type { Expressions } from './expressions.ts';
import { BODY, type Body, type Branch, type Code, type Macro, type Node } from './syntax.ts';

/** A body, and the statement that ends it. */
export interface Section {
  readonly body: Body;
  readonly end: string;
  /** Of an `elif`. */
  readonly test: Node | undefined;
  readonly source: Source;
}

/** Reads what follows a statement. */
export interface Reader {
  readonly source: Source;
  readonly blocks: Map<string, Body>;
  /** Reads up to the statement's end, or up to one of these. */
  section(...others: readonly string[]): Section;
  /** The names in the sections that were read. */
  names(): ReadonlySet<string>;
}

const TEXT: Node = { kind: 'name', name: BODY };

/** The grammar of each statement, after its keyword. */
export const statements: Readonly<Record<string, (words: Expressions, reader: Reader) => Code>> = {
  if(words, reader) {
    const branches: Branch[] = [];
    let start: Omit<Section, 'body'> = { end: 'if', test: words.list(), source: reader.source };
    while (start.end !== 'endif') {
      const section = start.end === 'else' ? reader.section() : reader.section('elif', 'else');
      branches.push({ test: start.test, source: start.source, body: section.body });
      start = section;
    }
    return { kind: 'if', branches };
  },
  for(words, reader) {
    const target = words.target();
    words.expect('in');
    const list = words.list(false);
    const filter = words.skip('if') ? words.expression() : undefined;
    const isRecursive = words.skip('recursive') !== undefined;
    const { body, end } = reader.section('else');
    const otherwise = end === 'else' ? reader.section().body : [];
    return { kind: 'for', target, list, filter, isRecursive, body, otherwise };
  },
  set(words, reader) {
    const target = words.target();
    const attribute = words.skip('.') && words.name();
    if (words.peek().kind === 'end' || words.isSign('|'))
      return { kind: 'set', target, attribute, to: words.filtered(TEXT), body: reader.section().body };
    words.expect('=');
    return { kind: 'set', target, attribute, to: words.list() };
  },
  with(words, reader) {
    const value = () => {
      const target = words.target();
      words.expect('=');
      return [target, words.expression()] as const;
    };
    const values = words.peek().kind === 'end' ? [] : words.separated(value);
    return { kind: 'with', values, body: reader.section().body };
  },
  do: (words) => ({ kind: 'do', of: words.list() }),
  print: (words) => ({ kind: 'output', of: words.list() }),
  filter: (words, reader) => ({
    kind: 'output',
    of: words.filtered(words.filter(TEXT)),
    body: reader.section().body,
  }),
  macro: (words, reader) => ({ kind: 'macro', macro: macro(words.name(), parameters(words), reader) }),
  call(words, reader) {
    const own = words.isSign('(') ? parameters(words) : [];
    const call = words.expression();
    if (call.kind !== 'call') throw words.unexpected('"("');
    return { kind: 'call', call, caller: macro('caller', own, reader) };
  },
  include(words) {
    const file = words.expression();
    const isOptional = words.skip('ignore') !== undefined;
    if (isOptional) words.expect('missing');
    return { kind: 'include', file, isOptional, hasContext: hasContext(words, true) };
  },
  import(words) {
    const file = words.expression();
    words.expect('as');
    return { kind: 'import', file, names: words.name(), hasContext: hasContext(words, false) };
  },
  from(words) {
    const file = words.expression();
    words.expect('import');
    const names = words.separated(() => {
      const name = words.name();
      return [name, words.skip('as') ? words.name() : name] as const;
    });
    return { kind: 'import', file, names, hasContext: hasContext(words, false) };
  },
  extends: (words) => ({ kind: 'extends', file: words.expression() }),
  block(words, reader) {
    const name = words.name();
    const { body } = reader.section();
    if (reader.blocks.has(name))
      throw inputError(`the template has two blocks "${name}"`, { next: 'rename one of them' });
    reader.blocks.set(name, body);
    return { kind: 'block', name, isScoped: words.skip('scoped') !== undefined };
  },
};

function parameters(words: Expressions): Macro['parameters'] {
  words.expect('(');
  return words.until(')', () => [words.name(), words.skip('=') ? words.expression() : undefined] as const);
}

function macro(name: string, parameters: Macro['parameters'], reader: Reader): Macro {
  return { name, parameters, body: reader.section().body, uses: reader.names() };
}

function hasContext(words: Expressions, usual: boolean): boolean {
  const word = words.skip('with', 'without');
  if (word === undefined) return usual;
  words.expect('context');
  return word === 'with';
}
