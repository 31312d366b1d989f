import { inputError } from '../../util/errors.ts';
import { LIMITS, refuseDeep } from '../../util/limits.ts';
import { within } from '../errors.ts';
import { Expressions } from './expressions.ts';
import type { Branch, Part } from './syntax.ts';
import { type Block, splitBlocks } from './tokens.ts';

type Code = Exclude<Block, { kind: 'text' }>;

/**
 * Parses a Jinja template. Supported statements: `if`, `for`, `set` and `raw`.
 * @throws PlayError `input` without a place
 */
export function parseTemplate(template: string): readonly Part[] {
  if (template.length > LIMITS.templateLength) {
    throw inputError(`the template has more than ${LIMITS.templateLength} characters`, {
      next: 'split it, or mark the value as literal text with !unsafe',
    });
  }
  return new Parser(splitBlocks(template)).whole();
}

class Parser {
  readonly #blocks: readonly Block[];
  #at = 0;
  #depth = 0;

  constructor(blocks: readonly Block[]) {
    this.#blocks = blocks;
  }

  whole(): readonly Part[] {
    const parts = this.#parts();
    const left = this.#blocks[this.#at];
    if (left === undefined || left.kind === 'text') return parts;
    throw inputError(`the template has a "${keyword(left)}" without its beginning`, {
      why: `in ${left.source}`,
    });
  }

  /** Reads up to a statement that ends or continues a block, such as `else`. */
  #parts(): readonly Part[] {
    const parts: Part[] = [];
    for (;;) {
      const block = this.#blocks[this.#at];
      if (block === undefined) return parts;
      if (block.kind === 'statement' && /^(?:end|el)/.test(keyword(block))) return parts;
      this.#at += 1;
      refuseDeep(this.#depth, 'the template');
      this.#depth += 1;
      parts.push(block.kind === 'text' ? block : within(block.source, () => this.#code(block)));
      this.#depth -= 1;
    }
  }

  #code(block: Code): Part {
    const { source } = block;
    const words = new Expressions(block.tokens);
    if (block.kind === 'output') {
      const of = words.list();
      words.end();
      return { kind: 'output', of, source };
    }
    const name = words.name();
    if (name === 'if') return this.#if(words, block);
    if (name === 'for') return this.#for(words, block);
    if (name === 'set') {
      const names = words.names();
      words.expect('=');
      const to = words.list();
      words.end();
      return { kind: 'set', names, to, source };
    }
    throw inputError(`the template statement "${name}" is not supported`, {
      next: 'use if, for, set or raw, or write the value in another way',
    });
  }

  #if(words: Expressions, { source }: Code): Part {
    const test = words.expression();
    words.end();
    const branches: Branch[] = [{ test, body: this.#parts(), source }];
    for (;;) {
      const { name, words: rest, source: own } = this.#continuation('endif', source);
      if (name === 'endif') return { kind: 'if', branches };
      if (name !== 'elif' && name !== 'else') throw misplaced(name, source);
      const next = name === 'elif' ? rest.expression() : undefined;
      rest.end();
      branches.push({ test: next, body: this.#parts(), source: own });
    }
  }

  #for(words: Expressions, { source }: Code): Part {
    const names = words.names();
    words.expect('in');
    const list = words.expression(false);
    const filter = words.skip('if') === undefined ? undefined : words.expression();
    words.end();
    const body = this.#parts();
    let end = this.#continuation('endfor', source);
    let otherwise: readonly Part[] = [];
    if (end.name === 'else') {
      otherwise = this.#parts();
      end = this.#continuation('endfor', source);
    }
    if (end.name !== 'endfor') throw misplaced(end.name, source);
    return { kind: 'for', names, list, filter, body, otherwise, source };
  }

  /** The statement after the body of a block. */
  #continuation(end: string, source: string) {
    const block = this.#blocks[this.#at];
    if (block === undefined || block.kind === 'text') {
      throw inputError(`the template has no {% ${end} %}`, { why: `for ${source}` });
    }
    this.#at += 1;
    const words = new Expressions(block.tokens);
    return { name: words.name(), words, source: block.source };
  }
}

function keyword({ tokens }: Code): string {
  return tokens[0]?.text ?? '';
}

function misplaced(name: string, source: string) {
  return inputError(`the template has a "${name}" in the wrong place`, { why: `in the block of ${source}` });
}
