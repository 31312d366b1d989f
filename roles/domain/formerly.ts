import type { VarsSchema } from '../../lib/index.ts';

/** Adds to each parameter of an operation the variables that it replaces: one name for each of `prefixes`. Setting one is an error. */
export function replacing<const P extends VarsSchema['properties']>(
  prefixes: readonly string[],
  properties: P,
): P {
  const noted = Object.entries(properties).map(([name, property]) => [
    name,
    { replaces: prefixes.map((prefix) => prefix + name), ...property },
  ]);
  return Object.fromEntries(noted) as P;
}

/** With the former names in the type, a playbook that uses them passes its type check. */
export type Renamed<P, Before extends string, Now extends string> = {
  readonly [K in keyof P]: P[K] extends { readonly formerly: unknown }
    ? P[K]
    : K extends `${Now}${infer Rest}`
      ? P[K] & { readonly formerly: readonly [`${Before}${Rest}`] }
      : P[K];
};

/** Adds to each variable that begins with `prefix` its name in earlier releases, which began with `before`. */
export function formerly<const P extends VarsSchema['properties'], B extends string, N extends string>(
  before: B,
  prefix: N,
  properties: P,
): Renamed<P, B, N> {
  const noted = Object.entries(properties).map(([name, property]) => [
    name,
    name.startsWith(prefix) ? { formerly: [before + name.slice(prefix.length)], ...property } : property,
  ]);
  return Object.fromEntries(noted) as Renamed<P, B, N>;
}
