import { countsOf, type Item, itemsOf } from '../../../report/record/item.ts';
import type { PageData } from '../../../report/record/page-data.ts';
import { addressOf, type View, viewAt } from '../view/address.ts';
import { moveOf } from '../view/keys.ts';
import { isEverything, selected } from '../view/select.ts';
import { type Group, keysOf, type Row, rowsOf, treeOf } from '../view/tree.ts';
import { detailOf } from './detail.ts';
import { element } from './element.ts';
import { VirtualList } from './list.ts';
import { type RowContext, rowElement } from './row.ts';
import { axis, Tools } from './tools.ts';

/** With fewer tasks, all groups are open. */
const FEW = 100;

/** The tree of all tasks, its tools, and the details of one task. */
export class ResultsView {
  /** In the order of the run. */
  readonly #items: readonly Item[];
  /** In the order of the inventory. */
  readonly #byHost: readonly Item[];
  readonly #context: RowContext;
  readonly #tools: Tools;
  readonly #tree = element('div', { role: 'treegrid', tabindex: 0, 'aria-label': 'Tasks', class: 'tree' });
  readonly #bar = element('div', { class: 'bar' });
  readonly #detail = element('aside', { 'aria-label': 'Task', hidden: '' });
  readonly #list: VirtualList;
  #view: View = viewAt('');
  #groups: readonly Group[] = [];
  #rows: readonly Row[] = [];
  /** Groups that the user opened or closed. */
  #flipped = new Set<string>();
  #areOpen = false;
  #active = 0;

  constructor(root: HTMLElement, data: PageData) {
    this.#items = itemsOf(data);
    this.#byHost = this.#items.toSorted((one, other) => one.place - other.place);
    this.#context = {
      durationMs: data.durationMs,
      statuses: [...countsOf(this.#items).keys()],
    };
    this.#tools = new Tools(this.#items, (view) => this.show({ ...this.#view, ...view }));
    this.#bar.append(this.#tools.root, axis(this.#context.durationMs));
    this.#list = new VirtualList(this.#tree, (index) => this.#draw(index));
    root.append(element('div', { class: 'list' }, this.#bar, this.#tree), this.#detail);
    this.#tree.addEventListener('click', (event) => {
      const row = event.target instanceof Element ? event.target.closest('[data-index]') : null;
      if (row instanceof HTMLElement) this.#press(Number(row.dataset['index']));
    });
    this.#tree.addEventListener('keydown', (event) => this.#key(event));
    this.#detail.addEventListener('keydown', (event) => {
      if (event.key === 'Escape') this.#close();
    });
    addEventListener('hashchange', () => this.show(viewAt(location.hash)));
    this.show(viewAt(location.hash));
  }

  /** Shows a view, and puts it into the address of the page. */
  show(view: View): void {
    const before = this.#view;
    this.#view = view;
    if (
      this.#groups.length === 0 ||
      before.text !== view.text ||
      before.statuses !== view.statuses ||
      before.by !== view.by
    ) {
      const items = selected(this.#byHost, view);
      this.#groups = treeOf(items, view.by);
      this.#areOpen = !isEverything(view) || items.length <= FEW;
      this.#flipped = new Set();
      this.#active = 0;
      this.#tools.show(view, items.length);
    }
    const item = view.task === undefined ? undefined : this.#items[view.task];
    if (item !== undefined) this.#open(item);
    this.#refresh();
    if (item !== undefined) this.#reveal(this.#rows.findIndex((row) => 'item' in row && row.item === item));
    this.#showDetail(item);
    history.replaceState(null, '', `${location.pathname}${location.search}${addressOf(view)}`);
  }

  #refresh(): void {
    this.#rows = rowsOf(this.#groups, this.#view.by, (key) => this.#isOpen(key));
    this.#tree.setAttribute('aria-rowcount', String(this.#rows.length));
    this.#list.show(this.#rows.length);
    this.#activate(Math.min(this.#active, this.#rows.length - 1));
  }

  #isOpen(key: string): boolean {
    return this.#flipped.has(key) !== this.#areOpen;
  }

  /** Opens the groups that contain an item. */
  #open(item: Item): void {
    for (const key of keysOf(item, this.#view.by)) if (!this.#isOpen(key)) this.#flip(key);
  }

  #flip(key: string): void {
    if (!this.#flipped.delete(key)) this.#flipped.add(key);
  }

  #draw(index: number): HTMLElement {
    const row = this.#rows[index];
    if (row === undefined) return element('div');
    const drawn = rowElement(row, index, this.#context);
    drawn.classList.toggle('active', index === this.#active);
    drawn.setAttribute('aria-selected', String('item' in row && row.item.index === this.#view.task));
    return drawn;
  }

  /** What a click or Enter does: it opens or closes a group, and shows the details of a task. */
  #press(index: number): void {
    const row = this.#rows[index];
    if (row === undefined) return;
    this.#active = index;
    if ('item' in row) {
      this.show({ ...this.#view, task: row.item.index });
      return;
    }
    this.#flip(row.group.key);
    this.#refresh();
  }

  #key(event: KeyboardEvent): void {
    if (event.key === 'Escape') this.#close();
    if (event.ctrlKey || event.altKey || event.metaKey) return;
    const move = moveOf(event.key, this.#active, this.#rows);
    if (move === undefined) return;
    event.preventDefault();
    if (move.press) this.#press(move.to);
    this.#reveal(move.to);
  }

  #reveal(index: number): void {
    if (index < 0) return;
    this.#activate(index);
    this.#list.reveal(index, this.#bar.offsetHeight);
    this.#tree.setAttribute('aria-activedescendant', `row-${index}`);
  }

  #activate(index: number): void {
    this.#tree.querySelector('.active')?.classList.remove('active');
    this.#active = Math.max(0, index);
    this.#tree.querySelector(`#row-${this.#active}`)?.classList.add('active');
  }

  #close(): void {
    this.show({ ...this.#view, task: undefined });
    this.#tree.focus({ preventScroll: true });
  }

  #showDetail(item: Item | undefined): void {
    this.#detail.hidden = item === undefined;
    this.#detail.replaceChildren(...(item === undefined ? [] : detailOf(item, () => this.#close())));
    this.#detail.scrollTop = 0;
  }
}
