import { defineTask } from '../../model/define-task.ts';
import { DISCARDED_FILE, parentsOf, type Resource } from '../../model/resources/resource.ts';
import type { Apply, Change, Pending, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { someOf } from '../../util/text/some-of.ts';
import {
  type Attributes,
  accountsOf,
  attributeChanges,
  setAttributes,
  validateAttributes,
} from '../files/support/attributes.ts';
import { exists } from '../files/support/entry.ts';
import { directoryMode } from '../files/support/mode.ts';
import { refuseMounts } from '../files/support/mounts.ts';
import { setTreeAttributes } from '../files/support/tree.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { existingPathError } from '../support/existing-path.ts';
import { expectedEntry } from '../support/expected.ts';
import { losses, MOST_NAMED } from '../support/losses.ts';
import { fetchedResource, pathResource } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { isParent } from '../support/pending.ts';
import { lineageOf } from './archive/lineage.ts';
import { managedIn, recordMembers, unintended } from './archive/members.ts';
import { mergeArchive } from './archive/merge.ts';
import { CANDIDATE } from './archive/obsolete.ts';
import { type ArchiveState, archiveFact } from './archive/state.ts';
import { type ArchiveWant, isMerged, stampOf } from './archive/want.ts';
import { archivePrograms } from './archive-programs.ts';
import { newLocalFiles, remadeBy, writeStamp } from './local-files.ts';
import { replaceTree } from './replace-tree.ts';
import {
  absoluteSource,
  assumedNew,
  isSmall,
  knownSum,
  obtain,
  sourceName,
  sourceRow,
  sourceSum,
  validateSource,
} from './source.ts';
import { unpack, validateUnpacking } from './unpack.ts';

export type { ArchiveWant } from './archive/want.ts';

export const archiveType: TaskType<ArchiveWant, ArchiveState> = {
  name: 'archive',
  argumentShape: SHAPES.ArchiveWant,
  title: (want) => `archive ${sourceName(want)} in ${want.to}`,
  resources: (want) =>
    isMerged(want)
      ? [
          pathResource(want.to, { exists: true, type: 'directory' }, { mode: want.mode }),
          {
            kind: 'archive',
            id: `${sourceName(want)} ${stampOf(want)} in ${hostPath(want.to)}`,
            state: { exists: true },
          },
        ]
      : [
          pathResource(
            want.to,
            { exists: true, type: 'directory', content: `archive ${stampOf(want)}` },
            want,
          ),
        ],
  leaves: (state, want) =>
    isMerged(want)
      ? [pathResource(want.to, { type: 'directory', content: 'archive' })]
      : discarded(state, want),
  beside(now, { to }, step) {
    if (now.stamps) return { ...now, managed: managedIn(to, step()) };
    if (now.missing) {
      const missing = new Set(unintended(now.missing, to, step()));
      return { ...now, missing: [...missing], removed: now.missing.filter((name) => !missing.has(name)) };
    }
    const remade = now.local ? remadeBy(step(), hostPath(to), now.local) : [];
    return remade.length > 0 ? { ...now, remade } : now;
  },
  withOrigin(now, want, origin) {
    if (!isMerged(want)) return now;
    const { stamps = [], ...rest } = now;
    const place = origin();
    const lineage = lineageOf(want, now.stamp, stamps, place);
    const previous = stamps.filter(({ file }) =>
      lineage.predecessors.some((each) => each.file === file && each.overlap !== 'never'),
    );
    if (previous.length === 0) return { ...rest, lineage };
    const previousMembers = [...new Set(previous.flatMap(({ members }) => members))];
    return { ...rest, lineage, previousMembers };
  },
  warnings: ({ missing = [] }, { to, restore }) =>
    missing.length > 0 && restore === undefined
      ? [
          `${to} lacks members of its archive, so the task extracts them again: ${someOf(missing, MOST_NAMED)}. If a handler, another play or the application deletes them, set restore: false; otherwise, set restore: true`,
        ]
      : [],
  undo: (want, { stamp, source, missing = [] }) =>
    isMerged(want)
      ? { files: [pathResource(want.to, {})] }
      : missing.length === 0 &&
          (stamp === stampOf(want) || stamp === stampOf(want, sourceSum(want, source, [])))
        ? { files: [pathResource(want.to, { recurse: true })] }
        : { files: [fetchedResource(want.to, 'directory')], unmanaged: newLocalFiles(want.to) },
  localPaths: absoluteSource,
  validate,
  fact: archiveFact,
  accounts: accountsOf,
  programs: archivePrograms,
  diff,
  apply,
  expects(want) {
    if (isMerged(want) || !isSmall(want)) return undefined;
    return ({ entry, source }) =>
      sh`${sourceRow(source)}${expectedEntry('directory', entry, want)}${`\nfull\n${stampOf(want, sourceSum(want, source, []))}`}`;
  },
  assumes: (_, state) => assumedNew(state),
};

/**
 * Extracts a tar or zip archive into a directory.
 * @example
 * archive({ source: { url: 'https://example.org/app-1.4.tar.gz' }, to: '/opt/app', strip: 1 })
 */
export const archive = defineTask(archiveType);

function validate(want: ArchiveWant): void {
  const { to } = want;
  if (hostPath(to) === '/' && !want.merge)
    throw new Error(`an archive can't be unpacked as '/': set merge: true`);
  if (want.series !== undefined && !isMerged(want))
    throw new Error(`series has no effect, because all of ${to} is replaced: remove it, or set merge: true`);
  validateAttributes(want);
  validateUnpacking(want);
  validateSource('an archive', want);
  if (
    !isMerged(want) &&
    'onHost' in want.source &&
    hostPath(want.source.onHost).startsWith(`${hostPath(to)}/`)
  )
    throw new Error(
      `${want.source.onHost} would be deleted, because all of ${to} is replaced: keep it in another directory, or set merge: true`,
    );
}

function diff(state: ArchiveState, want: ArchiveWant, pending: readonly Pending[]): readonly Change[] {
  const { entry, stamp, full: isFull, mounts, source, local = [], remade, missing = [], contents } = state;
  const full = isFull || isParent(pending, hostPath(want.to));
  const wanted = stamp === stampOf(want) ? stamp : stampOf(want, sourceSum(want, source, pending));
  if (entry.kind === 'dangling' || entry.kind === 'broken')
    throw new Error(`${want.to} is a dangling symbolic link`);
  if (exists(entry) && entry.kind !== 'directory')
    throw existingPathError(want.to, `${want.to} exists and is not a directory`);
  if (exists(entry) && stamp === wanted) {
    const repair = { what: 'members', from: `missing: ${someOf(missing, MOST_NAMED)}`, to: 'present' };
    return [...(missing.length > 0 ? [repair] : []), ...attributeChanges(entry, directoryAttributes(want))];
  }
  if (isMerged(want)) return mergeChanges(wanted, state, want);
  refuseMounts(
    hostPath(want.to),
    mounts?.filter((point) => point !== '.'),
  );
  if (full && stamp === undefined && !want.force) {
    throw new Error(
      `${want.to} contains files that no archive task unpacked: set merge: true to keep them, or set force: true to delete them`,
    );
  }
  const managed = new Set(remade);
  const lost = local.filter((name) => !managed.has(name));
  if (lost.length > 0 && !want.force)
    throw new Error(
      `${want.to} has files that were written after its archive was unpacked: ${someOf(lost, 10)}: set merge: true to keep them, or set force: true to discard them`,
    );
  if (isParent(pending, hostPath(want.to)) && !want.force)
    throw new Error(`the contents of ${want.to} are not known yet`);
  return [
    { what: 'archive', from: stamp?.slice(0, 12) ?? 'absent', to: wanted.slice(0, 12) },
    ...losses('local file', local),
    ...(contents ? [{ what: 'previous contents', from: someOf(contents, MOST_NAMED), to: 'removed' }] : []),
  ];
}

/** Which members are obsolete is known only after the new archive is extracted. */
function mergeChanges(
  wanted: string,
  { lineage, previousMembers }: ArchiveState,
  { series }: ArchiveWant,
): readonly Change[] {
  const previous = lineage?.predecessors.find(({ overlap }) => overlap === 'none' || overlap === 'one');
  const condition = previous?.overlap === 'none' ? '' : ' (if the new archive is its next release)';
  const obsolete = {
    what: 'previous archive',
    from: `unmodified obsolete members${series === undefined ? ' (an error without series)' : condition}`,
    to: 'removed',
  };
  return [
    { what: 'archive', from: previous?.stamp.slice(0, 12) ?? 'absent', to: wanted.slice(0, 12) },
    ...(previousMembers ? [obsolete, ...losses(CANDIDATE, previousMembers)] : []),
  ];
}

/** The local files that a new archive removes or overwrites, and their directories. */
function discarded({ stamp, source, local = [] }: ArchiveState, want: ArchiveWant): readonly Resource[] {
  if (stamp === stampOf(want, knownSum(want) ?? source?.sha256)) return [];
  const names = new Set(local.flatMap((name) => [`/${name}`, ...parentsOf(`/${name}`)]));
  return [...names].map((name) => ({ kind: DISCARDED_FILE, id: hostPath(want.to) + name, state: {} }));
}

function apply(want: ArchiveWant, changes: readonly Change[], state: ArchiveState): Script | Apply {
  const { mounts = [], source } = state;
  const { owner, group, mode } = directoryAttributes(want);
  const path = hostPath(want.to);
  if (!changes.some(({ what }) => what === 'archive')) {
    const whole = sh`"$path"`;
    const attributes = lines(
      sh`path=${path}`,
      setTreeAttributes(whole, { owner, group }),
      setAttributes(whole, { mode: directoryMode(mode) }),
    );
    if (!changes.some(({ what }) => what === 'members')) return attributes;
    const repair = mergeArchive(want, sourceSum(want, source, []), true, state);
    // A new owner applies to the whole directory, which is then recorded as a whole.
    const hasNewOwner = changes.some(({ what }) => what === 'owner' || what === 'group');
    return hasNewOwner ? { ...repair, script: lines(repair.script, attributes), staged: undefined } : repair;
  }
  const sha256 = sourceSum(want, source, []);
  if (isMerged(want)) return mergeArchive(want, sha256, false, state);
  const stamp = stampOf(want, sha256);
  const { script, uploads } = obtain(want, sha256, sh`"$file"`);
  const fill = lines(script, unpack(want), sh`${writeStamp(stamp)}${recordMembers(want, stamp)}`);
  return {
    script: replaceTree({ path, fill, attributes: want, isMountPoint: mounts.includes('.') }),
    uploads,
  };
}

/** A merged archive does not own its directory. */
function directoryAttributes(want: ArchiveWant): Attributes {
  return isMerged(want) ? { mode: want.mode } : want;
}
