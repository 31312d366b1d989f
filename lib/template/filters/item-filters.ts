import { inputError } from '../../util/errors.ts';
import type { Arguments, Operations, Special } from '../operations.ts';
import { isTrue, itemsOf, Undefined } from '../values.ts';
import { attribute } from './paths.ts';

/** Filters that apply another filter or a test to each item. */
export const itemFilters: Readonly<Record<string, Special>> = {
  map(value, args, operations) {
    const path = args.named.get('attribute');
    const fallback = args.named.get('default');
    if (path !== undefined) {
      return filteredItems(value).map((item) => {
        const found = attribute(item, path);
        return found instanceof Undefined && fallback !== undefined ? fallback : found;
      });
    }
    const { name, rest } = operationOf('map', args);
    return filteredItems(value).map((item) => operations.filter(name, item, rest));
  },
  select: (value, args, operations) => chosen(value, args, operations, true, false),
  reject: (value, args, operations) => chosen(value, args, operations, false, false),
  selectattr: (value, args, operations) => chosen(value, args, operations, true, true),
  rejectattr: (value, args, operations) => chosen(value, args, operations, false, true),
};

function chosen(
  value: unknown,
  args: Arguments,
  operations: Operations,
  wanted: boolean,
  hasPath: boolean,
): readonly unknown[] {
  const [path, ...others] = args.positional;
  if (hasPath && path === undefined)
    throw inputError('selectattr and rejectattr need the name of an attribute');
  const { positional } = hasPath ? { positional: others } : args;
  return filteredItems(value).filter((item) => {
    const subject = hasPath ? attribute(item, path) : item;
    if (positional.length === 0) return isTrue(subject) === wanted;
    const { name, rest } = operationOf('select', { ...args, positional });
    return operations.test(name, subject, rest) === wanted;
  });
}

/** For these filters, none and false are empty lists. */
function filteredItems(value: unknown): readonly unknown[] {
  return value === null || value === false || value === 0 ? [] : itemsOf(value);
}

function operationOf(filter: string, { positional: [name, ...positional], named }: Arguments) {
  if (typeof name !== 'string') throw inputError(`"${filter}" needs the name of a filter or test`);
  return { name, rest: { positional, named } };
}
