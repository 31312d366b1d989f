import { inputError } from '../util/errors.ts';
import { counted, lettersOf, recounted } from './budget.ts';
import { undefinedError } from './errors.ts';
import { isMet } from './false-text.ts';
import { dataFilters, mapFilters } from './filters/data-filters.ts';
import { formatFilters } from './filters/format-filters.ts';
import { itemFilters } from './filters/item-filters.ts';
import { layoutFilters } from './filters/layout-filters.ts';
import { listFilters } from './filters/list-filters.ts';
import { numberFilters } from './filters/number-filters.ts';
import { member } from './filters/paths.ts';
import { textFilters } from './filters/text-filters.ts';
import { urlFilters } from './filters/url-filters.ts';
import { callFunction } from './functions.ts';
import { type Arguments, type Operations, run } from './operations.ts';
import { calculate } from './python/arithmetic.ts';
import { compares } from './python/compare.ts';
import { callMethod } from './python/methods.ts';
import type { Scope } from './scope.ts';
import type { Args, Node } from './syntax/syntax.ts';
import { trackRead } from './taint.ts';
import { tests } from './tests.ts';
import { unsupported } from './unsupported.ts';
import {
  BLANK,
  entriesOf,
  isMap,
  isTrue,
  itemsOf,
  mapFrom,
  mapOf,
  numberOf,
  plain,
  text,
  Undefined,
  valueAt,
} from './values.ts';

const filters = {
  ...textFilters,
  ...layoutFilters,
  ...urlFilters,
  ...listFilters,
  ...dataFilters,
  ...numberFilters,
  ...formatFilters,
};
const specialFilters = { ...itemFilters, ...mapFilters };

/** The names of all filters and tests. */
export const supported = {
  filters: [...Object.keys(filters), ...Object.keys(specialFilters)].sort(),
  tests: Object.keys(tests).sort(),
};

const BUILTIN = /^ansible\.builtin\./;
/** The key of what is called if a map is called, such as `loop`. */
export const CALL = '__call__';

/** Filters and tests by name. @throws PlayError `input` for an unknown name */
const operations: Operations = {
  filter(written, value, args) {
    const name = written.replace(BUILTIN, '');
    const special = Object.hasOwn(specialFilters, name) ? specialFilters[name] : undefined;
    if (special !== undefined) return counted(special(value, args, operations));
    const filter = Object.hasOwn(filters, name) ? filters[name] : undefined;
    if (filter !== undefined) return counted(run(filter, name, value, args));
    throw unsupported('template filter', name, supported.filters);
  },
  test(written, value, args) {
    const name = written.replace(BUILTIN, '');
    const test = Object.hasOwn(tests, name) ? tests[name] : undefined;
    if (test === undefined) throw unsupported('template test', name, supported.tests);
    return isTrue(run(test, name, value, args));
  },
};

/** The kinds that make a new value. Filters are counted where they are called. */
const MAKERS = new Set<Node['kind']>(['list', 'map', 'slice', 'call', 'binary']);

/** The value of an expression. @throws PlayError `input` without a place */
export function evaluate(node: Node, scope: Scope): unknown {
  const value = compute(node, scope);
  return MAKERS.has(node.kind) ? counted(value) : value;
}

function compute(node: Node, scope: Scope): unknown {
  const value = (each: Node) => recounted(evaluate(each, scope));
  switch (node.kind) {
    case 'literal':
      return node.value;
    case 'name':
      return variable(node.name, scope);
    case 'list':
      return node.items.map(value);
    case 'map':
      return mapFrom(node.entries.map(([key, item]) => [value(key), value(item)]));
    case 'member':
      return member(evaluate(node.of, scope), value(node.key), describe(node));
    case 'slice':
      return slice(
        plain(value(node.of)),
        node.bounds.map((bound) => bound && value(bound)),
      );
    case 'call':
      return call(node.of, argumentsOf(node.args, scope), scope);
    case 'filter': {
      const subject = value(node.of);
      if (node.name.endsWith('ternary') && typeof subject === 'string') isMet(node.of, subject);
      return operations.filter(node.name, subject, argumentsOf(node.args, scope));
    }
    case 'test':
      return operations.test(node.name, value(node.of), argumentsOf(node.args, scope)) !== node.isNegated;
    case 'sign':
      if (node.sign === 'not') return !isMet(node.of, value(node.of));
      return calculate(node.sign, 0, value(node.of));
    case 'binary':
      return binary(node.sign, node.left, node.right, value);
    case 'compare': {
      let left = value(node.first);
      return node.rest.every(({ sign, right: written }) => {
        const right = value(written);
        const holds = compares(sign, left, right);
        left = right;
        return holds;
      });
    }
    case 'choice':
      if (isMet(node.test, value(node.test))) return value(node.value);
      if (node.otherwise !== undefined) return value(node.otherwise);
      return BLANK;
  }
}

