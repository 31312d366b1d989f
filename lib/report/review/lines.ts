// Draws the sections of a review. Marks and words say everything, and colors only repeat them.
import { diffArrays } from 'diff';
import { withoutName } from '../text/alike.ts';
import { describeError } from '../text/describe.ts';
import { paintDiffLine, visibleDiff } from '../text/diff.ts';
import { fold } from '../text/fold.ts';
import { FEW_HOSTS, hostList } from '../text/host-list.ts';
import type { Paint, Style } from '../text/paint.ts';
import { indent, plural } from '../text/text.ts';
import type { Kind } from './finding.ts';
import type { Entry, Section, Variant } from './group.ts';

export interface Look {
  readonly paint: Paint;
  readonly verbosity: number;
  /** Whether previews and diffs are shown. */
  readonly diff: boolean;
  readonly columns?: number | undefined;
  /** Whether the changes were made. */
  readonly isDone?: boolean;
}

/** What a reviewer must not miss has capitals. */
const KINDS: Readonly<Record<Kind, readonly [mark: string, word: string, style: Style, done?: string]>> = {
  add: ['+', 'add', 'green', 'added'],
  change: ['~', 'change', 'yellow', 'changed'],
  remove: ['-', 'REMOVE', 'red', 'REMOVED'],
  restart: ['!', 'RESTART', 'magenta', 'RESTARTED'],
  stop: ['!', 'STOP', 'magenta', 'STOPPED'],
  reboot: ['!', 'REBOOT', 'magenta', 'REBOOTED'],
  handler: ['!', 'HANDLER', 'magenta'],
  run: ['>', 'run', 'yellow', 'ran'],
  restore: ['~', 'restore', 'yellow', 'restored'],
  recreate: ['+', 'restore', 'green', 'restored'],
  keep: ['!', 'KEEP', 'red', 'KEPT'],
  lost: ['!', 'NO UNDO', 'red'],
  unknown: ['?', 'unknown', 'magenta'],
  unchecked: ['?', 'not checked', 'magenta'],
  failed: ['✖', 'failed', 'red'],
  unreachable: ['✖', 'unreachable', 'red'],
  ignored: ['?', 'ignored', 'magenta'],
  rescued: ['?', 'rescued', 'magenta'],
  skipped: ['·', 'skipped', 'dim'],
  ok: ['·', 'ok', 'dim'],
};
/** The columns of a mark, its word and a colon. */
const LABEL = 10;
const DONE_LABEL = 11;
/** In a narrower terminal, a long line does not continue below its text. */
const WIDE = 70;
/** Characters for the names of hosts in a title, and in an entry. */
const TITLE_NAMES = 60;
const ENTRY_NAMES = 200;
/** In lines: what stays around a repeated passage, the shortest one to leave out, and the most differences to search for. */
const [CONTEXT, MIN_REPEATED, MAX_EDITS] = [3, 10, 200];
const DIFF_HEAD = /^--- (.*)\tnow\n\+\+\+ \1\twanted\n/m;
/** Keeps words together while a line is folded. It has no other use, because control characters are removed. */
const JOINER = '\0';

/** Whether the entry may not be left out to save room. */
export function isAlarming({ kind, alert }: Entry): boolean {
  return alert !== undefined || !['add', 'change', 'ok', 'skipped'].includes(kind);
}

export function sectionLines(section: Section, look: Look): readonly string[] {
  const { title, hosts, entries } = section;
  const { paint } = look;
  const lines = entries.flatMap((entry, at) => [
    ...(entry.heading === entries[at - 1]?.heading ? [] : [paint('bold', `${entry.heading ?? 'tasks'}:`)]),
    ...entryLines(entry, section, look),
  ]);
  if (title === undefined) return lines;
  const names = hostList(hosts, look.verbosity > 0 ? Infinity : TITLE_NAMES);
  return [fold(`${paint('bold', title)} on ${names}`, look.columns), ...lines];
}

/** The line of an entry, without its details. */
export function entryLine(entry: Entry, { hosts }: Section, look: Look): string {
  const { paint, columns, isDone } = look;
  const [mark, present, style, past = present] = KINDS[entry.kind];
  const width = isDone ? DONE_LABEL : LABEL;
  const label = `${mark} ${isDone ? past : present}:`;
  const isLoud = present !== present.toLowerCase() || style === 'red';
  const together = (text: string) => text.replaceAll(' ', JOINER);
  const differing = differingHosts(
    entry.variants.flatMap(({ hidden }) => hidden),
    look,
  );
  const scope = [scopeOf(entry.hosts, hosts, look), differing && `differs on ${differing}`]
    .filter(Boolean)
    .join('; ');
  const parts = [
    paint(isLoud ? ['bold', style] : style, label) + ' '.repeat(Math.max(0, width - label.length)),
    isLoud ? paint(style, entry.text) : entry.text,
    entry.alert && paint(['bold', 'red'], together(`(${entry.alert})`)),
    scope &&
      paint(
        entry.hosts.length === hosts.length && !differing ? 'dim' : ['bold', 'cyan'],
        scope.length < 20 ? together(`[${scope}]`) : `[${scope}]`,
      ),
  ];
  const hanging = (columns ?? 0) < WIDE ? 4 : width + 1;
  return fold(parts.filter(Boolean).join(' '), columns, hanging).replaceAll(JOINER, ' ');
}

