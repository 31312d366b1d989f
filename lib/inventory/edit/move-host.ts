import { readFileSync } from 'node:fs';
import { inputError } from '../../util/errors.ts';
import { unifiedDiff } from '../../util/text/diff.ts';
import { didYouMean } from '../../util/text/nearest.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import { isVaultText } from '../../vault/envelope.ts';
import type { Draft } from '../draft.ts';
import type { Inventory } from '../inventory.ts';
import { draftOf, inventoryOf, type Parts, partsOf, withPart } from '../parts.ts';
import { type Part, textPart } from '../sources/formats.ts';
import { inPlaybook } from '../vars/templates.ts';
import type { HostMove } from './host-move.ts';
import { movedInYaml } from './move-in-yaml.ts';

/** A change to an inventory file that is not written yet. */
export interface InventoryEdit {
  readonly file: string;
  /** The complete new text; comments and order are kept. */
  readonly text: string;
  /** In the format of `diff -u`; empty when nothing changes. */
  readonly patch: string;
  /** The inventory after the change. */
  readonly inventory: Inventory;
  /** Changes that `inventory` has and `text` lacks: the user must make them. Only with the option `orByHand`. */
  readonly byHand?: readonly string[];
}

export type { HostMove };

/**
 * Moves a host and its variables to another group in a YAML or INI inventory. Without `to` it only removes the host. A
 * host that is in the right group already changes nothing, in any kind of inventory. Given an edit, it continues from
 * its text, and the patch covers both changes.
 * @throws PlayError `input` when the host is in neither group, or no file can be edited
 */
export function moveHost(
  given: Inventory | InventoryEdit,
  host: string,
  hostMove: WithUndefined<HostMove>,
): InventoryEdit {
  const move = hostMove as HostMove;
  const inventory = 'text' in given ? given.inventory : given;
  const made = partsOf(inventory);
  const files = made?.parts.filter(({ kind }) => kind !== 'hosts') ?? [];
  const place = inventory.hosts.get(host)?.place('');
  const home = files.find(({ file }) => file === place?.file) ?? files[0];
  if (made === undefined || home === undefined) {
    throw inputError(`can't move ${host} between groups: the inventory is a list of hosts, not a file`, {
      next: 'write an inventory file, and name it with -i',
    });
  }
  refuseStranger(inventory, host, move);
  const start = 'text' in given ? given : unedited(home, inventory);
  if (isMoved(inventory, host, move)) return start;
  // An edit is that of one file.
  for (const part of files.filter(({ file }) => start.patch === '' || file === start.file)) {
    const edit = edited(part, start, made, host, move);
    if (edit !== undefined && isMoved(edit.inventory, host, move)) return edit;
  }
  const { from, to } = move;
  const listing = groupsListing(inventory, host, move);
  const source = listing.join(' and ') || from;
  const advice =
    to === undefined
      ? `remove ${host} from the group ${source}`
      : move.stays
        ? `add ${host} to the group ${to}`
        : `move ${host} from the group ${source} to the group ${to}`;
  if (!move.orByHand) {
    throw inputError(`can't move ${host} between groups: ${whyNot(home, move)}`, {
      where: place,
      next: `${advice} yourself, then run the same command again`,
    });
  }
  const addTo = (draft: Draft) => {
    for (const group of listing) draft.group(group).hosts.delete(host);
    if (to !== undefined) draft.group(to).hosts.add(host);
  };
  const parts: readonly Part[] = [...made.parts, { kind: 'hosts', file: '', isEmpty: false, addTo }];
  const after = inventoryOf(draftOf(parts), { ...made, parts });
  return { ...start, inventory: inFolderOf(inventory, after), byHand: [...(start.byHand ?? []), advice] };
}

function unedited({ kind, file }: Part, inventory: Inventory): InventoryEdit {
  return { file, text: kind === 'data' ? '' : readFileSync(file, 'utf8'), patch: '', inventory };
}

