import { brokerReader } from '../erlang/reader.ts';

/** A virtual host whose parking queue is not empty. */
export interface Parked {
  readonly vhost: string;
  /** Null if the queue does not answer. */
  readonly messages: number | null;
}

export const askParked = brokerReader<[], readonly Parked[]>('protection:parked', {
  name: 'parked messages',
  fresh: true,
});
