import { isDeepStrictEqual } from 'node:util';
import { idOf, type Remark, type Verdict } from '../../../../roles/domain/migration/report/model.ts';
import type { Aspect, Estate, Observation } from './model.ts';

/** One thing that clients saw differently. */
export interface Difference extends Omit<Observation, 'values'> {
  readonly before: readonly string[];
  readonly after: readonly string[];
}

export function differences(
  before: readonly Observation[],
  after: readonly Observation[],
): readonly Difference[] {
  const keyOf = ({ subject, aspect, message }: Observation) => JSON.stringify([subject, aspect, message]);
  const [old, now] = [before, after].map((all) => new Map(all.map((each) => [keyOf(each), each])));
  return [...new Map([...(old ?? []), ...(now ?? [])])].flatMap(([key, { subject, aspect, message }]) => {
    const [one = [], other = []] = [old?.get(key)?.values, now?.get(key)?.values];
    const isOnlyInOne = message !== undefined && (one.length === 0 || other.length === 0);
    return isOnlyInOne || isDeepStrictEqual(one, other)
      ? []
      : { subject, aspect, message, before: one, after: other };
  });
}

interface Case extends Difference {
  /** The property of the message that a value names. */
  priorityOf(value: string): number;
  /** Whether an argument or a policy may limit the length of the queue. */
  readonly hasLimit: boolean;
  /** Whether the reader of the queue requeues the message that a value names. */
  isRequeued(value: string): boolean;
  /** The text of the remark. */
  readonly reason: string;
  /** The queues that the remark names. */
  readonly queues: readonly string[];
  /** All differences of the estate. */
  readonly all: readonly Difference[];
}

const FLOW: readonly Aspect[] = ['taken', 'dead', 'refused'];
const isMoved = ({ message }: Case) => message?.startsWith('b') === true;

const isEqualWithout = (added: RegExp, { before, after }: Case) =>
  before.join() === after.join().replace(added, '');

/** Messages of the same priority are in the same order. Without a limit, they are also the same messages. */
function isByPriority({ aspect, before, after, priorityOf, hasLimit }: Case): boolean {
  const all = [...before, ...after];
  if (aspect !== 'taken' && aspect !== 'dead') return false;
  if (!hasLimit && before.length !== after.length) return false;
  const isCompared = (value: string) => !hasLimit || (before.includes(value) && after.includes(value));
  return (
    all.some((value) => priorityOf(value) > 0) &&
    [...new Set(all.map(priorityOf))].every((priority) => {
      const [one, other] = [before, after].map((values) =>
        values.filter((value) => priorityOf(value) === priority && isCompared(value)),
      );
      return isDeepStrictEqual(one, other);
    })
  );
}

/** What each rule of the report can explain. A rule that is neither here nor in {@link TAKES_OUT} explains nothing. */
const EXPLAINS: Readonly<Record<string, (found: Case) => boolean>> = {
  exchange: (found) =>
    isMoved(found) &&
    ((found.aspect === 'exchange' && isDeepStrictEqual(found.after, [`ts-play.moved.${found.subject}`])) ||
      (found.aspect === 'reply' && isDeepStrictEqual(found.after, ['ok', found.subject]))),
  'x-death': ({ aspect, after }) => aspect === 'deaths' && after[0] === '1',
  cc: (found) => found.aspect === 'death' && isEqualWithout(/\["CC",\[[^\]]*\]\],?/, found),
  'stream-properties': (found) => found.aspect === 'properties' && isEqualWithout(/"deliveryMode":1/, found),
  priority: isByPriority,
  priorities: isByPriority,
  'single-active': ({ aspect, after }) => aspect === 'get' && after[0] === '405',
  'delivery-limit': ({ aspect, before, after }) =>
    aspect === 'returns' && Number(after[0]) < Number(before[0]),
  // It takes more, and loses none.
  'reject-publish': ({ aspect, before, after }) =>
    aspect === 'refused'
      ? after.every((value) => before.includes(value))
      : FLOW.includes(aspect) &&
        before.every((value) => after.includes(value)) &&
        after.length > before.length,
  policy: ({ aspect, reason }) =>
    (FLOW.includes(aspect) && /(overflow|max-length(-bytes)?) from/.test(reason)) ||
    (['dead', 'death'].includes(aspect) && /dead-letter-\S+ from/.test(reason)),
  limit: ({ aspect }) => FLOW.includes(aspect),
};

