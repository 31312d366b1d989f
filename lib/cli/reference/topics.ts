// The entries that `ts-play help NAME` prints. They come from the reference pages of the package.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../util/package.ts';

export interface Topic {
  readonly name: string;
  /** What it is, as in `task type`. */
  readonly kind: string;
  /** The path of its page. */
  readonly page: string;
  /** A section, or a table with one row. */
  readonly markdown: string;
  readonly layout: 'arguments' | 'row' | 'table';
}

/** Each page, what it describes, and the first column's heading in its tables of names. Without a heading, each section is an entry. */
const PAGES = [
  ['tasks.md', 'task type'],
  ['postgres.md', 'task type'],
  ['control-flow.md', 'function'],
  ['facts.md', 'fact'],
  ['variables.md', 'cluster variable', 'variable'],
  ['plays.md', 'key of a play', 'key'],
  ['tasks.md', 'option of every task', 'option'],
  ['warnings.md', 'warning', 'code'],
  ['lint.md', 'lint rule', 'rules'],
  ['cli.md', 'setting', 'setting'],
] as const;

export function topics(): readonly Topic[] {
  return PAGES.flatMap(([file, kind, heading]) => {
    const page = join(packageRoot, 'docs/reference', file);
    const text = readFileSync(page, 'utf8');
    const found = heading === undefined ? sectionsIn(text) : rowsIn(text, heading);
    const entries = found.map(
      ([name, markdown]): Topic => ({
        name,
        kind,
        page: heading === undefined ? `${page}#${name.toLowerCase()}` : page,
        markdown,
        layout: heading === undefined ? 'arguments' : 'row',
      }),
    );
    if (file !== 'plays.md') return entries;
    const markdown = text.replaceAll(/^(?:# |<!--).*\n/gm, '');
    return [...entries, { name: 'play', kind: 'all keys', page, markdown, layout: 'table' }];
  });
}

/** The option of a run with this name. A long option needs no dashes. */
export function optionsNamed(query: string): readonly Topic[] {
  const page = join(packageRoot, 'docs/reference/cli.md');
  return rowsIn(readFileSync(page, 'utf8'), 'option', /(?<=`)-[\w-]+/g)
    .filter(([name]) => name === query || name === `--${query.replaceAll(/[_ ]/g, '-')}`)
    .map(([name, markdown]) => ({
      name,
      kind: 'option of a run',
      page: `${page}#options-of-a-run`,
      markdown,
      layout: 'table',
    }));
}

function sectionsIn(text: string): readonly (readonly [string, string])[] {
  const sections = text.matchAll(/^## (\w+)\n(.*?)(?=^## |^<!--)/gms);
  return [...sections].map(([, name = '', body = '']) => [name, body]);
}

function rowsIn(
  text: string,
  heading: string,
  names = /(?<=`)[\w-]+(?=`)/g,
): readonly (readonly [string, string])[] {
  return (text.match(/^(?:\|.*\n)+/gm) ?? []).flatMap((table) => {
    const [head = '', rule, ...rows] = table.trim().split('\n');
    if (!head.startsWith(`| ${heading} |`)) return [];
    const namesIn = (row: string) => row.split('|')[1]?.match(names) ?? [];
    return rows.flatMap((row) => namesIn(row).map((name) => [name, [head, rule, row].join('\n')] as const));
  });
}