function entryLines(entry: Entry, section: Section, look: Look): readonly string[] {
  const { items = [], error } = entry;
  const { paint } = look;
  const below = [
    ...items.map((item) => paint('red', `    - ${item}`)),
    ...(error ? describeError(error, paint).map((line) => indent(line, 2)) : []),
    ...(look.diff ? detailLines(entry, look).map((line) => indent(line, 4)) : []),
  ];
  return [entryLine(entry, section, look), ...below.map((line) => fold(line, look.columns, 2))];
}

/** The previews and diffs of an entry. If they differ between its hosts, each names its hosts. */
export function detailLines({ variants, hosts, text }: Entry, look: Look): readonly string[] {
  const { paint } = look;
  const [usual = [], ...others] = variants.map((variant) => variantLines(variant, text, paint));
  const shown = [usual, ...others.map((lines) => withoutRepeats(lines, usual, paint))];
  return variants.flatMap((variant, at) => {
    const differing = differingHosts(variant.hidden, look);
    const lines = [
      ...(shown[at] ?? []),
      ...(differing ? [paint(['bold', 'cyan'], `content that is not shown differs on ${differing}`)] : []),
    ];
    if (variants.length === 1) return lines;
    const scope = scopeOf(variant.hosts, hosts, look, false);
    return [paint(['bold', 'cyan'], `[${scope}]`), ...(lines.length > 0 ? lines : ['no diff'])];
  });
}

/** Replaces each long passage that the first variant has, too, with one line. */
function withoutRepeats(lines: readonly string[], first: readonly string[], paint: Paint): readonly string[] {
  const parts = diffArrays([...first], [...lines], { maxEditLength: MAX_EDITS });
  return (
    parts?.flatMap(({ value, added, removed }) => {
      const count = value.length - 2 * CONTEXT;
      if (removed) return [];
      if (added || count < MIN_REPEATED) return value;
      return value.toSpliced(CONTEXT, count, paint('dim', `… ${count} lines as above`));
    }) ?? lines
  );
}

/** Equal lines can stand for different contents. Names the hosts outside the largest group; empty for a single group. */
function differingHosts(groups: readonly (readonly string[])[], { verbosity }: Look): string {
  const [usual = [], ...others] = groups.toSorted((a, b) => b.length - a.length);
  if (others.length === 0) return '';
  return usual.length > 1 ? namesOf(others.flat(), verbosity) : 'each host';
}

function variantLines(
  { preview, diff, hosts: [host = ''] }: Variant,
  text: string,
  paint: Paint,
): readonly string[] {
  const [headless = '', ...rest] = (diff ?? '').split(DIFF_HEAD);
  const hunks = (body: string) =>
    body === '' ? [] : visibleDiff(body.replace(/\n$/, '')).map((line) => paintDiffLine(line, paint));
  const isNamed = (path: string) =>
    rest.length === 2 && [path, withoutName(path, host)].some((each) => text.split(/:? /).includes(each));
  return [
    ...(preview ? visibleDiff(preview).map((line) => line.replace(/^ {2}/, '')) : []),
    ...hunks(headless),
    ...rest.flatMap((part, at) => {
      if (at % 2 === 1) return hunks(part);
      return isNamed(part) ? [] : paint('bold', `${visibleDiff(part).join(' ')}:`);
    }),
  ];
}

/** With many hosts, ranges are easier to read than a full line of names. */
function namesOf(hosts: readonly string[], verbosity: number): string {
  if (verbosity > 0) return hostList(hosts, Infinity);
  const short = hostList(hosts, TITLE_NAMES);
  return hosts.length > FEW_HOSTS && !short.endsWith('…)') ? short : hostList(hosts, ENTRY_NAMES);
}

/** Names some of the hosts, by the exceptions if these are fewer. Empty if there is only one host. */
function scopeOf(some: readonly string[], all: readonly string[], look: Look, isBrief = true): string {
  const list = (hosts: readonly string[]) => namesOf(hosts, look.verbosity);
  if (all.length === 0) return list(some);
  if (some.length === all.length) return all.length === 1 ? '' : `all ${plural(all.length, 'host')}`;
  if (some.length * 2 <= all.length) return `only ${list(some)}`;
  const own = new Set(some);
  const others = all.filter((host) => !own.has(host));
  // The hosts of a diff are only a part of the play's, so `all` would mislead.
  return isBrief ? `all except ${list(others)}` : list(some);
}
