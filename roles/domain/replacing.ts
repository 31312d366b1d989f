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
