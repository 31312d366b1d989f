/** A declaration renews the expiry of a classic queue, but not of a quorum queue. */
export const NO_RENEWAL = 'declaring a quorum queue again does not count as a use';

/** Whether a quorum queue with an expiry is deleted although its publishers keep declaring it, as a delay queue is. */
export function expiresWhileInUse({
  consumers,
}: {
  readonly consumers?: number | null | undefined;
}): boolean {
  return !consumers;
}
