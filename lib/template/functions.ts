import { inputError } from '../util/errors.ts';
import { LIMITS } from '../util/limits.ts';
import { counted, joinTexts } from './budget.ts';
import type { Arguments } from './operations.ts';
import type { Scope } from './scope.ts';
import { unsupported } from './unsupported.ts';
import { entriesOf, isTrue, itemsOf, kindOf, mapOf, numberOf, text, Undefined } from './values.ts';

/** Calls `range`, `dict`, `lookup` or `query`. @throws PlayError `input` for other functions */
export function callFunction(name: string, args: Arguments, scope: Scope): unknown {
  if (name === 'range') return range(args.positional.map(numberOf));
  if (name === 'dict') {
    return Object.fromEntries([...args.positional.flatMap(pairsOf), ...args.named]);
  }
  if (name === 'lookup') return joined(lookup(args, scope), args);
  if (name === 'query' || name === 'q') return lookup(args, scope);
  throw unsupported('template function', name, ['range', 'dict', 'lookup', 'query']);
}

/** The entries of a map, or of a list of pairs: `dict(names | zip(ports))`. */
function pairsOf(value: unknown): readonly (readonly [string, unknown])[] {
  if (!Array.isArray(value)) return entriesOf(mapOf(value));
  return value.map((pair) => {
    const [key, item, ...others] = itemsOf(pair);
    if (item !== undefined && others.length === 0) return [text(key), item];
    throw inputError('"dict" needs a map or a list of pairs', { next: 'dict(names | zip(ports))' });
  });
}

function range(bounds: readonly number[]): readonly number[] {
  const [start = 0, end = 0, step = 1] = bounds.length === 1 ? [0, ...bounds] : bounds;
  if (step === 0) throw inputError('the step of "range" is 0');
  const length = Math.max(0, Math.ceil((end - start) / step));
  if (length <= LIMITS.templateItems) return Array.from({ length }, (_, i) => start + i * step);
  throw inputError(`"range" has more than ${LIMITS.templateItems} items`);
}

/** The values that a lookup finds, one for each term. */
function lookup({ positional: [kind, ...terms], named }: Arguments, scope: Scope): readonly unknown[] {
  const plugin = text(kind).replace(/^ansible\.builtin\./, '');
  const words = terms.flatMap((term) => (Array.isArray(term) ? itemsOf(term) : [term])).map(text);
  if (plugin === 'env') return words.map((word) => process.env[word] ?? named.get('default') ?? '');
  if (plugin === 'file') {
    return words.map((word) => {
      const content = counted(scope.file(word));
      const started = isTrue(named.get('lstrip') ?? false) ? content.trimStart() : content;
      return isTrue(named.get('rstrip') ?? true) ? started.trimEnd() : started;
    });
  }
  if (plugin === 'vars') {
    return words.map((word) => {
      const value = scope.read(word);
      const otherwise = value === undefined || value instanceof Undefined ? named.get('default') : value;
      if (otherwise === undefined) {
        throw inputError(`"${word}" is not defined`, {
          next:
            scope.advice(word) ?? `define it, or give it a default: lookup('vars', '${word}', default='')`,
        });
      }
      return otherwise;
    });
  }
  throw unsupported('lookup', plugin, ['env', 'file', 'vars']);
}

/** As in Ansible, several texts become one with commas; other values stay a list. */
function joined(values: readonly unknown[], { named }: Arguments): unknown {
  if (isTrue(named.get('wantlist') ?? false)) return values;
  if (values.length === 1) return values[0];
  return values.every((value) => kindOf(value) === 'a string') ? joinTexts(values.map(text), ',') : values;
}
