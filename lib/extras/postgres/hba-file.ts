// Decides where a task's block goes in pg_hba.conf. The server uses the first rule that matches a connection.
import { canOverlap, type Entry, isCovering, isSameEntry, isSameLogin } from './hba-match.ts';
import { type RuleLine, shown } from './hba-rules.ts';

/** A line of the file. An `include` has the entries of the included files. */
export interface Line extends RuleLine {
  /** The bytes with the line break, as Latin-1, so that a comment in any encoding stays as it is. */
  readonly bytes: string;
  /** Why the server can't load the line or a file that it includes, with the place. */
  readonly error?: string | undefined;
}

/** The lines between two markers, with these. */
interface Block {
  readonly label: string;
  readonly lines: readonly Line[];
}

export interface WantedBlock {
  readonly name: string | undefined;
  readonly rules: readonly RuleLine[];
  /** The labels of the blocks that something else manages. */
  readonly keptBlocks: readonly string[];
}

export interface Edit {
  readonly lines: readonly Line[];
  /** The lines of the task's block, and of the blocks that it replaces. */
  readonly old: readonly Line[];
  readonly replaced: readonly string[];
  /** The line that would match first if the block did not go before it. */
  readonly overtaken: Line | undefined;
}

const OWN = 'ts-play postgresHba';
const TEXT_BLOCK = 'ANSIBLE MANAGED BLOCK';

export const labelOf = (name: string | undefined) => (name === undefined ? OWN : `${OWN} ${name}`);
export const entriesIn = (lines: readonly RuleLine[]) => lines.flatMap(({ entries }) => entries);
export const bytesOf = (lines: readonly Line[]) =>
  Buffer.from(lines.map(({ bytes }) => bytes).join(''), 'latin1');

/** @throws Error for a lone marker of this block, because the lines after it may be somebody else's */
function blocksIn(lines: readonly Line[], own: string, path: string): readonly Block[] {
  const blocks: Block[] = [];
  const open = new Map<string, number>();
  const lone = (at: number) =>
    new Error(`line ${at + 1} of ${path} is a marker without its partner: add that, or remove the line`);
  for (const [at, { text }] of lines.entries()) {
    const [, mark, label = ''] = /^# (BEGIN|END) (.+)$/.exec(text.trim()) ?? [];
    const begin = open.get(label);
    if (label === own && (mark === 'BEGIN') === (begin !== undefined)) throw lone(begin ?? at);
    if (mark === 'BEGIN') open.set(label, at);
    else if (begin !== undefined && open.delete(label))
      blocks.push({ label, lines: lines.slice(begin, at + 1) });
  }
  const begin = open.get(own);
  if (begin !== undefined) throw lone(begin);
  return blocks;
}

/**
 * Whether the task takes over a block of `textBlock` or Ansible, whose rules would otherwise stay when they leave the task.
 * @throws Error if the block seems to be the task's predecessor, but has other rules
 */
function isReplaced({ label, lines }: Block, want: WantedBlock, path: string): boolean {
  const [wanted, entries] = [entriesIn(want.rules), entriesIn(lines)];
  if (label.startsWith(OWN) || want.keptBlocks.includes(label) || entries.length === 0) return false;
  const isRelated = ({ database, user }: Entry) =>
    wanted.some((each) => each.database.text === database.text && each.user.text === user.text);
  if (label !== TEXT_BLOCK && label !== want.name && !entries.some(isRelated)) return false;
  const other = lines.find((line) =>
    line.entries.some((entry) => !wanted.some((each) => isSameEntry(each, entry))),
  );
  if (!other) return true;
  const marker = label === TEXT_BLOCK ? '' : `, marker: ${JSON.stringify(`# {mark} ${label}`)}`;
  throw new Error(
    `the block "${label}" of ${path} has a rule that this task lacks, and that would stay in effect (${shown(other.text)}): ` +
      `put textBlock({ path: ${JSON.stringify(path)}${marker}, state: 'absent' }) before this task; ` +
      `if something else manages that block, add keepBlocks: [${JSON.stringify(label)}]`,
  );
}

/**
 * What an earlier entry of another line means for one of the task.
 * An `exception` stays before the task's rule, such as the ban of one address, or `local all postgres peer`.
 */
