import { factBook } from '../../inventory/facts/book.ts';
import { pythonLiteral } from '../../inventory/ini/python-literal.ts';
import type { Doubt, Vars } from '../../inventory/inventory.ts';
import { getters, settled, templatesOf } from '../../inventory/vars/evaluation.ts';
import {
  numberSource,
  numberWarning,
  octalText,
  TRAILING_ZERO,
} from '../../inventory/vars/special-numbers.ts';
import { hasTemplates } from '../../inventory/vars/templates.ts';
import { filePlace, type Place } from '../../util/errors.ts';
import { orUndefined } from '../../util/or-undefined.ts';
import { isQuantityName } from '../../util/text/quantity.ts';
import { isPlainObject } from '../../validation/mistakes/unknown-keys.ts';

/** A template or a specially written number, at any depth of a variable. */
interface Written {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly place: Place;
}

/** How the playbook uses a variable. */
export interface Usage {
  isReadByCode(name: string): boolean;
  /** Whether a schema or the files of a role give it a type, so that `8.0` is converted or rejected. */
  isTyped(name: string): boolean;
}

/** The values that are not what they look like: the version `8.0`, the number `0123`, and the list `"[{{ a }}]"`. */
export function valueDoubts(scopes: readonly Vars[], usage: Usage): readonly Doubt[] {
  const seen = new Set<Place>();
  return scopes.filter(hasTemplates).flatMap((vars) => {
    const all = Object.entries(Object.getOwnPropertyDescriptors(vars)).flatMap(([name, slot]) => {
      const get = slot.enumerable ? attempt(() => settled(slot)?.get) : undefined;
      const source = get && getters.get(get);
      if (!source || seen.has(source.where)) return [];
      seen.add(source.where);
      return partsOf({ path: [name], value: source.raw, place: source.where });
    });
    return all.flatMap((each) => {
      const problem = lostZero(each, all, usage) ?? listAsString(each, vars);
      const [variable = ''] = each.path;
      const text = problem
        ? `${each.path.join('.')} (${filePlace(each.place)}) ${problem}`
        : otherNumber(each);
      return text === undefined ? [] : { text, code: 'variable-value' as const, variable };
    });
  });
}

function partsOf(written: Written): readonly Written[] {
  const { path, value, place } = written;
  if (!Array.isArray(value) && !isPlainObject(value)) return [written];
  return [...templatesOf(value, place)].flatMap(([key, own]) =>
    partsOf({ path: [...path, String(key)], value: Reflect.get(value, key), place: own }),
  );
}

/** The mode `0644` is read as 644, which tasks and `chmod` take as the same mode. */
function otherNumber({ path, value, place }: Written): string | undefined {
  if (typeof value !== 'number' && typeof value !== 'string') return undefined;
  const isMode = octalText(place) !== undefined && /mode|mask|perm/i.test(path.join());
  return isMode ? undefined : numberWarning(path, value, place);
}

function lostZero(
  { path, value, place }: Written,
  all: readonly Written[],
  usage: Usage,
): string | undefined {
  const [name = ''] = path;
  const source = numberSource(place) ?? '';
  if (typeof value !== 'number' || !TRAILING_ZERO.test(source) || isQuantityName(path.join(' ')))
    return undefined;
  const isChecked = path.length === 1 && Number.isInteger(value);
  if (usage.isTyped(name) && (isChecked || !/version|release/i.test(path.join()))) return undefined;
  const aliases = all.filter(
    (each) => typeof each.value === 'string' && each.value.replaceAll(' ', '') === `{{${path.join('.')}}}`,
  );
  // Templates print 8.0 as it is written, and a role converts it for a variable of its own.
  const readers = [name, ...aliases.map((each) => each.path[0] ?? '').filter((each) => !usage.isTyped(each))];
  if (source.endsWith('.0') && !readers.some(usage.isReadByCode)) return undefined;
  return `is a number, so ${source} becomes ${value} in a string: write "${source}" for a version, or ${value} for a number`;
}

function listAsString({ path, value }: Written, vars: Vars): string | undefined {
  if (typeof value !== 'string' || !/^\[.*\]\s*$/s.test(value)) return undefined;
  const text = attempt(() => path.reduce<unknown>((part, key) => Reflect.get(Object(part), key), vars));
  // Ansible also leaves other text unchanged, such as an IPv6 address in brackets.
  if (typeof text !== 'string' || !Array.isArray(attempt(() => pythonLiteral(text.trim())))) return undefined;
  return 'is a string, but a list in Ansible before 2.19: write "{{ [a, b] }}" for a list, or "{{ [a, b] | to_json }}" for a string';
}

/** A variable that cannot be evaluated is reported by the task that uses it. */
function attempt<T>(read: () => T): T | undefined {
  return orUndefined(() => factBook().attempt(read).value);
}
