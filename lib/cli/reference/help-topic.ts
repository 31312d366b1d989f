import { existsSync } from 'node:fs';
import { COLUMNS, fold } from '../../report/text/fold.ts';
import { inputError } from '../../util/errors.ts';
import { nearest } from '../../util/text/nearest.ts';
import { COMMANDS } from '../commands.ts';
import type { Shipped } from '../shipped.ts';
import { rejectUnknownCommand } from '../unknown-command.ts';
import { type Topic, topics } from './topics.ts';

const MOST_SUGGESTED = 8;

/**
 * What `ts-play help NAME` prints from the reference, and whether a command or playbook has that name too.
 * @throws PlayError `input` for an unknown name
 */
export function helpOf(
  name: string,
  { playbooks = {} }: Shipped,
): { readonly text: string; readonly hasUsage: boolean } {
  const all = topics();
  const isCommand = COMMANDS.some((each) => each.name === name);
  const found = all.filter((each) => each.name === name && (each.isSection || !isCommand));
  const isPlaybook = /[./]/.test(name) || `${name}.ts` in playbooks || [name, `${name}.ts`].some(existsSync);
  if (found.length > 0 || isCommand || isPlaybook)
    return { text: found.map(describe).join('\n'), hasUsage: isCommand || found.length === 0 };
  rejectUnknownCommand([name]);
  const similar = similarTo(
    name,
    [...all, ...COMMANDS.filter(({ hidden }) => !hidden)].map((each) => each.name),
  );
  throw inputError(`there is no help for ${name}`, {
    why: 'it is no task type, cluster variable, warning, lint rule, setting, command or playbook',
    next: similar.length > 0 ? `similar names: ${similar.join(', ')}` : 'to list the commands: ts-play help',
  });
}

/** The likely spellings first, then the names that contain it or begin it. */
function similarTo(name: string, known: readonly string[]): readonly string[] {
  const first = nearest(name, known);
  const second = nearest(
    name,
    known.filter((each) => each !== first),
  );
  const word = name.toLowerCase();
  const related = known.filter((each) => each.toLowerCase().includes(word) || word.startsWith(each));
  return [...new Set([first ?? [], second ?? [], related].flat())].slice(0, MOST_SUGGESTED);
}

function describe({ name, kind, page, markdown, isSection }: Topic): string {
  const columns = Math.min(process.stdout.columns || COLUMNS, 120);
  const blocks = markdown.trim().match(/```.*?```|(?:[^\n]+\n?)+/gs) ?? [];
  const parts = blocks.map((block) => {
    if (block.startsWith('```')) return block.replaceAll(/```\w*\n|\n```/g, '').replaceAll(/^(?=.)/gm, '  ');
    const lines = block.startsWith('|') ? linesOfTable(block.trim(), isSection) : [block.trim()];
    return fold(lines.map(plain).join('\n'), columns, 0);
  });
  return `${[`${name} (${kind})`, ...parts, `Reference: ${page}`].join('\n\n')}\n`;
}

/** A row of a section has its short cells on one line, and its last cell below. Otherwise each cell has a line. */
function linesOfTable(table: string, isSection: boolean): readonly string[] {
  const [head = [], , ...rows] = table.split('\n').map((row) =>
    row
      .split(/(?<!\\)\|/)
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
  return rows.flatMap(([name, ...cells]) => {
    const labelled = cells.map((cell, at) =>
      cell === '' || cell === '**required**' ? cell : `${head[at + 1]}: ${cell}`,
    );
    if (!isSection) return labelled.filter(Boolean).map((line) => `  ${line}`);
    const short = [cells[0], ...labelled.slice(1, -1)].filter(Boolean).join('; ');
    return [`  ${name} (${short})`, ...(cells.at(-1) ? [`      ${cells.at(-1)}`] : [])];
  });
}

/** Removes links and emphasis, and keeps the text of code. */
function plain(markdown: string): string {
  return markdown
    .replaceAll(/\[((?:`[^`]*`|[^\]`[])+)\]\([^)\s]+\)/g, '$1')
    .replaceAll(/``(.+?)``|`(.+?)`|\*\*/g, '$1$2')
    .replaceAll('\\|', '|');
}
