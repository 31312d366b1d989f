// TypeScript types as data. `npm run generate` writes the shapes of the built-in interfaces.
import { SCALARS } from './scalars.ts';

/** The members of a union. */
export type Shape = readonly Member[];

export type Member =
  | keyof typeof SCALARS
  | { readonly literal: unknown; readonly synonyms?: readonly unknown[] }
  | { readonly items: Shape }
  | ObjectShape;

export interface ObjectShape {
  readonly fields: Readonly<Record<string, Shape>>;
  readonly required?: readonly string[];
  /** The values of all other keys. Without it, they are unknown keys. */
  readonly rest?: Shape;
  /** The fields that errors do not suggest. */
  readonly internal?: readonly string[];
}

export function isObjectShape(member: Member): member is ObjectShape {
  return typeof member === 'object' && 'fields' in member;
}

export function pickFields({ fields }: ObjectShape, ...keys: readonly string[]): ObjectShape['fields'] {
  return Object.fromEntries(Object.entries(fields).filter(([key]) => keys.includes(key)));
}

/** The allowed values, as in `'present' or 'absent'`. */
export function describeShape(shape: Shape): string {
  return shape.map(describeMember).join(' or ');
}

function describeMember(member: Member): string {
  if (typeof member === 'string') return SCALARS[member].description;
  if ('items' in member) return `a list (each item ${describeShape(member.items)})`;
  if ('fields' in member)
    return member.required?.length ? `an object with ${member.required.join(' and ')}` : 'an object';
  return typeof member.literal === 'string' ? `'${member.literal}'` : JSON.stringify(member.literal);
}
