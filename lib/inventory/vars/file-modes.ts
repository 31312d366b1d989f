import type { Place } from '../../util/errors.ts';
import type { Entry, Value } from '../inventory.ts';
import { templatesIn } from './evaluation.ts';
import { octalText } from './special-numbers.ts';

/** The variable with each number such as `0640` as text, at any depth: in a role's files it is a mode, which tasks take as text. */
export function withModesAsText(entry: Entry): Entry {
  return { ...entry, value: converted(entry.value, entry.template) };
}

/** Lists and maps are changed in place, because their templates and places are known by their identity. */
function converted(value: Value, place: Place | undefined): Value {
  if (typeof value === 'number') return (place && octalText(place)) ?? value;
  if (typeof value === 'object' && value !== null)
    for (const [key, own] of templatesIn.get(value) ?? [])
      Reflect.set(value, key, converted(Reflect.get(value, key), own));
  return value;
}
