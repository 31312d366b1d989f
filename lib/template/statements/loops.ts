import { called, iterated } from '../budget.ts';
import { isUndefinedError } from '../errors.ts';
import { CALL, evaluate } from '../evaluate.ts';
import type { Arguments, Callable } from '../operations.ts';
import { isEqual } from '../python/compare.ts';
import type { CodeOf } from '../syntax/syntax.ts';
import { isTrue, itemsOf } from '../values.ts';
import { assign, captured, type Frame, inner } from './frame.ts';

/** Runs a `for` over a list. */
export function runLoop(loop: CodeOf<'for'>, list: unknown, frame: Frame, depth = 1): void {
  const { target, filter } = loop;
  const frameOf = (item: unknown) => assign(target, item, inner(frame));
  const items = new Items(
    iterated(itemsOf(list)).slice(),
    (item) => filter === undefined || isTrue(evaluate(filter, frameOf(item).scope)),
  );
  let last: unknown = null;
  const changed: Callable = ({ positional }) => {
    const before = last;
    last = positional;
    return !isEqual(before, positional);
  };
  const again: Callable = ({ positional: [children] }) =>
    called(() => captured(frame, (own) => runLoop(loop, children, own, depth + 1)));
  const common = { depth, depth0: depth - 1, changed, [CALL]: loop.isRecursive ? again : undefined };
  let missing: unknown;
  for (let index = 0; items.has(index); index += 1) {
    const own = frameOf(items.at(index));
    const read = (name: string) =>
      name === 'loop' ? Object.assign(position(items, index), common) : own.scope.read(name);
    try {
      frame.renderer.run(loop.body, { ...own, scope: { ...own.scope, read } });
    } catch (thrown) {
      // A loop over hosts goes on, so that the facts of all of them are read at the same time.
      if (!isUndefinedError(thrown) || !frame.scope.isIncomplete?.()) throw thrown;
      missing ??= thrown;
    }
  }
  if (missing !== undefined) throw missing;
  if (!items.has(0)) frame.renderer.run(loop.otherwise, inner(frame));
}

function position(items: Items, index: number): object {
  return {
    index: index + 1,
    index0: index,
    first: index === 0,
    previtem: items.at(index - 1),
    cycle: ({ positional }: Arguments) => positional[index % positional.length],
    get nextitem() {
      return items.at(index + 1);
    },
    get last() {
      return !items.has(index + 1);
    },
    get length() {
      return items.length;
    },
    get revindex() {
      return items.length - index;
    },
    get revindex0() {
      return items.length - index - 1;
    },
  };
}

/** The items that pass the test of a loop. Each is tested as late as possible: the body can change what the test reads. */
class Items {
  readonly #all: readonly unknown[];
  readonly #test: (item: unknown) => boolean;
  readonly #passed: unknown[] = [];
  #tested = 0;

  constructor(all: readonly unknown[], test: (item: unknown) => boolean) {
    this.#all = all;
    this.#test = test;
  }

  has(index: number): boolean {
    while (this.#passed.length <= index && this.#tested < this.#all.length) {
      const item = this.#all[this.#tested++];
      if (this.#test(item)) this.#passed.push(item);
    }
    return index < this.#passed.length;
  }

  at(index: number): unknown {
    return this.has(index) ? this.#passed[index] : undefined;
  }

  get length(): number {
    this.has(this.#all.length);
    return this.#passed.length;
  }
}
