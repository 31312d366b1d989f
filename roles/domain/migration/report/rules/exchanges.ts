import { blocker, difference, type Remark, type Target } from '../model.ts';

/** An exchange whose bindings are made again. */
interface Rebound {
  readonly target: Target;
  /** A queue that ends with its client is bound to it. */
  readonly hasPassingQueue: boolean;
  /** It moves from RabbitMQ 3 to 4. */
  readonly isNewOn4: boolean;
}

export function ring({ hasPassingQueue }: Rebound): Remark | undefined {
  if (!hasPassingQueue) return undefined;
  return difference(
    'ring',
    'a queue that ends with its client is bound to it, so it gets another ring: keys go to other queues than before, away from their waiting messages',
    'if the order of each key matters, stop its publishers until its queues are empty, and migrate then',
  );
}

export function hashedHeader({ isNewOn4 }: Rebound): Remark | undefined {
  if (!isNewOn4) return undefined;
  return difference(
    'hash-header',
    'RabbitMQ 4 hashes a header differently from 3.10: the same value can go to another queue than before, away from its waiting messages',
    'if the order of each value matters, stop its publishers until its queues are empty, and migrate then',
  );
}

export function delayed({ target: { way } }: Rebound): Remark | undefined {
  return way === 'blue-green'
    ? blocker(
        'delayed',
        'messages that wait in this exchange do not move',
        'stop its publishers until it is empty',
      )
    : blocker(
        'delayed',
        'a message that is due while its queue is replaced is dropped',
        'stop its publishers until it is empty, or keep its queues classic with --classic NAME',
      );
}
