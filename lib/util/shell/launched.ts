// Finds the script that a command passes to a second shell, and the place of each of its letters in the first script.
import { parseArguments } from './arguments.ts';
import { masked, unquoted } from './commands.ts';
import type { PipelinePart } from './pipelines.ts';
import { documentAt, substitutionsOf } from './place.ts';
import { isShell, PROGRAMS, programName } from './programs.ts';

interface Letter {
  readonly letter: string;
  readonly at: number;
  readonly end: number;
  /** Writes a text that is inserted before or behind it. */
  readonly escape: (text: string) => string;
}

export interface Launched {
  /** The script. Each substitution of the first shell is `_`. */
  readonly script: string;
  /** The index at which it begins in the first script. */
  readonly start: number;
  /** Undefined if another shell changes the text first. */
  readonly letters: readonly Letter[] | undefined;
  /** The name of its shell. Undefined for the shell of a user. */
  readonly shell: string | undefined;
}

/** Programs that start the shell of a user. */
const USES_LOGIN_SHELL = /^(?:su|runuser|sg|flock|sudo|\$SHELL)$/;
/** Wrappers that replace text in a command, or store it. */
const INDIRECT =
  /^(?:xargs|find|docker(?:-compose)?|podman|kubectl|lxc|incus|systemd-run|screen|tmux|watch)$/;

/** The script in an argument or a here-document of a part. @param writer the part before it in its pipeline */
export function launchedBy(code: string, part: PipelinePart, writer?: PipelinePart): Launched | undefined {
  const [command, ...words] = part.words;
  const name = programName(command);
  const program = PROGRAMS.get(name);
  if (!program || !(isShell(name) || USES_LOGIN_SHELL.test(name)) || words.includes('pipefail'))
    return undefined;
  const all = part.rawWords.map(unquoted);
  const wrappers = all.slice(0, -words.length - 1).map(programName);
  if (wrappers.some((word) => INDIRECT.test(word))) return undefined;
  const parsed = parseArguments(words, program);
  const [chosen] = /^(?:su|runuser)$/.test(name) ? parsed.values('-s --shell') : [];
  const named = programName(chosen ?? name);
  const shell = USES_LOGIN_SHELL.test(named) ? undefined : named;
  const { scripts: [script] = [], input } = program.runs(parsed, words);
  if (input) {
    const document = inDocument(code, writer?.rawWords.join() === 'cat' ? writer : part);
    return document && { ...document, shell };
  }
  const word = script && part.rawWords.find((_, at) => all[at]?.endsWith(script));
  if (!word) return undefined;
  const start = code.indexOf(word, part.start);
  // `sudo -i` passes its command through the shell of the user, which expands variables and joins lines.
  const sudo = wrappers.includes('sudo') ? all.slice(wrappers.indexOf('sudo') + 1) : [];
  const isChanged =
    parseArguments(sudo, PROGRAMS.get('sudo') ?? {}).values('-i --login -s --shell').length > 0;
  return {
    script,
    start,
    shell,
    letters: isChanged ? undefined : inWord(word, start)?.slice(-script.length),
  };
}

function inWord(word: string, start: number): readonly Letter[] | undefined {
  const letters: Letter[] = [];
  for (const { 0: piece, index } of word.matchAll(/'[^']*'|"(?:\\.|[^"\\])*"|\\?./gs)) {
    const quote = /^['"]/.exec(piece)?.[0] ?? '';
    const content = quote ? piece.slice(1, -1) : piece;
    if (quote !== "'" && isExpanded(content)) return undefined;
    const pattern = quote === "'" ? /(.)/gs : quote ? /\\\n|\\([$`"\\])|(.)/gs : /\\\n|\\?(.)/gs;
    const escaped = (text: string) => `${quote}'${text.replaceAll("'", `'"'"'`)}'${quote}`;
    letters.push(...lettersOf(content, start + index + quote.length, pattern, escaped));
  }
  return letters;
}

function inDocument(code: string, part: PipelinePart): Omit<Launched, 'shell'> | undefined {
  const at = masked(code.slice(part.start, part.end)).search(/(?<![\d<])<<(?!<)/);
  const document = at < 0 ? undefined : documentAt(code, part.start + at);
  if (!document) return undefined;
  const { from: start, end, isLiteral, stripsTabs } = document;
  const text = code.slice(start, end);
  const letter = isLiteral ? /(.)/ : /\\\n|\\([$`\\])|(.)/;
  const pattern = new RegExp(`${stripsTabs ? '^\t+|' : ''}${letter.source}`, 'gms');
  const own = (isLiteral ? [] : substitutionsOf(text)).reduceRight(
    (all, [from, to]) => `${all.slice(0, from)}_${all.slice(to)}`,
    text,
  );
  const letters = lettersOf(own, start, pattern, (added) =>
    isLiteral ? added : added.replace(/[$`\\]/g, '\\$&'),
  );
  const script = letters.map((each) => each.letter).join('');
  return { script, start, letters: isLiteral || !isExpanded(text) ? letters : undefined };
}

/** @param pattern matches each letter in a group, and what the shell removes without one */
function lettersOf(
  text: string,
  start: number,
  pattern: RegExp,
  escaped: Letter['escape'],
): readonly Letter[] {
  return [...text.matchAll(pattern)].flatMap(({ 0: all, 1: first, 2: letter = first, index }) =>
    letter ? { letter, at: start + index, end: start + index + all.length, escape: escaped } : [],
  );
}

/** Whether a text outside of single quotes has an expansion. */
function isExpanded(text: string): boolean {
  return /`|\$[\w({@*#?$!-]|^\$$/.test(text.replace(/\\./gs, '_'));
}
