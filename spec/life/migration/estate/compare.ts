import { isDeepStrictEqual } from 'node:util';
import { idOf, type Verdict } from '../../../../roles/domain/migration/report/model.ts';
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
  /** The text of the remark. */
  readonly reason: string;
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

/** What each rule of the report can explain. A rule that is not here explains nothing. */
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

/** The rule of the report that explains a difference in this virtual host; undefined if there is none. */
export function explanation(
  difference: Difference,
  estate: Estate,
  vhost: string,
  verdicts: readonly Verdict[],
): string | undefined {
  const { subject, aspect } = difference;
  const remarksOn = (name: string) => {
    const id = idOf({ kind: 'queue', vhost, name });
    return verdicts.flatMap((each) =>
      each.remarks.filter(({ queues }) => each.id === id || queues?.includes(id)),
    );
  };
  // Dead letters have also waited in the queue `dead`.
  const passed = aspect === 'dead' ? remarksOn('dead').filter(({ rule }) => rule === 'priority') : [];
  const priorities = new Map(
    [...estate.backlog, ...estate.later].map(({ id, options }) => [id, options.priority]),
  );
  const priorityOf = (value: string) => priorities.get(value.slice(0, 4)) ?? 0;
  const tables = [
    ...estate.queues.flatMap(({ name, options }) => (name === subject ? options.arguments : [])),
    ...estate.policies.flatMap(({ pattern, definition }) =>
      new RegExp(pattern).test(subject) ? definition : [],
    ),
  ];
  const hasLimit = tables.some((table) => Object.keys(table).some((key) => key.includes('max-length')));
  return [...remarksOn(subject), ...passed].find(({ rule, reason }) =>
    EXPLAINS[rule]?.({ ...difference, priorityOf, hasLimit, reason }),
  )?.rule;
}