function relationOf(own: Entry, other: Entry): 'none' | 'exception' | 'shadows' | 'contradicts' {
  if (!canOverlap(own, other) || isSameLogin(own, other)) return 'none';
  const isWider = isCovering(other, own);
  if (other.method === 'reject') {
    const isDefault =
      other.user.kind === 'all' && other.database.kind === 'all' && /^(?:all)?$|\/0$/.test(other.address);
    if (isDefault) return 'shadows';
    return isWider ? 'contradicts' : 'exception';
  }
  if (isWider || own.user.kind !== 'all') return 'shadows';
  if (own.method === 'reject') return isCovering(own, other) ? 'contradicts' : 'shadows';
  return other.user.kind !== 'all' || isCovering(own, other) ? 'exception' : 'shadows';
}

function relationsOf(own: readonly Entry[], others: readonly Entry[]): readonly string[] {
  return others.flatMap((other) => {
    // The rules after one that matches all of the other's connections don't matter.
    const last = own.findIndex((each) => isCovering(each, other));
    return own.slice(0, last < 0 ? undefined : last + 1).map((each) => relationOf(each, other));
  });
}

/** @returns the lines with the task's block @throws Error if no place for the block is clearly right */
export function edited(all: readonly Line[], want: WantedBlock, path: string): Edit {
  const [label, wanted] = [labelOf(want.name), entriesIn(want.rules)];
  const blocks = blocksIn(all, label, path);
  const own = blocks.filter((each) => each.label === label);
  const broken = all.find((line) => line.error && !own.some(({ lines }) => lines.includes(line)));
  if (broken)
    throw new Error(`PostgreSQL can't load ${broken.error}; its next start would fail: correct the line`);
  const replaced = blocks.filter((each) => isReplaced(each, want, path));
  const old = [...own, ...replaced].flatMap(({ lines }) => lines);
  const others = all.filter((line) => !old.includes(line));
  const first = all.findIndex((line) => old.includes(line));
  const earlier = others.slice(0, first < 0 ? undefined : first);

  const overtaken = earlier.find(({ entries }) => relationsOf(wanted, entries).includes('shadows'));
  const at = overtaken ? startOf(overtaken, earlier, blocks) : earlier.length;
  const conflict = earlier.find((line, index) => {
    const relations = relationsOf(wanted, line.entries);
    if (relations.includes('contradicts')) return true;
    if (index < at) return false;
    // Another task would move its block in turn.
    const isOfTask = blocks.some((each) => each.label.startsWith(OWN) && each.lines.includes(line));
    if (isOfTask && relationsOf(line.entries, wanted).some((each) => /shadows|contradicts/.test(each)))
      return true;
    const bans = line.entries.filter(({ method }) => method === 'reject');
    return relationsOf(wanted, bans).includes('exception');
  });
  if (conflict)
    throw new Error(
      `line ${all.indexOf(conflict) + 1} of ${path} (${shown(conflict.text)}) treats connections differently from this task's rules, and it is unclear which must come first: ` +
        'remove the line, or move it into the rules of this task',
    );

  const end = all[0]?.bytes.endsWith('\r\n') ? '\r\n' : '\n';
  const marker = (mark: string) => ({ text: `# ${mark} ${label}`, entries: [] });
  const block = (want.rules.length === 0 ? [] : [marker('BEGIN'), ...want.rules, marker('END')]).map(
    (line) => ({ ...line, bytes: Buffer.from(line.text + end).toString('latin1') }),
  );
  const lines = others
    .toSpliced(at, 0, ...block)
    .map((line, index, { length }) =>
      index === length - 1 || line.bytes.endsWith('\n') ? line : { ...line, bytes: line.bytes + end },
    );
  return { lines, old, replaced: replaced.map((each) => each.label), overtaken };
}

/** The index of the line's block, or else of the comment above the line. */
function startOf(line: Line, lines: readonly Line[], blocks: readonly Block[]): number {
  const [begin] = blocks.findLast((each) => each.lines.includes(line))?.lines ?? [];
  if (begin) return lines.indexOf(begin);
  return lines.slice(0, lines.indexOf(line)).findLastIndex(({ text }) => !/^#(?! END )/.test(text)) + 1;
}
