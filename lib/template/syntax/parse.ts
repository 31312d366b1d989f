import { inputError } from '../../util/errors.ts';
import { LIMITS, refuseDeep } from '../../util/limits.ts';
import { type Source, within } from '../errors.ts';
import { unsupported } from '../unsupported.ts';
import type { Dialect } from './dialect.ts';
import { Expressions } from './expressions.ts';
import { type Reader, type Section, statements } from './statements.ts';
import type { Body, Code, Part, Template } from './syntax.ts';
import { type Block, type Origin, splitBlocks } from './tokens.ts';

type Tag = Exclude<Block, { kind: 'text' }>;

/** Parses a Jinja template. @throws PlayError `input`, with a place if it has an origin */
export function parseTemplate(template: string, dialect: Dialect, origin?: Origin): Template {
  if (template.length > LIMITS.templateLength) {
    throw inputError(`the template has more than ${LIMITS.templateLength} characters`, {
      where: origin,
      next: origin ? 'split it' : 'split it, or mark the value as literal text with !unsafe',
    });
  }
  return new Parser(splitBlocks(template, dialect, origin)).whole();
}

class Parser {
  readonly #blocks: readonly Block[];
  readonly #named = new Map<string, Body>();
  #at = 0;
  #depth = 0;

  constructor(blocks: readonly Block[]) {
    this.#blocks = blocks;
  }

  whole(): Template {
    const body = this.#parts();
    const left = this.#blocks[this.#at];
    if (left === undefined || left.kind === 'text') return { body, blocks: this.#named };
    throw inputError(`the template has a "${keyword(left)}" without an opening tag`, {
      where: left.source.where,
      why: `in ${left.source.text}`,
    });
  }

  /** Reads up to a statement that ends or continues a block, such as `else`. */
  #parts(): Body {
    const parts: Part[] = [];
    for (;;) {
      const block = this.#blocks[this.#at];
      if (block === undefined) return parts;
      if (block.kind === 'statement' && /^(?:end|el)/.test(keyword(block))) return parts;
      this.#at += 1;
      refuseDeep(this.#depth, 'the template');
      this.#depth += 1;
      if (block.kind === 'text') parts.push(block);
      else parts.push({ ...within(block.source, () => this.#code(block)), source: block.source });
      this.#depth -= 1;
    }
  }

  #code({ kind, tokens, source }: Tag): Code {
    const words = new Expressions(tokens);
    const name = kind === 'output' ? 'print' : words.name();
    const statement = Object.hasOwn(statements, name) ? statements[name] : undefined;
    if (statement === undefined) throw unsupported('template statement', name, Object.keys(statements));
    const start = this.#at;
    const reader: Reader = {
      source,
      blocks: this.#named,
      section: (...others) => this.#section([`end${name}`, ...others], source),
      names: () => namesIn(this.#blocks.slice(start, this.#at)),
    };
    const code = statement(words, reader);
    words.end();
    return code;
  }

  #section(ends: readonly string[], start: Source): Section {
    const body = this.#parts();
    const block = this.#blocks[this.#at];
    if (block === undefined || block.kind === 'text')
      throw inputError(`the template has no {% ${ends[0]} %}`, { why: `for ${start.text}` });
    this.#at += 1;
    const { source } = block;
    const words = new Expressions(block.tokens);
    return within(source, () => {
      const end = words.name();
      if (!ends.includes(end))
        throw inputError(`the template has a "${end}" in the wrong place`, {
          why: `in the block of ${start.text}`,
        });
      const test = end === 'elif' ? words.list() : undefined;
      if (end === 'endblock' && words.peek().kind === 'name') words.next();
      words.end();
      return { body, end, test, source };
    });
  }
}

function keyword({ tokens }: Tag): string {
  return tokens[0]?.text ?? '';
}

function namesIn(blocks: readonly Block[]): ReadonlySet<string> {
  const tokens = blocks.flatMap((block) => (block.kind === 'text' ? [] : block.tokens));
  return new Set(tokens.filter(({ kind }) => kind === 'name').map(({ text }) => text));
}
