/** The height of a row in pixels; the style sheet has it, too. */
const ROW_HEIGHT = 24;
/** Rows above and below the window that are drawn, so that scrolling shows no gaps. */
const MARGIN = 20;

/** A list of any length of which only the rows in the window are elements. */
export class VirtualList {
  readonly #root: HTMLElement;
  readonly #draw: (index: number) => HTMLElement;
  readonly #drawn = new Map<number, HTMLElement>();
  #length = 0;
  #isWaiting = false;

  constructor(root: HTMLElement, draw: (index: number) => HTMLElement) {
    this.#root = root;
    this.#draw = draw;
    const later = () => {
      if (this.#isWaiting) return;
      this.#isWaiting = true;
      requestAnimationFrame(() => {
        this.#isWaiting = false;
        this.#update();
      });
    };
    addEventListener('scroll', later, { passive: true });
    addEventListener('resize', later);
  }

  /** Draws all rows anew. */
  show(length: number): void {
    this.#length = length;
    this.#root.style.height = `${length * ROW_HEIGHT}px`;
    this.#root.replaceChildren();
    this.#drawn.clear();
    this.#update();
  }

  /** Scrolls as little as possible. @param covered pixels at the top of the window that other elements cover */
  reveal(index: number, covered: number): void {
    const top = this.#root.getBoundingClientRect().top + index * ROW_HEIGHT;
    const below = top + ROW_HEIGHT - innerHeight;
    if (top < covered) scrollBy(0, top - covered);
    else if (below > 0) scrollBy(0, below);
    this.#update();
  }

  #update(): void {
    const above = -this.#root.getBoundingClientRect().top / ROW_HEIGHT;
    const from = Math.max(0, Math.floor(above) - MARGIN);
    const to = Math.min(this.#length, Math.ceil(above + innerHeight / ROW_HEIGHT) + MARGIN);
    for (const [index, row] of this.#drawn) {
      if (index >= from && index < to) continue;
      row.remove();
      this.#drawn.delete(index);
    }
    for (let index = from; index < to; index += 1) {
      if (this.#drawn.has(index)) continue;
      const row = this.#draw(index);
      row.style.top = `${index * ROW_HEIGHT}px`;
      this.#drawn.set(index, row);
      this.#root.append(row);
    }
  }
}
