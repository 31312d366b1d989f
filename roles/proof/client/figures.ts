import {
  type ClientEvent,
  type ClientSpec,
  messageText,
  publishersOf,
  type QueueSpec,
  RETRY_AFTER,
} from './spec.ts';

/** Width of a bar in the timeline, in milliseconds. */
export const BIN = 500;

/** A shorter time between two confirms or deliveries is no wait, in milliseconds. */
const MIN_WAIT = 1000;

/** A period, in milliseconds since the epoch. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** The figures of one queue. */
export interface QueueFigures {
  readonly kind: string;
  readonly control: boolean;
  readonly confirmed: number;
  /** Confirmed, but never delivered although the queue was consumed to its end. */
  readonly lost: number;
  /** Delivered more than once. */
  readonly duplicated: number;
  /** Delivered, but never sent. */
  readonly unexpected: number;
  /** Delivered, but never confirmed to the publisher. This is allowed. */
  readonly unconfirmed: number;
  /** Returned by the broker, because it had no queue for them. */
  readonly returned: number;
  /** Connections of publishers that were lost or failed. */
  readonly reconnects: number;
  /** Each publisher's longest time without a confirm. */
  readonly outages: readonly Period[];
  /**
   * The most milliseconds from the first attempt to send a message to its first delivery, without the wait of a retry.
   * Records from before 0.2.3 lack it.
   */
  readonly delay?: number;
  /**
   * All periods of more than a second in which a publisher got no confirm, or the consumers got no message, without the wait of
   * a retry. Records from before 0.3.0 lack them.
   */
  readonly waits?: readonly Period[];
  /** The number of confirms in each {@link BIN}, from the beginning. */
  readonly bins: readonly number[];
  /** Some of the lost messages, to search for them. */
  readonly lostExamples: readonly string[];
}

/** The figures of a run, as its clients recorded it. */
export interface Figures {
  readonly from: number;
  readonly to: number;
  readonly queues: readonly QueueFigures[];
  /** The longest time in which nothing answered at the virtual address. */
  readonly frontGap: Period;
  /** On how many brokers each kind of client began. Records from before 0.4.0 lack it. */
  readonly brokers?: number;
}

/** Computes the figures from the first confirm to `to`, when the publishers were stopped. */
export function figuresOf(
  spec: Pick<ClientSpec, 'run' | 'queues' | 'publishers'>,
  events: readonly ClientEvent[],
  to: number,
): Figures {
  const from = events.find(([what]) => what === 'confirm')?.[1] ?? to;
  const answers = events.flatMap((each) => (each[0] === 'front' && each[2] ? [each[1]] : []));
  return {
    from,
    to,
    queues: spec.queues.map((queue) => queueFigures(queue, spec, events, { from, to })),
    frontGap: longestGap(answers, { from, to }),
  };
}

function queueFigures(
  queue: QueueSpec,
  { run, publishers }: Pick<ClientSpec, 'run' | 'publishers'>,
  events: readonly ClientEvent[],
  { from, to }: Period,
): QueueFigures {
  const names = publishersOf({ publishers }, queue);
  const own = new Set(names);
  const confirms = new Map<string, number[]>(names.map((name) => [name, []]));
  const confirmed = new Set<string>();
  const sent = new Map<string, number>();
  const deliveries = new Map<string, number>();
  const deliveredAt: number[] = [];
  const sentAt = new Map<string, number>();
  const intended = queue.pattern === 'retry' ? RETRY_AFTER : 0;
  let delay = 0;
  let returned = 0;
  let reconnects = 0;
  for (const [what, at, who, which] of events) {
    if (what === 'deliver' && who === queue.kind) {
      if (!deliveries.has(which)) delay = Math.max(delay, at - (sentAt.get(which) ?? at) - intended);
      deliveredAt.push(at);
      deliveries.set(which, (deliveries.get(which) ?? 0) + 1);
      continue;
    }
    if (typeof who !== 'string' || !own.has(who)) continue;
    if (what === 'confirm') {
      confirmed.add(`${run} ${who} ${which}`);
      confirms.get(who)?.push(at);
    } else if (what === 'sent') {
      sent.set(who, which);
      sentAt.set(messageText(run, who, which), at);
    } else if (what === 'returned') returned += 1;
    else if (what === 'close') reconnects += 1;
  }
  const isSent = (text: string) => {
    const [ofRun, who = '', number] = text.split(' ');
    return ofRun === run && Number(number) <= (sent.get(who) ?? 0);
  };
  const lost = [...confirmed].filter((text) => !deliveries.has(text));
  const bins = new Array<number>(Math.max(0, Math.ceil((to - from) / BIN))).fill(0);
  for (const at of [...confirms.values()].flat()) {
    const bin = Math.floor((at - from) / BIN);
    if (bin >= 0 && bin < bins.length) bins[bin] = (bins[bin] ?? 0) + 1;
  }
  return {
    kind: queue.kind,
    control: queue.control,
    confirmed: confirmed.size,
    lost: lost.length,
    duplicated: [...deliveries.values()].filter((times) => times > 1).length,
    unexpected: [...deliveries.keys()].filter((text) => !isSent(text)).length,
    unconfirmed: [...deliveries.keys()].filter((text) => isSent(text) && !confirmed.has(text)).length,
    returned,
    reconnects,
    outages: names.map((name) => longestGap(confirms.get(name) ?? [], { from, to })),
    delay,
    waits: [
      ...[...confirms.values()].flatMap((times) => gaps(times, { from, to })),
      ...(queue.consumed ? gaps(deliveredAt, { from, to }) : []).map((gap) => ({
        ...gap,
        to: gap.to - intended,
      })),
    ].filter((gap) => gap.to - gap.from > MIN_WAIT),
    bins,
    lostExamples: lost.slice(0, 20),
  };
}

/** The periods without any of these times, including the periods before the first and after the last one. */
function gaps(times: readonly number[], { from, to }: Period): readonly Period[] {
  const ends = [...times.filter((time) => time > from && time < to), to];
  return ends.map((end, index) => ({ from: ends[index - 1] ?? from, to: end }));
}

/** The longest of the {@link gaps}. */
export function longestGap(times: readonly number[], period: Period): Period {
  return gaps(times, period).reduce((longest, gap) =>
    gap.to - gap.from > longest.to - longest.from ? gap : longest,
  );
}
