// The names of what parking.ts creates in each virtual host. The .erl files have some of them too.

/** The queue of the parked messages. */
export const PARKED = 'ts-play.parked';

/** A queue of the length 0, for the messages that expire or are rejected in a queue without a dead-letter exchange of its own. */
export const DISCARDED = 'ts-play.discarded';

/** The dead-letter exchange of quorum queues that have no other one. */
export const DEAD_LETTERS = 'ts-play.dead-letters';

/** The alternate exchange of exchanges that have no other one. */
export const UNROUTABLE = 'ts-play.unroutable';

/** The policy and the operator policy of the two queues. */
export const PARKING_POLICY = 'ts-play-parking';

/** The policy that sets the alternate exchange. */
export const UNROUTABLE_POLICY = 'ts-play-unroutable';

/** Whether a queue, an exchange or a policy with this name belongs to the parking queue. */
export const isOfParking = (name: unknown): boolean =>
  [PARKED, DISCARDED, DEAD_LETTERS, UNROUTABLE, PARKING_POLICY, UNROUTABLE_POLICY].includes(String(name));
