import type { Item } from '../../../report/record/item.ts';
import { duration } from '../../../report/text/numbers.ts';
import { addressOf } from '../view/address.ts';
import { element } from './element.ts';
import { nameOf } from './row.ts';

/** Everything that is known about one task on one host. */
export function detailOf(item: Item, close: () => void): readonly HTMLElement[] {
  const { index, host, play, role, title, status, start, detail } = item;
  const { changes, reason, error, preview, diff, output } = detail;
  const button = element('button', { type: 'button', 'aria-label': 'Close' }, '✕');
  button.addEventListener('click', close);
  const address = addressOf({ text: '', statuses: new Set(), by: 'host', task: index });
  const fields: readonly (readonly [string, string | undefined])[] = [
    ['host', host],
    ['role', role],
    ['step', detail.step],
    ['play', play],
    ['start', `after ${duration(start)}`],
    ['duration', duration(item.duration)],
    ['changes', changes?.join('\n')],
    ['reason', reason],
    ['error', error?.what],
    ['at', error?.where],
    ['why', error?.why],
    ['next', error?.next],
  ];
  return [
    element(
      'header',
      {},
      element('span', { class: `status ${nameOf(status)}` }, status),
      element('a', { href: address }, 'Link'),
      button,
    ),
    element('h2', {}, title),
    element('dl', {}, ...fields.flatMap(([label, text]) => field(label, text))),
    ...(preview === undefined ? [] : [element('h3', {}, 'Would send'), diffOf(preview)]),
    ...(diff === undefined ? [] : [element('h3', {}, 'Diff'), diffOf(diff)]),
    ...(output === undefined
      ? []
      : [element('h3', {}, 'Output'), element('pre', { class: 'output', tabindex: 0 }, output)]),
  ];
}

function field(label: string, text: string | undefined): readonly HTMLElement[] {
  return text ? [element('dt', {}, label), element('dd', {}, text)] : [];
}

function diffOf(diff: string): HTMLElement {
  const lines = diff.split('\n').map((line) => element('span', { class: classOf(line) }, `${line}\n`));
  return element('pre', { class: 'diff', tabindex: 0 }, ...lines);
}

function classOf(line: string): string {
  if (line.startsWith('---') || line.startsWith('+++')) return 'file';
  if (line.startsWith('@@')) return 'place';
  if (line.startsWith('+')) return 'added';
  return line.startsWith('-') ? 'removed' : '';
}
