import type { Change } from '../../../model/task.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { isMode, type Mode } from '../../../util/shapes/scalars.ts';
import type { Existing } from './entry.ts';
import { chmodWord, directoryMode, modeAfter } from './mode.ts';

/** Owner, group and permissions of a file or directory. Attributes that are not given stay as they are. */
export interface Attributes {
  /** A user name or id. Default: unchanged. */
  readonly owner?: string | undefined;
  /** A group name or id. Default: unchanged. */
  readonly group?: string | undefined;
  /** Octal (`'0644'`) or symbolic (`'u=rwX,go-w'`). Default: unchanged. */
  readonly mode?: Mode | undefined;
}

/** Throws if an owner, group or mode is invalid. */
export function validateAttributes({ owner, group, mode }: Attributes): void {
  for (const [what, name] of Object.entries({ owner, group })) {
    if (name !== undefined && !/^[^\s:/-][^:/\n]*$/.test(name))
      throw new Error(`${what} '${name}' is not a valid name`);
  }
  if (mode !== undefined && !isMode(String(mode))) {
    throw new Error(
      `mode '${mode}' is not an octal string such as '0644', nor a symbolic mode such as 'u=rw,go=r'`,
    );
  }
}

/** Permission bits as four octal digits. */
export function octal(mode: number): string {
  return mode.toString(8).padStart(4, '0');
}

/** The attributes that differ. */
export function attributeChanges(now: Existing, want: Attributes): Change[] {
  const changes: Change[] = [];
  if (want.owner !== undefined && !isNamed(want.owner, now.user, now.uid)) {
    changes.push({ what: 'owner', from: nameOf(now.user, now.uid), to: want.owner });
  }
  if (want.group !== undefined && !isNamed(want.group, now.group, now.gid)) {
    changes.push({ what: 'group', from: nameOf(now.group, now.gid), to: want.group });
  }
  const { mode } = withAttributes(now, want);
  if (mode !== now.mode) changes.push({ what: 'mode', from: octal(now.mode), to: octal(mode) });
  return changes;
}

/** The accounts that must exist to set these attributes, as in `user app`. Numbers need none. */
export function accountsOf({ owner, group }: Attributes): readonly string[] {
  const isName = (name: string | undefined) => name !== undefined && name !== 'root' && !/^\d+$/.test(name);
  return [...(isName(owner) ? [`user ${owner}`] : []), ...(isName(group) ? [`group ${group}`] : [])];
}

/** An existing file or directory after {@link setAttributes}. */
export function withAttributes(now: Existing, { owner, group, mode }: Attributes): Existing {
  const [user, uid] = owner === undefined ? [now.user, now.uid] : named(owner);
  const [groupName, gid] = group === undefined ? [now.group, now.gid] : named(group);
  return {
    ...now,
    user,
    uid,
    group: groupName,
    gid,
    mode: mode === undefined ? now.mode : modeAfter(mode, now.mode, now.kind === 'directory'),
  };
}

/** The name and the id of an account that was given by one of them. An unknown id is -1. */
function named(given: string): readonly [string, number] {
  return /^\d+$/.test(given) ? ['', Number(given)] : [given, given === 'root' ? 0 : -1];
}

/** The attributes with an octal mode, for a file that has the bits `before`, or would get them by default. */
export function withOctalMode({ owner, group, mode }: Attributes, before: number): Attributes {
  return { owner, group, mode: octal(mode === undefined ? before : modeAfter(mode, before, false)) };
}

/** Sets the attributes of `target`, a quoted shell word; undefined if none are given. */
export function setAttributes(target: Script, { owner, group, mode }: Attributes): Script | undefined {
  const ownership = [owner ?? '', group === undefined ? '' : `:${group}`].join('');
  if (ownership === '' && mode === undefined) return undefined;
  // Ownership first: changing it clears the set-user-id bits.
  return lines(
    ownership !== '' && sh`chown ${ownership} ${target}`,
    mode !== undefined && sh`chmod ${chmodWord(mode)} ${target}`,
  );
}

/**
 * Makes the {@link attributeChanges}. A needless chown would clear capabilities. A needed one clears set-user-id bits, so a
 * given mode is always set.
 */
export function setChanged(target: Script, { mode }: Attributes, changes: readonly Change[]): Script {
  const { owner, group } = Object.fromEntries(changes.map(({ what, to }) => [what, to]));
  return setAttributes(target, { owner, group, mode: directoryMode(mode) }) ?? sh`:`;
}

function isNamed(wanted: string, name: string, id: number): boolean {
  return /^\d+$/.test(wanted) ? Number(wanted) === id : wanted === name;
}

function nameOf(name: string, id: number): string {
  return name === 'UNKNOWN' || name === '' ? String(id) : name;
}
