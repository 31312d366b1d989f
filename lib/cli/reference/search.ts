// A ranked search of the manual in the package. A section scores by its text, as in BM25, and by its names.
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { packageRoot } from '../../util/package.ts';
import { SYNONYMS } from './synonyms.ts';

export const LINK = /\[((?:`[^`]*`|[^\]`[])+)\]\(([^)\s]+)\)/g;
/** The directories of the manual. A guide ranks before a reference, and both before the pages about the project. */
const WEIGHTS = { guide: 1, rabbitmq: 1, start: 0.9, reference: 0.8, '.': 0.55 };
/** The weights of a section's names. Others are links to it and parts of its heading. Its text adds less than 1. */
const NAMES = { pageHeading: 2, heading: 1.6, other: 1.3, title: 0.4 };
const USUAL_TERMS = 300;

/** `page` is a path, with an anchor unless the section begins its page. */
export type Section = Readonly<Record<'heading' | 'page' | 'markdown', string>>;

let cached: ReturnType<typeof buildIndex> | undefined;

/** The sections that have terms of the query, the best first. A rare term counts more, and so do several terms. */
export function search(query: string): readonly Section[] {
  cached ??= buildIndex();
  const [index, terms] = [cached, [...new Set(termsOf(query))]];
  const rarities = terms.map((term) =>
    Math.log(index.length / index.filter((each) => each.score(term)).length),
  );
  const ranked = index.flatMap(({ section, score }) => {
    const scores = terms.map((term, at) => score(term) * (rarities[at] ?? 0)).filter(Boolean);
    return scores.length === 0 ? [] : { section, total: scores.reduce((a, b) => a + b) * scores.length };
  });
  return ranked.sort((a, b) => b.total - a.total).map(({ section }) => section);
}

/** The stems of the words and of each joined pair, so that `roll back` finds `rollback`, and a phrase counts more. */
export function termsOf(text: string): readonly string[] {
  const words = text.match(/\p{Lu}*\p{Ll}+|\p{Lu}+|\d+/gu)?.map((word) => word.toLowerCase()) ?? [];
  const pairs = words.slice(1).map((word, at) => words[at] + word);
  return [...words, ...pairs].map((word) =>
    word.replace(/(?<=...)(?:ings?|i?ed|ions?|i?es?|y|(?<!s)s)$/, ''),
  );
}

/** The file and anchor of a link on a page. */
export function targetOf(link: string, page: string): string {
  if (link.startsWith('#')) return page.replace(/#[^/]*$|$/, link);
  return /^\w+:/.test(link) ? link : resolve(dirname(page), link);
}

function buildIndex() {
  const all = Object.entries(WEIGHTS).flatMap(([name, weight]) => {
    const folder = join(packageRoot, 'docs', name);
    const pages = readdirSync(folder).filter((file) => file.endsWith('.md') && file !== 'README.md');
    return pages.flatMap((file) => sectionsOf(join(folder, file))).map((each) => ({ ...each, weight }));
  });
  const synonyms = Object.entries(SYNONYMS).flatMap(([path, names]) =>
    names.map((name) => ({ target: join(packageRoot, 'docs', path), name })),
  );
  const links = Map.groupBy([...all.flatMap(linksIn), ...synonyms], ({ target }) => target);
  return all.map(({ title, weight, ...section }) => {
    const text = termsOf(section.markdown.replaceAll(LINK, '$1'));
    const [heading = [], ofTitle = []] = [section.heading, title].map(termsOf);
    const linked = (links.get(section.page) ?? []).map(({ name }) => name);
    const others = [...linked, ...section.heading.split(/[,(]| and /)].map(termsOf);
    const score = (term: string) => {
      const share = (name: readonly string[]) => (name.includes(term) ? name.length ** -0.4 : 0);
      const ofHeading = share(heading) * (section.heading === title ? NAMES.pageHeading : NAMES.heading);
      const ofNames = Math.max(ofHeading, NAMES.other * Math.max(...others.map(share)));
      const count = text.filter((each) => each === term).length;
      return (
        weight * (ofNames + NAMES.title * share(ofTitle) + count / (count + 1 + text.length / USUAL_TERMS))
      );
    };
    return { section, score };
  });
}

/** The text of a link names its target, and so does each name in the first cell of its table row. */
function linksIn({ markdown, page }: Section): readonly { target: string; name: string }[] {
  return markdown.split('\n').flatMap((line) => {
    const names = /^\|(.*?)\|/.exec(line)?.[1]?.replaceAll(LINK, '$1').split(/[,;]/) ?? [];
    return [...line.matchAll(LINK)].flatMap(([, text = '', link = '']) =>
      [text, ...names].map((name) => ({ target: targetOf(link, page), name })),
    );
  });
}

function sectionsOf(file: string): readonly (Section & { title: string })[] {
  const text = readFileSync(file, 'utf8').replaceAll(/^<!--.*\n/gm, '');
  const parts = [...text.matchAll(/^#+ (.*)\n((?:```[\s\S]*?^```.*\n|(?!#+ ).*\n)*)/gm)];
  return parts.map(([, heading = '', markdown = ''], at) => {
    const anchor = heading.replaceAll(/[^\w -]/g, '').replaceAll(' ', '-');
    const page = at === 0 ? file : `${file}#${anchor.toLowerCase()}`;
    return { heading, markdown, page, title: parts[0]?.[1] ?? '' };
  });
}
