import { type Detail, type PageData, type PageStatus, STATUSES } from './page-data.ts';

/** One task on one host, as the page shows it. */
export interface Item {
  /** Its position in the run; permalinks contain it. */
  readonly index: number;
  readonly host: string;
  /** The host's position in the inventory. */
  readonly place: number;
  readonly play: string;
  readonly role: string;
  /** The role, with its play if the run has several. */
  readonly section: string;
  readonly title: string;
  readonly status: PageStatus;
  readonly start: number;
  readonly duration: number;
  readonly detail: Detail;
}

export function itemsOf({ results, hosts, sections, titles, details }: PageData): readonly Item[] {
  const hasPlays = new Set(sections.map(({ play }) => play)).size > 1;
  const labels = sections.map(({ play, role }) => (hasPlays && play !== '' ? `${role} (${play})` : role));
  return results.map(([host, section, title, status, start, duration, detail], index) => ({
    index,
    host: hosts[host] ?? '',
    place: host,
    section: labels[section] ?? '',
    play: sections[section]?.play ?? '',
    role: sections[section]?.role ?? '',
    title: titles[title] ?? '',
    status,
    start,
    duration,
    detail: details[detail] ?? {},
  }));
}

/** What a task changed, why it failed, or why it did not run: one line. */
export function endOf({ detail: { error, changes, reason } }: Item): string {
  return error?.what ?? changes?.join(', ') ?? reason ?? '';
}

/** How many items have each status. Statuses without items are missing; the worst comes first. */
export function countsOf(items: readonly Item[]): ReadonlyMap<PageStatus, number> {
  const counts = new Map(STATUSES.map((status) => [status, 0]));
  for (const { status } of items) counts.set(status, (counts.get(status) ?? 0) + 1);
  return new Map([...counts].filter(([, count]) => count > 0));
}
