import type { Fact } from '../../../model/fact.ts';
import { groupAdjacent } from '../../../util/group-adjacent.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import type { Reply } from '../../../util/shell/reply.ts';
import { textOf } from '../../../util/text/bytes.ts';
import { DIFF_LIMIT, readableText } from '../../files/support/content.ts';
import { type Existing, entryProbe, exists, parseEntry, STAT_FORMAT } from '../../files/support/entry.ts';
import { portions } from '../../files/support/joint-paths.ts';
import { findWithinMount, listMounts } from '../../files/support/mounts.ts';
import { withOwnerAliases } from '../../files/support/owner-aliases.ts';
import { existingPathError } from '../../support/existing-path.ts';
import { hostPath } from '../../support/paths.ts';
import type { SourceEntry } from './source.ts';
import type { TreeWant } from './want.ts';

/** Of how many files a diff is shown. */
export const MAX_TEXTS = 50;

/** What a host has under the name of an entry of the source. */
export interface Found {
  readonly type: SourceEntry['type'] | 'other';
  readonly entry: Existing;
  /** The checksum of a file, or the target of a link. */
  readonly content?: string | undefined;
  /** The text of a file that differs. */
  readonly text?: string | undefined;
  /** It has other names or is a mount point, so nothing may be renamed to its place. */
  readonly isShared?: boolean;
}

export interface TreeState {
  readonly found: ReadonlyMap<string, Found>;
  /** With `delete`: all names in the directory, and whether each is a directory. */
  readonly listed: ReadonlyMap<string, boolean>;
  readonly mounts: readonly string[];
  readonly hasTar: boolean;
}

/** The state of a tree. Without `delete`, it reads only the names of the source: the directory may be as large as `/`. */
export function treeFact(want: TreeWant, source: readonly SourceEntry[]): Fact<TreeState> {
  const path = hostPath(want.path);
  const names = (some: readonly SourceEntry[]) => some.map(({ name }) => name);
  const ofType = (wanted: string) => portions(source.filter(({ type }) => type === wanted));
  const script = lines(
    entryProbe(path),
    sh`! command -v tar >/dev/null || echo tar
[ -d "$p" ] || exit 0
cd "$p" || exit 1
${defineReaders(want)}
echo //mounts; ${listMounts(sh`"$p"`)}
echo //entries`,
    ...portions(source).map((some) => sh`entries ${names(some)}`),
    sh`echo //sums`,
    ...ofType('file')
      .flatMap((some) => groupAdjacent(some, ({ decrypted }) => !decrypted))
      .map((some) =>
        // Secret files have no diff, so their text is not fetched.
        some[0].decrypted
          ? sh`(texts=${MAX_TEXTS}; sums - ${names(some)})`
          : sh`sums ${some.map(({ content }) => content?.slice(-8)).join()} ${names(some)}`,
      ),
    sh`echo //links`,
    ...ofType('link').map((some) => sh`links ${names(some)}`),
    want.delete && lines(listing('directories', sh`-type d`, want), listing('others', sh`! -type d`, want)),
  );
  return withOwnerAliases(want, {
    name: `tree ${path}`,
    script,
    parse: (reply) => parse(reply, path, source),
  });
}

/**
 * Names may have newlines, but no two slashes in a row. `sums` first gets the ends of the checksums that need no text.
 * It prints many rows at once, because each write becomes a packet.
 */
function defineReaders({ follow }: TreeWant): Script {
  const format = `${STAT_FORMAT}\n%h:%n//`;
  return sh`entries() {
  stat -c ${format} "$@"
  ${follow ? sh`for f; do [ ! -L "$f" ] || stat -L -c ${format} "$f"; done` : sh``}
  :
} 2>/dev/null
texts=0
sums() {
  same=$1 rows=; shift; set -f; IFS='
'
  for row in $(find ${follow ? ['-L'] : []} "$@" -maxdepth 0 -type f -exec sha256sum {} + 2>/dev/null); do
    f=./\${row#*  ./}; sum=\${row%"  $f"}; rows=$rows$sum$IFS
    case $same in *"\${sum#????????????????????????????????????????????????????????}"*) continue ;; esac
    if [ $((texts += 1)) -le ${MAX_TEXTS} ] && [ -f "$f" ]; then
      printf %s "$rows"; rows=; printf ' %s' $(head -c ${DIFF_LIMIT} "$f" | base64); echo
    fi
  done
  printf %s "$rows"
  unset IFS; set +f
}
links() { for f; do [ ! -L "$f" ] || printf '%s//%s//>\n' "$f" "$(readlink "$f"; echo .)"; done; }`;
}

