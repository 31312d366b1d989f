import { readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { inputError, type Place, PlayError } from '../../../util/errors.ts';
import { entriesOf } from '../../../util/files/folders.ts';
import { expandHome, homeDirectory } from '../../../util/files/home.ts';
import { wildcardMatches } from './wildcard.ts';
import { splitWords } from './words.ts';

/** A `Host` or `Match` line. */
export interface Condition {
  readonly kind: 'host' | 'match';
  readonly words: readonly string[];
}

/** A setting in an ssh_config file. */
export interface Directive {
  /** As written. */
  readonly name: string;
  /** As written, without spaces at its ends. */
  readonly value: string;
  readonly place: Place;
  /** The lines that must apply to a host: its own `Host` or `Match`, and those that the `Include` is under. */
  readonly under: readonly Condition[];
}

/** Options whose value is the rest of the line, including quotes and `#`. */
const RAW = /^(ProxyCommand|ProxyJump|LocalCommand|RemoteCommand|KnownHostsCommand)$/i;
/** As in OpenSSH. */
export const MAX_DEPTH = 16;

export interface ReadOptions {
  /** The folder that relative paths of `Include` start in. */
  readonly base: string;
  /** Refuse a file that other users may write, as OpenSSH does for the user's own file. */
  readonly isOwn?: boolean;
}

/**
 * The settings of an ssh_config file and of the files that it includes, in order. A missing file has none.
 * @throws PlayError `input` with the place of a line that OpenSSH would refuse, too
 */
export function readConfigFile(
  file: string,
  options: ReadOptions,
  outer: readonly Condition[] = [],
  depth = 0,
): readonly Directive[] {
  const text = readText(file, options.isOwn ?? false);
  const found: Directive[] = [];
  let under = outer;
  for (const [index, line] of text.split('\n').entries()) {
    const [, name, rest = ''] = /^\s*([A-Za-z0-9]+)\s*(?:=|\s|$)\s*(.*?)\s*$/.exec(line) ?? [];
    const place = { file, line: index + 1 };
    if (name === undefined) {
      if (/^\s*(#|$)/.test(line)) continue;
      throw inputError(`this line is not a setting: ${line.trim()}`, {
        where: place,
        next: 'write NAME VALUE',
      });
    }
    const words = RAW.test(name) ? [] : wordsOf(rest, place);
    if (/^(host|match)$/i.test(name)) {
      under = [...outer, { kind: name.toLowerCase() === 'host' ? 'host' : 'match', words }];
    } else if (/^include$/i.test(name)) {
      if (depth >= MAX_DEPTH)
        throw inputError(`${file} includes itself`, { where: place, next: 'remove this Include' });
      for (const included of words.flatMap((pattern) => filesOf(pattern, options.base)))
        found.push(...readConfigFile(included, options, under, depth + 1));
    } else {
      found.push({ name, value: RAW.test(name) ? rest : withoutComment(rest, words), place, under });
    }
  }
  return found;
}

function wordsOf(rest: string, place: Place): readonly string[] {
  try {
    return splitWords(rest, true);
  } catch {
    throw inputError('a quote is not closed', { where: place, next: 'close it; ssh rejects this file, too' });
  }
}

/** The words again as text. A value with quotes keeps them, because they may be around spaces. */
function withoutComment(rest: string, words: readonly string[]): string {
  return /["'\\]/.test(rest) ? words.map((word) => JSON.stringify(word)).join(' ') : words.join(' ');
}

function readText(file: string, isOwn: boolean): string {
  try {
    const text = readFileSync(file, 'utf8');
    if (isOwn) refuseWritable(file);
    return text;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return '';
    if (code === undefined || error instanceof PlayError) throw error;
    throw inputError(`can't read the ssh_config file ${file}`, { where: { file }, why: message });
  }
}

function refuseWritable(file: string): void {
  const { uid, mode } = statSync(file);
  const own = process.getuid?.();
  if (own === undefined || ((uid === 0 || uid === own) && (mode & 0o022) === 0)) return;
  throw inputError(`other users can change ${file}`, {
    where: { file },
    why: 'ssh rejects such a file, too',
    next: `chown ${own} ${file} && chmod go-w ${file}`,
  });
}

/** The files that an `Include` names, sorted. Each part of the path may have wildcards. */
function filesOf(pattern: string, base: string): readonly string[] {
  const path = expandHome(pattern);
  const absolute = isAbsolute(path) ? path : join(base, path);
  const expand = (prefixes: readonly string[], part: string) =>
    /[*?]/.test(part)
      ? prefixes.flatMap((prefix) =>
          entriesOf(prefix)
            .filter((name) => wildcardMatches(part, name) && (part.startsWith('.') || !name.startsWith('.')))
            .sort()
            .map((name) => join(prefix, name)),
        )
      : prefixes.map((prefix) => join(prefix, part));
  return absolute.split('/').filter(Boolean).reduce<readonly string[]>(expand, ['/']).filter(isFile);
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}

/** The two files that ssh reads for every host: the user's and the system's. */
export function standardFiles(): readonly Directive[] {
  const own = join(homeDirectory(), '.ssh/config');
  const system = '/etc/ssh/ssh_config';
  return [
    ...readConfigFile(own, { base: dirname(own), isOwn: true }),
    ...readConfigFile(system, { base: dirname(system) }),
  ];
}
