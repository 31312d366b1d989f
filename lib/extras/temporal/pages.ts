// An outline that is too large for one payload is stored in the history as a series of signals.
import { type Outline, type Page, type PagedOutline, VERSION } from './protocol.ts';

/** The characters of a page. Temporal warns about payloads of 512 kB. */
export const PAGE_SIZE = 400_000;

export function pageOf(text: string, index: number): string {
  return text.slice(index * PAGE_SIZE, (index + 1) * PAGE_SIZE);
}

/** @param id tells the attempts of the planning activity apart */
export function toPages(outline: Outline, id: string): readonly Page[] {
  const text = JSON.stringify(outline);
  return Array.from({ length: Math.ceil(text.length / PAGE_SIZE) }, (_, index) => ({
    version: VERSION,
    id,
    index,
    text: pageOf(text, index),
  }));
}

/** Collects pages, which may arrive more than once. */
export class Pages {
  readonly #texts = new Map<string, string>();

  readonly add = ({ id, index, text }: Page): void => void this.#texts.set(`${id} ${index}`, text);

  outline(stored: Outline | PagedOutline): Outline {
    if (!('pages' in stored)) return stored;
    const texts = Array.from({ length: stored.pages }, (_, index) =>
      this.#texts.get(`${stored.id} ${index}`),
    );
    this.#texts.clear();
    return { ...JSON.parse(texts.join('')), paged: stored };
  }
}
