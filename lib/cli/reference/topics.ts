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
  /** A section, or a table with one row and the rows of its keys. */
  readonly markdown: string;
  readonly layout: 'arguments' | 'row' | 'table';
}

interface Source {
  readonly file: string;
  readonly kind: string;
  /** The first column's heading in its tables of names. Without it, each section is an entry. */
  readonly heading?: string;
  /** Only the generated part with this name has the entries. */
  readonly part?: string;
}

const SOURCES: readonly Source[] = [
  { file: 'tasks.md', kind: 'task type' },
  { file: 'postgres.md', kind: 'task type' },
  { file: 'plays.md', kind: 'function', part: 'flow' },
  { file: 'plays.md', kind: 'fact', part: 'facts' },
  { file: 'variables.md', kind: 'cluster variable', heading: 'variable' },
  { file: 'plays.md', kind: 'key of a play', heading: 'key' },
  { file: 'tasks.md', kind: 'option of every task', heading: 'option' },
  { file: 'warnings.md', kind: 'warning', heading: 'code' },
  { file: 'warnings.md', kind: 'lint rule', heading: 'rules' },
  { file: 'cli.md', kind: 'setting', heading: 'setting' },
];

export function topics(): readonly Topic[] {
  return SOURCES.flatMap(({ file, kind, heading, part }) => {
    const page = join(packageRoot, 'docs/reference', file);
    const whole = readFileSync(page, 'utf8');
    const text = part ? whole.slice(whole.indexOf(`<!-- ${part} -->`), whole.indexOf(`/${part} -->`)) : whole;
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
    if (heading !== 'key') return entries;
    const markdown = text.slice(0, text.indexOf('<!-- /play -->')).replaceAll(/^(?:#+ |<!--).*\n/gm, '');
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
    const keysOf = (name: string) => rows.filter((row) => row.startsWith(`| \`${name}.`));
    return rows.flatMap((row) =>
      namesIn(row).map((name) => [name, [head, rule, row, ...keysOf(name)].join('\n')] as const),
    );
  });
}
