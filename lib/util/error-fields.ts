/** Calls a function and restores the fields of `Error` that Babel replaces on its first use. */
export function keepingErrorFields<T>(work: () => T): T {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    return work();
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
