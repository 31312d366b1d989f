import { countsOf, type Item } from '../../../report/record/item.ts';
import { duration } from '../../../report/text/numbers.ts';
import { toggled, type View } from '../view/address.ts';
import { ticksOf } from '../view/segments.ts';
import { GROUPINGS } from '../view/tree.ts';
import { buttons, element } from './element.ts';
import { nameOf } from './row.ts';

/** The search, the filter by status, and the grouping. */
export class Tools {
  readonly root = element('div', { class: 'tools' });
  readonly #search = element('input', {
    type: 'search',
    placeholder: 'Search  /',
    'aria-label': 'Search all texts',
  });
  readonly #choices = element('div', { class: 'choices' });
  readonly #count = element('span', { role: 'status' });
  readonly #items: readonly Item[];
  readonly #change: (view: Partial<View>) => void;

  constructor(items: readonly Item[], change: (view: Partial<View>) => void) {
    this.#items = items;
    this.#change = change;
    this.root.append(this.#search, this.#choices, this.#count);
    this.#search.addEventListener('input', () => change({ text: this.#search.value, task: undefined }));
    addEventListener('keydown', (event) => {
      if (event.key !== '/' || event.target instanceof HTMLInputElement) return;
      event.preventDefault();
      this.#search.focus();
    });
  }

  /** @param found how many tasks the view contains */
  show({ text, statuses, by }: View, found: number): void {
    if (this.#search.value.trim() !== text.trim()) this.#search.value = text;
    this.#choices.replaceChildren(
      buttons(
        'Only tasks with this status',
        [...countsOf(this.#items)].map(([status, count]) => ({
          text: `${count.toLocaleString('en')} ${status}`,
          class: nameOf(status),
          isPressed: statuses.has(status),
          press: () => this.#change({ statuses: toggled(statuses, status), task: undefined }),
        })),
      ),
      buttons(
        'Group',
        GROUPINGS.map((name) => ({
          text: `by ${name}`,
          isPressed: name === by,
          press: () => this.#change({ by: name }),
        })),
      ),
    );
    this.#count.textContent = `${found.toLocaleString('en')} of ${this.#items.length.toLocaleString('en')} tasks`;
  }
}

/** The heads of the columns, with the times of the timeline. */
export function axis(durationMs: number): HTMLElement {
  const times = element('div', { class: 'timeline' });
  for (const tick of ticksOf(durationMs, 5)) {
    const label = element('span', {}, duration(tick).replace(/ 00 \w+$/, ''));
    label.style.left = `${(tick / Math.max(1, durationMs)) * 100}%`;
    times.append(label);
  }
  return element(
    'div',
    { class: 'row heads', 'aria-hidden': true },
    element('div', { class: 'name' }, 'name'),
    element('div', {}, 'result'),
    element('div', { class: 'time' }, 'duration'),
    times,
  );
}
