import { countsOf, endOf, type Item } from '../../../report/record/item.ts';
import type { PageStatus } from '../../../report/record/page-data.ts';
import { duration } from '../../../report/text/numbers.ts';
import { segmentsOf } from '../view/segments.ts';
import type { Row } from '../view/tree.ts';
import { element } from './element.ts';

/** What all rows of a run have in common. */
export interface RowContext {
  readonly durationMs: number;
  /** The statuses that occur, each a column of the counts. */
  readonly statuses: readonly PageStatus[];
}

export function rowElement(row: Row, index: number, { durationMs, statuses }: RowContext): HTMLElement {
  const isGroup = 'group' in row;
  const items = isGroup ? row.group.items : [row.item];
  const time = elapsed(items);
  return element(
    'div',
    {
      role: 'row',
      id: `row-${index}`,
      class: isGroup ? 'row group' : 'row',
      'aria-level': row.level,
      'aria-rowindex': index + 1,
      'aria-expanded': isGroup ? row.isOpen : undefined,
      'data-index': index,
    },
    cell('name', isGroup ? row.group.label : row.label),
    isGroup ? counts(items, statuses) : result(row.item),
    cell('time', time < 50 ? '' : duration(time)),
    timeline(items, durationMs),
  );
}

function cell(name: string, ...children: readonly (Node | string)[]): HTMLElement {
  return element('div', { role: 'gridcell', class: name }, ...children);
}

function counts(items: readonly Item[], statuses: readonly PageStatus[]): HTMLElement {
  const found = countsOf(items);
  return cell(
    'counts',
    ...statuses.map((status) => {
      const count = found.get(status);
      return element('span', { class: nameOf(status) }, count === undefined ? '' : `${count} ${status}`);
    }),
  );
}

function result(item: Item): HTMLElement {
  return cell(
    'end',
    element('span', { class: `status ${nameOf(item.status)}` }, item.status),
    ` ${endOf(item)}`,
  );
}

function timeline(items: readonly Item[], durationMs: number): HTMLElement {
  const bars = segmentsOf(items, durationMs).map(({ from, to, status }) => {
    const bar = element('i', { class: nameOf(status) });
    bar.style.left = `${from * 100}%`;
    bar.style.width = `${(to - from) * 100}%`;
    return bar;
  });
  return cell('timeline', ...bars);
}

/** From the first start to the last end. */
function elapsed(items: readonly Item[]): number {
  let [from, to] = [Number.POSITIVE_INFINITY, 0];
  for (const { start, duration: length } of items) {
    from = Math.min(from, start);
    to = Math.max(to, start + length);
  }
  return to - from;
}

/** The class of a status in the style sheet. */
export function nameOf(status: PageStatus): string {
  return status.replace(' ', '-');
}
