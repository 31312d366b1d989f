import type { EventError } from '../../model/results/events.ts';
import { counted } from '../../util/counted.ts';

/** With more causes than this, numbers in their reasons don't tell them apart: they are mostly times and ids. */
const MAX_CAUSES = 5;

/** After this many hosts with the same error, its reason and advice are not repeated. */
export const MAX_EXPLAINED = 3;

/** The text with a placeholder for the name of a host. */
export function withoutName(text: string, host: string, placeholder = '<host>'): string {
  const isWord = (character = '') => /[a-z\d]/i.test(character);
  return text.replaceAll(host, (name, at: number) =>
    isWord(text[at - 1]) || isWord(text[at + name.length]) ? name : placeholder,
  );
}

/** The text of an error without what differs from host to host: its name and addresses. */
export function withoutHost(text: string, host: string): string {
  return withoutName(text, host).replaceAll(/\b\d+\.\d+\.\d+\.\d+\b/g, '<address>');
}

/** Counts errors that differ only in the host. */
export class AlikeErrors {
  readonly #counts = new Map<string, number>();

  /** @returns how many hosts had this error so far, with this one; and what to show of it */
  add(host: string, error: EventError): { readonly count: number; readonly shown: EventError } {
    const { kind, what, where, builtAt, why } = error;
    // Most failed scripts have the same `what`. The reason of an unreachable host has the places of its own settings.
    const key = withoutHost(kind === 'unreachable' ? what : [what, where, builtAt, why].join('\n'), host);
    const count = counted(this.#counts, key);
    return { count, shown: count > MAX_EXPLAINED ? { kind, what } : error };
  }
}

/** An error of one host. */
export interface Failure {
  readonly host: string;
  /** Such as its role and task. */
  readonly place: string;
  readonly error: EventError;
}

/** An error with all hosts that had it. */
export interface Cause extends Omit<Failure, 'host'> {
  readonly hosts: readonly string[];
}

/** Groups failures by their place, their error and its reason, in the order of their first hosts. */
export function causesOf(failures: readonly Failure[]): readonly Cause[] {
  const grouped = (reason: (why: string) => string) =>
    Map.groupBy(failures, ({ host, place, error: { kind, what, why = '' } }) =>
      [
        withoutHost(`${place}\n${what}`, host),
        kind === 'unreachable' ? '' : reason(withoutHost(why, host)),
      ].join('\n'),
    );
  const exact = grouped((why) => why);
  const groups =
    exact.size <= MAX_CAUSES ? exact : grouped((why) => why.replaceAll(/\b[\da-f]*\d[\da-f]*\b|\d+/g, '0'));
  return [...groups.values()].flatMap((group) => {
    const text = (of: (failure: Failure) => string | undefined) => commonText(group, of);
    // Unreachable hosts are grouped even if their reasons differ, for example in the fingerprint of a key.
    const detail = (of: (failure: Failure) => string | undefined) => {
      const [first] = group;
      const variants = new Set(group.map((each) => withoutHost(of(each) ?? '', each.host)));
      return first?.error.kind === 'unreachable' &&
        of(first) &&
        variants.size > 1 &&
        group.some((each) => of(each) !== of(first))
        ? `${of(first)}\n(this is for ${first.host}; other hosts differ)`
        : text(of);
    };
    const error = {
      what: text(({ error }) => error.what),
      where: text(({ error }) => error.where),
      why: detail(({ error }) => error.why),
      next: detail(({ error }) => error.next),
    };
    const hosts = [...new Set(group.map(({ host }) => host))];
    return group
      .slice(0, 1)
      .map((first) => ({ hosts, place: text(({ place }) => place), error: { ...first.error, ...error } }));
  });
}

/** The text of the first host. If those of others differ, placeholders stand for its name and for addresses. */
export function commonText<T extends { readonly host: string }>(
  items: readonly T[],
  textOf: (item: T) => string | undefined,
): string {
  const [first] = items;
  const text = (first && textOf(first)) ?? '';
  return first === undefined || items.every((item) => (textOf(item) ?? '') === text)
    ? text
    : withoutHost(text, first.host);
}