/** Whether a new message has left one of the remark's queues, and has arrived in another one instead. */
function isRerouted(value: string, { all, queues }: Case): boolean {
  const own = all.filter(({ subject, aspect }) => aspect === 'taken' && queues.includes(subject));
  const [one, other] = (['before', 'after'] as const).map((side) =>
    own.flatMap((each) => each[side].flatMap((taken) => (taken === value ? each.subject : []))),
  );
  return value.startsWith('n') && one?.length === 1 && other?.length === 1 && one[0] !== other[0];
}

/** Rules that can meet others in one difference. Each takes its own part out of both sides, and the rest must be equal or explained. */
const TAKES_OUT: Readonly<Record<string, (values: readonly string[], found: Case) => readonly string[]>> = {
  'hash-header': (values, found) => {
    if (found.aspect === 'reply')
      return values.map((value) => (found.queues.includes(value) ? 'any' : value));
    return found.aspect === 'taken' ? values.filter((value) => !isRerouted(value, found)) : values;
  },
  // Requeued messages keep their order among themselves, and so do the others.
  requeue: (values, { aspect, isRequeued }) =>
    aspect === 'taken' ? values.toSorted((a, b) => Number(isRequeued(a)) - Number(isRequeued(b))) : values,
};

/** What the estate says about the queue and the messages of a difference. */
function factsOf(
  { subject }: Difference,
  estate: Estate,
): Pick<Case, 'priorityOf' | 'hasLimit' | 'isRequeued'> {
  const messages = new Map([...estate.backlog, ...estate.later].map((each) => [each.id, each]));
  const queue = estate.queues.find(({ name }) => name === subject);
  const tables = [
    queue?.options.arguments ?? {},
    ...estate.policies.flatMap(({ pattern, definition }) =>
      new RegExp(pattern).test(subject) ? definition : [],
    ),
  ];
  return {
    priorityOf: (value) => messages.get(value.slice(0, 4))?.options.priority ?? 0,
    hasLimit: tables.some((table) => Object.keys(table).some((key) => key.includes('max-length'))),
    isRequeued: (value) => queue?.consumer === undefined && messages.get(value)?.fate === 'requeue',
  };
}

/**
 * The rules of the report that explain a difference in this virtual host, as in `requeue + priority`; undefined if there are none.
 * @param all the differences of the estate
 */
export function explanation(
  difference: Difference,
  all: readonly Difference[],
  estate: Estate,
  vhost: string,
  verdicts: readonly Verdict[],
): string | undefined {
  const { subject, aspect, after } = difference;
  const idOfQueue = (name: string) => idOf({ kind: 'queue', vhost, name });
  const remarksOn = (name: string, only?: string) =>
    verdicts
      .flatMap(({ id, remarks }) =>
        remarks.filter(({ queues }) => id === idOfQueue(name) || queues?.includes(idOfQueue(name))),
      )
      .filter(({ rule }) => rule === (only ?? rule));
  const remarks = [
    ...remarksOn(subject),
    // Dead letters have also waited in the queue `dead`, and the values of a reply are the queues that it has reached.
    ...(aspect === 'dead' ? remarksOn('dead', 'priority') : []),
    ...(aspect === 'reply' ? after.flatMap((name) => remarksOn(name, 'hash-header')) : []),
  ];
  const facts = factsOf(difference, estate);
  const caseOf = (rest: Difference, { reason, queues: ids = [] }: Remark): Case => {
    const queues = estate.queues.flatMap(({ name }) => (ids.includes(idOfQueue(name)) ? name : []));
    return { ...rest, ...facts, reason, queues, all };
  };
  const explain = (rest: Difference, [next, ...later]: readonly Remark[]): readonly string[] | undefined => {
    if (isDeepStrictEqual(rest.before, rest.after)) return [];
    const whole = remarks.find((each) => EXPLAINS[each.rule]?.(caseOf(rest, each)));
    if (whole !== undefined) return [whole.rule];
    if (next === undefined) return undefined;
    const without = (values: readonly string[]) =>
      TAKES_OUT[next.rule]?.(values, caseOf(rest, next)) ?? values;
    const others = explain({ ...rest, before: without(rest.before), after: without(rest.after) }, later);
    return explain(rest, later) ?? (others && [next.rule, ...others]);
  };
  return explain(
    difference,
    remarks.filter(({ rule }) => rule in TAKES_OUT),
  )?.join(' + ');
}
