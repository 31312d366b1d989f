/** Waits until all have ended, also if some fail. @throws the error of the first one in the list that has failed */
export async function allEnded(work: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
}
