import type { QueueSpec } from './client/spec.ts';

/** The virtual host of the control's queues. The cluster's own policies don't apply there. */
export const CONTROL_VHOST = 'ts-play-prove-control';

/** The queues of a run. They have names of their own, and are deleted at the end of the run. */
export function queuesFor(of: {
  readonly vhost: string;
  /** The broker supports mirrored queues: below 4.0. */
  readonly mirrors: boolean;
  readonly control: boolean;
}): readonly QueueSpec[] {
  const replicated = { vhost: of.vhost, persistent: true, control: false, consumed: true };
  const unreplicated = { vhost: CONTROL_VHOST, type: 'classic', control: true } as const;
  return [
    { ...replicated, kind: 'quorum', name: 'ts-play.prove.quorum', type: 'quorum' },
    ...(of.mirrors
      ? [{ ...replicated, kind: 'mirrored', name: 'ts-play.prove.mirrored', type: 'classic' } as const]
      : []),
    ...(of.control
      ? [
          // Unavailable while its host is down.
          {
            ...unreplicated,
            kind: 'control-durable',
            name: 'ts-play.prove.durable',
            persistent: true,
            consumed: true,
          },
          // Loses its messages with its host. The queue itself is durable, because RabbitMQ 4.3 rejects others.
          {
            ...unreplicated,
            kind: 'control-transient',
            name: 'ts-play.prove.transient',
            persistent: false,
            consumed: false,
          },
        ]
      : ([
          { ...replicated, kind: 'retry', name: 'ts-play.prove.retry', type: 'quorum', pattern: 'retry' },
          { ...replicated, kind: 'fanout', name: 'ts-play.prove.fanout', type: 'quorum', pattern: 'fanout' },
        ] as const)),
  ];
}
