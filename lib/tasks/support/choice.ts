/** Throws if an optional argument has none of its values. */
export function validateChoice<T extends string>(
  name: string,
  value: T | undefined,
  choices: readonly T[],
): void {
  if (value !== undefined && !choices.includes(value))
    throw new Error(`${name} must be ${choices.map((each) => `'${each}'`).join(' or ')}, not '${value}'`);
}