/** In base64, because names need not be UTF-8. It does not enter directories that a pattern without wildcards excludes. */
function listing(section: string, test: Script, { exclude = [] }: TreeWant): Script {
  const pruned = [exclude].flat().flatMap((pattern) => {
    const [, top, name] = /^(\/?)([\w.-]+)\/?$/.exec(pattern) ?? [];
    return name === undefined ? [] : [...(top ? ['-path', `./${name}`] : ['-name', name]), '-prune', '-o'];
  });
  return sh`echo //${section}; { ${findWithinMount(sh`"$p"`, sh`\( ${pruned} -path '*' \) ${test} -print0`)} || printf denied; } | base64`;
}

function parse({ code, stdout, stderr }: Reply, path: string, source: readonly SourceEntry[]): TreeState {
  const [head = '', mounted = '', entries = '', sums = '', links = '', ...listings] = `${stdout}\n`.split(
    /(?<=\n)\/\/(?:mounts|entries|sums|links|directories|others)\n/,
  );
  const [first, tar] = head.split('\n');
  const root = parseEntry(first, path);
  if (!['directory', 'absent', 'orphan'].includes(root.kind))
    throw existingPathError(path, `${path} exists and is not a directory`);
  const denied = () =>
    new Error(`no permission to access all of ${path}${stderr && `: ${stderr.split('\n')[0]}`}`);
  if (code !== 0) throw denied();
  const mounts = mounted.split('\n').filter((point) => point.startsWith('./'));
  const found = parseEntries(entries, path, mounts);
  const files = source.filter(({ name, type }) => type === 'file' && found.get(name)?.type === type);
  const rows = [...sums.matchAll(/^\\?([0-9a-f]{64})\n( .*)?/gm)];
  if (rows.length !== files.length) throw denied();
  const add = (name: string, more: (now: Found) => Partial<Found>) => {
    const now = found.get(name);
    if (now) found.set(name, { ...now, ...more(now) });
  };
  for (const [i, { name }] of files.entries()) {
    const [, content, base64] = rows[i] ?? [];
    add(name, ({ entry }) => ({
      content,
      text: base64 && shownText(entry.size, () => Buffer.from(base64, 'base64')),
    }));
  }
  for (const [, name = '', content] of links.matchAll(/(.*?)\/\/(.*?)\n\.\/\/>\n/gs))
    add(name, () => ({ type: 'link', content }));
  const listed = listings.flatMap((base64, i) => {
    const names = textOf(Buffer.from(base64, 'base64')).split('\0');
    if (names.pop() !== '') throw denied();
    return names.sort().map((name) => [name, i === 0] as const);
  });
  return { found, listed: new Map(listed), mounts, hasTar: tar === 'tar' };
}

/** A second row for a name is that of a link's target. */
function parseEntries(rows: string, path: string, mounts: readonly string[]): Map<string, Found> {
  const found = new Map<string, Found>();
  for (const [, line = '', count, name = ''] of rows.matchAll(/([^\n]*)\n(\d+):(.*?)\/\/\n/gs)) {
    const entry = parseEntry(line, path);
    if (!exists(entry)) continue;
    const type = /^\d+:a/.test(line) ? 'link' : entry.kind;
    const isShared = type === 'file' && (count !== '1' || found.has(name) || mounts.includes(name));
    // The size of a directory depends on its history.
    found.set(name, { type, entry: type === 'directory' ? { ...entry, size: 0 } : entry, isShared });
  }
  return found;
}

/** The content of a file for a diff; undefined if it is large or binary. */
export function shownText(size: number, read: () => Buffer): string | undefined {
  return size <= DIFF_LIMIT ? readableText(read()) : undefined;
}
