import { type PageStatus, STATUSES } from '../../../report/record/page-data.ts';
import type { Selection } from './select.ts';
import { GROUPINGS, type Grouping } from './tree.ts';

/** What the page shows. The part of its address after `#` contains it, so that a link leads to the same view. */
export interface View extends Selection {
  readonly by: Grouping;
  /** The position of the task whose details are shown. */
  readonly task: number | undefined;
}

export function viewAt(hash: string): View {
  const params = new URLSearchParams(hash.replace(/^#/, ''));
  const words = (params.get('status') ?? '').split(',');
  const task = params.get('task') ?? '';
  return {
    text: params.get('search') ?? '',
    statuses: new Set(STATUSES.filter((status) => words.includes(status))),
    by: GROUPINGS.find((name) => name === params.get('by')) ?? 'host',
    task: /^\d+$/.test(task) ? Number(task) : undefined,
  };
}

/** The address of a view; empty for the first one. */
export function addressOf({ text, statuses, by, task }: View): string {
  const params = new URLSearchParams();
  if (text.trim() !== '') params.set('search', text.trim());
  if (statuses.size > 0) params.set('status', [...statuses].join(','));
  if (by !== 'host') params.set('by', by);
  if (task !== undefined) params.set('task', String(task));
  return params.size === 0 ? '' : `#${params}`;
}

/** The same statuses, with one added or removed. */
export function toggled(statuses: ReadonlySet<PageStatus>, status: PageStatus): ReadonlySet<PageStatus> {
  return new Set(STATUSES.filter((each) => statuses.has(each) !== (each === status)));
}