/** Undefined if this part can't be edited, or does not list the host. */
function edited(
  { kind, file }: Part,
  start: InventoryEdit,
  made: Parts,
  host: string,
  move: HostMove,
): InventoryEdit | undefined {
  if (kind !== 'YAML' && kind !== 'INI') return undefined;
  const before = readFileSync(file, 'utf8');
  if (isVaultText(before)) return undefined;
  const text = (kind === 'YAML' ? movedInYaml : movedInIni)(
    file === start.file ? start.text : before,
    host,
    move,
  );
  if (text === undefined) return undefined;
  const patch = text === before ? '' : unifiedDiff({ before, after: text, path: file });
  const inventory = inFolderOf(start.inventory, withPart(made, textPart(text, file)));
  return { ...start, file, text, patch, inventory };
}

function inFolderOf({ playbookFolder }: Inventory, after: Inventory): Inventory {
  return playbookFolder === undefined ? after : inPlaybook(after, playbookFolder);
}

function refuseStranger({ groups, hosts }: Inventory, host: string, { from, to }: HostMove): void {
  const named = to === undefined ? [from] : [from, to];
  if (named.some((group) => groups.get(group)?.includes(host))) return;
  // It was removed already.
  if (to === undefined && hosts.has(host)) return;
  const near = hosts.has(host) ? undefined : didYouMean(host, hosts.keys());
  throw inputError(`${host} is in neither group ${named.join(' nor group ')}`, {
    where: hosts.get(host)?.place(''),
    next: `add it to the group ${to ?? from} in the inventory${near ? `; or ${near}` : ''}`,
  });
}

function isMoved(inventory: Inventory, host: string, move: HostMove): boolean {
  const hasArrived = move.to === undefined || inventory.groups.get(move.to)?.includes(host) === true;
  return hasArrived && groupsListing(inventory, host, move).length === 0;
}

/** The groups by which the host is in `from`: that group itself, and those below it. No host can leave `all`. */
function groupsListing({ tree }: Inventory, host: string, { from, to, stays }: HostMove): readonly string[] {
  if (stays) return [];
  const below = new Set([from]);
  if (from !== 'all')
    for (const group of below)
      for (const child of tree?.get(group)?.children ?? []) if (child !== to) below.add(child);
  return [...below].filter((group) => group !== to && tree?.get(group)?.hosts.includes(host));
}

function whyNot({ kind, file }: Part, { from, to }: HostMove): string {
  if (kind === 'script' || kind === 'module' || kind === 'data') return 'the inventory is generated';
  if (isVaultText(readFileSync(file, 'utf8'))) return 'the inventory is encrypted as a whole';
  return `no file lists it on a separate line in the group ${from}${to === undefined ? '' : `, and the hosts of ${to}`}`;
}

/**
 * The text with the host's line at the end of the other section, which is added if it is missing. Undefined if the host has no
 * line of its own in `from`, or if its variables there would be lost.
 */
function movedInIni(text: string, host: string, { from, to, stays }: HostMove): string | undefined {
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  let section = 'ungrouped';
  const lines = (text.endsWith('\n') ? text : text + newline).split(/(?<=\n)/).map((line) => {
    section = /^\s*\[([^\]]+)\]\s*(?:[#;].*\s*)?$/.exec(line)?.[1] ?? section;
    const [first = ''] = line.trim().split(/\s/);
    return { line, section, isEntry: /^[^#;]/.test(first), isHost: first.replace(/:\d+$/, '') === host };
  });
  const own = stays
    ? [{ line: host + newline, section: from, isEntry: true, isHost: true }]
    : lines.filter((each) => each.section === from && each.isHost);
  if (own.length === 0) return undefined;
  const rest = lines.filter((each) => !own.includes(each));
  const joined = (some: typeof lines) => some.map(({ line }) => line).join('');
  if (to === undefined) return own.every(({ line }) => line.trim() === host) ? joined(rest) : undefined;
  const end = rest.findLastIndex((each) => each.section === to && each.isEntry) + 1;
  if (end === 0) return `${joined(rest)}${newline}[${to}]${newline}${joined(own)}`;
  return joined(rest.toSpliced(end, 0, ...own));
}
