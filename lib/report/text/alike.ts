import type { EventError } from '../../model/results/events.ts';
import { plural } from './text.ts';

/** Names of hosts in a line about all of them. */
const MAX_NAMES = 10;

/** After this many hosts with the same error, its reason and advice are not repeated. */
export const MAX_EXPLAINED = 3;

/** The text of an error without what differs from host to host: its name and addresses. */
function withoutHost(text: string, host: string): string {
  return text.replaceAll(host, 'the host').replaceAll(/\b\d+\.\d+\.\d+\.\d+\b/g, '…');
}

/** Counts errors that differ only in the host. */
export class AlikeErrors {
  readonly #counts = new Map<string, number>();

  /** @returns how many hosts had this error so far, with this one; and what to show of it */
  add(host: string, error: EventError): { readonly count: number; readonly shown: EventError } {
    const { kind, what, where, why } = error;
    // Most failed scripts have the same `what`. The reason of an unreachable host has the places of its own settings.
    const key = withoutHost(kind === 'unreachable' ? what : [what, where, why].join('\n'), host);
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return { count, shown: count > MAX_EXPLAINED ? { kind, what } : error };
  }
}

/**
 * Errors by host, as one line each. Those that more than `max` hosts have in common become one line.
 * @param errors one line for each host
 */
export function groupErrors(
  errors: ReadonlyMap<string, string>,
  max: number,
): readonly { readonly hosts: string; readonly text: string }[] {
  const groups = new Map<string, string[]>();
  for (const [host, text] of errors) {
    const key = withoutHost(text, host);
    groups.set(key, [...(groups.get(key) ?? []), host]);
  }
  return [...groups].flatMap(([key, all]) => {
    if (all.length <= max) return all.map((host) => ({ hosts: host, text: errors.get(host) ?? '' }));
    const names = all.slice(0, MAX_NAMES).join(', ');
    return [
      { hosts: `${plural(all.length, 'host')} (${names}${all.length > MAX_NAMES ? ', …' : ''})`, text: key },
    ];
  });
}
