// Markdown of the manual as text for a terminal.
import { COLUMNS, fold } from '../../report/text/fold.ts';
import { LINK, type Section, targetOf } from './search.ts';

/** What a table is: the arguments of a function, the row of an entry with those of its keys, or any other. */
type Layout = 'arguments' | 'row' | 'table';

export function describe({ heading, page, markdown }: Section, layout: Layout): string {
  const columns = Math.min(process.stdout.columns || COLUMNS, 120);
  const targets: string[] = [];
  const numbered = (_: string, text: string, link: string) =>
    `${text} [${targets.push(targetOf(link, page))}]`;
  const blocks = markdown.trim().match(/```.*?```|(?:[^\n]+\n?)+/gs) ?? [];
  const parts = blocks.map((block) => {
    if (block.startsWith('```')) return block.replaceAll(/```.*\n|\n```/g, '').replaceAll(/^(?=.)/gm, '  ');
    const lines = block.startsWith('|') ? linesOfTable(block.trim(), layout) : [block.trim()];
    return fold(plain(lines.join('\n').replaceAll(LINK, numbered)), columns, 0);
  });
  const links = targets.map((target, at) => `[${at + 1}] ${target}\n`).join('');
  return `${[plain(heading), ...parts, `${links}Reference: ${page}`].join('\n\n')}\n`;
}

/** An argument has its short cells on one line, and its last cell below. Otherwise each cell has a line. */
function linesOfTable(table: string, layout: Layout): readonly string[] {
  const [head = [], , ...rows] = table.split('\n').map((row) =>
    row
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
  return rows.flatMap(([name, ...cells], row) => {
    const labelled = cells.map((cell, at) =>
      cell === '' || cell === '**required**' ? cell : `${head[at + 1]}: ${cell}`,
    );
    if (layout !== 'arguments')
      return [name ?? '', ...labelled.filter(Boolean).map((line) => `  ${line}`)].slice(
        layout === 'row' && row === 0 ? 1 : 0,
      );
    const short = [cells[0], ...labelled.slice(1, -1)].filter(Boolean).join('; ');
    return [`  ${name} (${short})`, ...(cells.at(-1) ? [`      ${cells.at(-1)}`] : [])];
  });
}

/** Removes emphasis, and keeps the text of code. */
function plain(markdown: string): string {
  return markdown.replaceAll(/``(.+?)``|`(.+?)`|\*\*/g, '$1$2').replaceAll('\\|', '|');
}
