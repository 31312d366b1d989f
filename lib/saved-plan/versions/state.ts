import { isPlainObject } from '../../model/mistakes/unknown-keys.ts';
import { hashOf } from '../../run/predict/basis.ts';

/** The search ends after so many forms of one state, or so many characters of their texts. */
const MOST = { forms: 20_000, characters: 200_000_000 };

/**
 * The hashes that another ts-play may have of this state. Task types read more of a host from release to release, so these are
 * the state itself and the state without some of its fields, the likely ones first.
 */
export function* stateHashes(state: unknown): Iterable<string> {
  yield hashOf(state);
  // The first plans had only one field of some states, or the fields in another order.
  if (isPlainObject(state)) yield* Object.values(state).map(hashOf);
  const names = new Set<string>();
  let size = 1;
  visit(state, (name, value) => {
    names.add(name);
    size += name.length + (typeof value === 'string' ? value.length : 0);
  });
  let left = Math.min(MOST.forms, MOST.characters / size);
  for (let count = 0; count < names.size; count += 1)
    for (const dropped of choices([...names], count)) {
      const form = without(dropped, state);
      yield hashOf(form);
      if (isPlainObject(form)) yield hashOf(Object.fromEntries(Object.entries(form).reverse()));
      left -= 2;
      if (left < 0) return;
    }
}

function visit(value: unknown, onField: (name: string, value: unknown) => void): void {
  if (Array.isArray(value)) for (const item of value) visit(item, onField);
  for (const [name, field] of isPlainObject(value) ? Object.entries(value) : []) {
    onField(name, field);
    visit(field, onField);
  }
}

function without(names: readonly string[], value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => without(names, item));
  if (!isPlainObject(value)) return value;
  const kept = Object.entries(value).filter(([name]) => !names.includes(name));
  return Object.fromEntries(kept.map(([name, field]) => [name, without(names, field)]));
}

function* choices(names: readonly string[], count: number): Iterable<readonly string[]> {
  if (count === 0) yield [];
  else
    for (const [at, name] of names.entries())
      for (const rest of choices(names.slice(at + 1), count - 1)) yield [name, ...rest];
}
