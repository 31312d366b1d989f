import { isObjectShape, type ObjectShape, type Shape } from '../../util/shapes/shape.ts';

/** The keys that an object may have. For a key with an object or a list of objects, it can have their keys, too. */
export type Keys = ReadonlyMap<string, true | Keys>;

/** The keys of all members of a union. */
type KeyOf<T> = T extends unknown ? keyof T & string : never;

/**
 * Lists the keys of a TypeScript type, so that unknown keys can be rejected at run time: `keysOf<LinkWant>({ path:
 * true, to: true })`. The compiler refuses a list that lacks a key or has one too many. In place of `true`, another
 * `keysOf` describes the objects in that key.
 */
export function keysOf<T>(keys: NoInfer<Readonly<Record<KeyOf<T>, true | Keys>>>): Keys {
  return new Map(Object.entries(keys));
}

/** The keys that one of these objects may have, with the keys of nested objects. */
export function keysOfShapes(...shapes: readonly ObjectShape[]): Keys {
  const fields = shapes.flatMap(({ fields }) => Object.entries(fields));
  return new Map(
    fields.map(([key, shape]): [string, true | Keys] => {
      const nested = objectsIn(shape);
      return [key, nested.length === 0 || nested.some(({ rest }) => rest) || keysOfShapes(...nested)];
    }),
  );
}

function objectsIn(shape: Shape): readonly ObjectShape[] {
  return shape.flatMap((member) => {
    if (isObjectShape(member)) return [member];
    return typeof member === 'object' && 'items' in member ? objectsIn(member.items) : [];
  });
}
