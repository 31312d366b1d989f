// Checks the options that a program passes. Unlike the arguments of a task, they are not converted.
import { inputError } from '../errors.ts';
import { isMap } from '../is-map.ts';
import { Mistakes } from '../mistakes.ts';
import { didYouMean } from '../text/nearest.ts';
import { SCALARS } from './scalars.ts';
import { describeShape, type ObjectShape, type Shape } from './shape.ts';

/** The shape of an interface. If the compiler misses a field, run `npm run generate`. */
export interface ShapeOf<T> extends ObjectShape {
  readonly fields: { readonly [Key in keyof T & string]-?: Shape };
}

/** Whether a value has a shape. Of an object, only the required keys are checked. */
export function hasShape(value: unknown, shape: Shape = []): boolean {
  return shape.some((member) => {
    if (typeof member === 'string') return SCALARS[member].accepts(value);
    if ('literal' in member) return value === member.literal;
    if ('items' in member) return Array.isArray(value) && value.every((item) => hasShape(item, member.items));
    return isMap(value) && (member.required ?? []).every((key) => key in value);
  });
}

/** The keys that don't fit, each with what its value must be; an unknown key has nothing. Undefined counts as missing. */
export function misfitsOf(
  given: object,
  { fields, required = [] }: ObjectShape,
): readonly (readonly [name: string, mustBe: string | undefined])[] {
  return [...new Set([...required, ...Object.keys(given)])].flatMap((name) => {
    const value: unknown = Reflect.get(given, name);
    const shape = Object.hasOwn(fields, name) ? fields[name] : undefined;
    if ((value === undefined && !required.includes(name)) || hasShape(value, shape)) return [];
    return [[name, shape && describeShape(shape)] as const];
  });
}

/** The advice for a name that an earlier release may have had. */
export const AFTER_UPGRADE = 'after an upgrade, follow the upgrade steps in CHANGELOG.md of ts-play';

/** What to do about an unknown option or setting, which an earlier release may have had. @param kind such as `options` */
export function adviceFor(name: string, names: readonly string[], kind: string): string {
  return didYouMean(name, names) ?? `remove it; ${AFTER_UPGRADE}\nthe ${kind} are: ${names.join(', ')}`;
}

/**
 * No error shows a value, which may be secret.
 * @param owner what has the options, as in `a run`
 * @param advice what to do about a wrong value, by option
 * @throws PlayError `input` with all unknown, missing and wrong options
 */
export function checkOptions<T>(
  given: T,
  owner: string,
  shape: ShapeOf<NoInfer<T>>,
  advice: Readonly<Record<string, string>> = {},
): void {
  if (typeof given !== 'object' || given === null)
    throw inputError(`the options of ${owner} must be an object`);
  const mistakes = new Mistakes();
  for (const [name, mustBe] of misfitsOf(given, shape)) {
    const names = Object.keys(shape.fields).filter((each) => !shape.internal?.includes(each));
    const [what, next] =
      mustBe !== undefined
        ? [`the option ${name} of ${owner} must be ${mustBe}`, advice[name]]
        : /^(dry|noop|check)/i.test(name) && names.includes('check')
          ? [`${owner} has no option ${name}, but it has check`, 'write check: true']
          : [`${owner} has no option ${name}`, adviceFor(name, names, 'options')];
    mistakes.add(inputError(what, { next }));
  }
  mistakes.refuse();
}
