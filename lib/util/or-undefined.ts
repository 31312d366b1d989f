/** The result of a function, or undefined if it throws. For work whose failure is an expected answer, such as a missing file. */
export function orUndefined<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
