import { blocker, difference, type Remark, since, type Target } from '../model.ts';

/** An exchange whose bindings are made again. */
interface Rebound {
  readonly target: Target;
  /** A queue that ends with its client is bound to it. */
  readonly hasPassingQueue: boolean;
  /** The cluster that has it now. */
  readonly from: Pick<Target, 'version'>;
  /** The queues that are bound to it again, by their names in the report. */
  readonly queues: readonly string[];
}

export function ring({ hasPassingQueue }: Rebound): Remark | undefined {
  if (!hasPassingQueue) return undefined;
  return difference(
    'ring',
    'a queue that ends with its client is bound to it, so it gets a different hash ring: keys go to other queues than before, away from their waiting messages',
    'if the order of each key matters, stop its publishers until its queues are empty, and migrate then',
  );
}

/** Up to 3.12 the plugin hashes the type of the header with its value, and later only the value. */
export function hashedHeader({ from, target, queues }: Rebound): Remark | undefined {
  if (since(from, '3.13') || !since(target, '3.13')) return undefined;
  const remark = difference(
    'hash-header',
    'from 3.13 on, RabbitMQ hashes a header differently: the same value can go to another queue than before, away from its waiting messages',
    'if the order of each value matters, stop its publishers until its queues are empty, and migrate then',
  );
  return { ...remark, queues };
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