function variable(name: string, scope: Scope): unknown {
  const value = scope.read(name);
  trackRead(value);
  if (value !== undefined) return value;
  return new Undefined(() => undefinedError(`"${name}" is not defined`, scope.advice(name)));
}

/** `and` and `or` return one of their sides, as in Python. */
function binary(sign: string, left: Node, right: Node, value: (node: Node) => unknown): unknown {
  const first = value(left);
  if (sign === 'and') return isMet(left, first) ? value(right) : first;
  if (sign === 'or') return isMet(left, first) ? first : value(right);
  return calculate(sign, first, value(right));
}

function call(of: Node, args: Arguments, scope: Scope): unknown {
  if (of.kind === 'member') {
    const [owner, name] = [evaluate(of.of, scope), text(evaluate(of.key, scope))];
    const own = isMap(owner) ? valueAt(owner, name) : undefined;
    return typeof own === 'function' ? own(args) : callMethod(owner, name, args);
  }
  const value = evaluate(of, scope);
  const own = isMap(value) ? valueAt(value, CALL) : value;
  if (typeof own === 'function') return own(args);
  if (of.kind === 'name') return callFunction(of.name, args, scope);
  throw inputError(`${describe(of)} is not a function`);
}

function argumentsOf({ positional, named, spread = {} }: Args, scope: Scope): Arguments {
  const value = (node: Node) => recounted(evaluate(node, scope));
  const { '*': list, '**': map } = spread;
  return {
    positional: [...positional.map(value), ...(list ? itemsOf(value(list)) : [])],
    named: new Map([
      ...named.map(([name, node]) => [name, value(node)] as const),
      ...(map ? entriesOf(mapOf(value(map))) : []),
    ]),
  };
}

function slice(value: unknown, bounds: readonly unknown[]): unknown {
  if (typeof value !== 'string' && !Array.isArray(value))
    throw inputError('only a list or a string can be sliced');
  const items: readonly unknown[] = typeof value === 'string' ? lettersOf(value) : value;
  const [from, to, by] = bounds.map((bound) =>
    bound === undefined || bound === null ? undefined : numberOf(bound),
  );
  const step = by ?? 1;
  if (step === 0) throw inputError('the step of a slice is 0');
  if (!Number.isInteger(step)) throw inputError('the step of a slice is not a whole number');
  const isForward = step > 0;
  const limit = (bound: number | undefined, otherwise: number) => {
    if (bound === undefined) return otherwise;
    const index = bound < 0 ? bound + items.length : bound;
    return Math.min(Math.max(index, isForward ? 0 : -1), isForward ? items.length : items.length - 1);
  };
  const end = limit(to, isForward ? items.length : -1);
  const found: unknown[] = [];
  for (let i = limit(from, isForward ? 0 : items.length - 1); isForward ? i < end : i > end; i += step) {
    found.push(items[i]);
  }
  return typeof value === 'string' ? found.join('') : found;
}

/** A path as it was written, for errors: `"db.port"`. */
function describe(node: Node): string {
  const path = (each: Node): string => {
    if (each.kind === 'name') return each.name;
    if (each.kind !== 'member') return '…';
    if (each.dotted) return `${path(each.of)}.${each.key.kind === 'literal' ? each.key.value : '…'}`;
    return `${path(each.of)}[${each.key.kind === 'literal' ? JSON.stringify(each.key.value) : path(each.key)}]`;
  };
  return `"${path(node)}"`;
}
