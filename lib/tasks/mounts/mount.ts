import { defineTask } from '../../model/define-task.ts';
import type { JointItem, JointProbe } from '../../model/fact.ts';
import { predicted } from '../../model/resources/predicted.ts';
import type { Change, JointApply, TaskType } from '../../model/task.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import type { NonNegativeInteger } from '../../util/shapes/scalars.ts';
import type { Reply } from '../../util/shell/reply.ts';
import { bytesOf } from '../../util/text/bytes.ts';
import { type HostText, parseText, shownTexts, textProbe, writeText } from '../edits/host-text.ts';
import { addedLines } from '../edits/lost-lines.ts';
import { sha256Of } from '../files/support/checksum.ts';
import { type Entry, exists } from '../files/support/entry.ts';
import { newPathWithParents } from '../files/support/home-parents.ts';
import { refuseExposure } from '../files/support/secret-mode.ts';
import { appendedLine } from '../support/appended-lines.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { expectedText } from '../support/expected.ts';
import { editedResource, leftText, textAfter } from '../support/path-resource.ts';
import { hostPath } from '../support/paths.ts';
import { abort, forChanges, printedLines, requireProgram } from '../support/programs.ts';
import { entriesOf, type FstabEntry, type FstabKey, formatEntry, masked, withEntry } from './fstab.ts';
import { isAutomatic, isConfined, mountCommand } from './mount-command.ts';

/**
 * The fstab entry is written only after the mount has succeeded, so a mistake can't stop the next boot. Changing
 * `options` remounts the file system.
 */
export interface MountWant {
  /**
   * The mount point, which is created if it is missing. For swap, use `'none'`: the task then manages only the fstab
   * entry.
   */
  readonly path: string;
  /** A device, `UUID=…`, a share, or the directory to bind; required for `mounted` and `present`. */
  readonly source?: string | undefined;
  /** The file system type, such as `ext4`, or `none` for a bind mount; required for `mounted` and `present`. */
  readonly type?: string | undefined;
  /** The mount options, comma-separated or as a list. Default `'defaults'`. */
  readonly options?: string | readonly string[] | undefined;
  /** The dump field of the fstab entry. Default 0. */
  readonly dump?: NonNegativeInteger | undefined;
  /** The fsck order at boot. Default 0. */
  readonly pass?: NonNegativeInteger | undefined;
  /**
   * `present` only writes the fstab entry, and `unmounted` only unmounts. `absent` unmounts, and removes the entry and
   * the empty mount point. Default `'mounted'`.
   */
  readonly state?: 'mounted' | 'present' | 'unmounted' | 'absent' | undefined;
  /** The path of the fstab file. Default `'/etc/fstab'`. */
  readonly fstab?: string | undefined;
}

interface Mounted {
  readonly type: string;
  readonly options: readonly string[];
  readonly source: string;
  /** Whether the host takes it for the wanted source, which may have another name. */
  readonly isSource: boolean;
  /** Whether a boot confines `mount`. */
  readonly isConfined: boolean;
}

interface MountState extends HostText {
  readonly mounted?: Mounted | undefined;
}

const FSTAB = '/etc/fstab';
/** The options that the kernel reports as they were given, with what cancels them. */
const FLAGS = new Map(
  Object.entries({ ro: 'rw', rw: 'ro', nosuid: 'suid', nodev: 'dev', noexec: 'exec', noatime: 'atime' }),
);

/** systemd makes units of the lines. */
const reloadUnits = sh`if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi`;

const mountType: TaskType<MountWant, MountState> = {
  name: 'mount',
  programs: () => [
    { name: 'mount', isFor: forChanges('mount', 'remount') },
    { name: 'umount', from: 'mount', isFor: forChanges('unmount') },
  ],
  argumentShape: SHAPES.MountWant,
  title: (want) => `mount ${nameOf(want)}${want.state ? ` ${want.state}` : ''}`,
  validate,
  resources(want) {
    const { state = 'mounted', fstab = FSTAB } = want;
    const line = state === 'absent' ? state : masked(formatEntry(entryOf(want)));
    const mounted = state === 'present' ? undefined : state === 'mounted';
    return [
      {
        kind: 'mount',
        id: nameOf(want),
        state: { mounted, [fstab]: state === 'unmounted' ? undefined : line },
      },
      ...(state === 'unmounted' ? [] : [editedResource(fstab)]),
    ];
  },
  leaves: ({ entry, text }, want) => [
    leftText({ path: want.fstab ?? FSTAB }, entry, edited(text, want), false),
  ],
  predict(now, want, pending) {
    if (predicted(pending, 'mount', nameOf(want))?.['mounted'] !== undefined)
      throw new Error(`what is mounted at ${want.path} is not known yet`);
    return { ...now, ...textAfter(pending, want.fstab ?? FSTAB, now) };
  },
  fact: (want) => ({
    name: `mount ${nameOf(want)}`,
    script: lines(mountProbe(placeOf(want)), textProbe(want.fstab ?? FSTAB)),
    joint: { probe: jointMounts, item: [want.fstab ?? FSTAB, ...placeOf(want)] },
    parse: (reply) => parse(reply, want),
  }),
  diff: (state, want) => [...mountChanges(state, want), ...lineChanges(state, want)],
  warnings,
  apply: (want, changes, state) => ({
    script: apply(want, changes, state),
    joint: jointOf(want, changes, state),
    postponable:
      isForBoot(want) && changes.some(({ what }) => what === 'line') ? { script: reloadUnits } : undefined,
  }),
  expects:
    (want) =>
    ({ entry, text }) =>
      hasText(entry, edited(text, want), isAsWanted(want)),
  assumes(want, state, _found, changes = []) {
    const condition = hasText(state.entry, state.text, sh`[ "$rows" = ${mountRows(want, state)} ]`);
    return condition && { ...condition, joint: jointOf(want, changes, state) };
  },
};

/**
 * Mounts a file system and adds it to `/etc/fstab`.
 * @example
 * mount({ path: '/data', source: 'LABEL=data', type: 'ext4', options: 'noatime,nofail' })
 */
export const mount = defineTask(mountType);

function validate(want: MountWant): void {
  const { path, source, type, options } = entryOf(want);
  const { state = 'mounted', fstab = FSTAB } = want;
  hostPath(fstab);
  if ((state === 'mounted' || state === 'present') && !(source && type))
    throw new Error(`mount ${path} needs source and type`);
  if (isSwap(want) && state !== 'present' && state !== 'absent')
    throw new Error("swap is not mounted: use state: 'present', and swapon in a command");
  if (path === '/' && (state === 'absent' || state === 'unmounted')) throw new Error('refusing to unmount /');
  if (/\s/.test(type) || /,\s|\s,/.test(options))
    throw new Error(`mount ${path}: write type and options without spaces`);
}

function isSwap({ path, type }: MountWant): boolean {
  return type === 'swap' || path === 'none' || path === 'swap';
}

function isOnlyLine(want: MountWant): boolean {
  return isSwap(want) || want.state === 'present';
}

function isForBoot({ fstab = FSTAB }: MountWant): boolean {
  return fstab === FSTAB;
}

function nameOf(want: MountWant): string {
  return isSwap(want) ? `swap ${want.source ?? ''}`.trim() : hostPath(want.path);
}

function keyOf(want: MountWant): FstabKey {
  return isSwap(want) ? { swap: want.source } : { path: hostPath(want.path) };
}

function entryOf(want: MountWant): FstabEntry {
  const { path, source = '', type = '', options = [], dump = 0, pass = 0 } = want;
  return {
    path: isSwap(want) ? path : hostPath(path),
    source,
    type,
    options: [options].flat().join() || 'defaults',
    dump,
    pass,
  };
}

/** The mount point and the source. Empty if the task manages only the line. */
function placeOf(want: MountWant): readonly string[] {
  const { path, source } = entryOf(want);
  return isOnlyLine(want) ? [] : [path, source];
}

/** Reads each table once. */
const jointMounts: JointProbe = {
  name: 'mounts',
  script: (items) =>
    lines(
      ...items.map(([, ...place]) => mountProbe(place)),
      ...tablesOf(items).map((fstab) => lines(sh`echo @`, textProbe(fstab))),
    ),
  split({ code, stdout }, items) {
    const [mounts = '', ...texts] = stdout.split('\n@\n');
    const [rows, tables] = [mounts.split('\n'), tablesOf(items)];
    if (code !== 0 || rows.length !== 2 * items.length || texts.length !== tables.length) return undefined;
    return items.map(([fstab = ''], i) => ({
      code,
      stdout: [rows[2 * i], rows[2 * i + 1], texts[tables.indexOf(fstab)]].join('\n'),
      stderr: '',
    }));
  },
};

function tablesOf(items: readonly JointItem[]): readonly string[] {
  return [...new Set(items.map(([fstab = '']) => fstab))];
}

/** Prints the uppermost mount, and whether it is the source: by name or tag, as a bound directory, or as an image. */
function mountProbe([path, source = '']: readonly string[]): Script {
  if (path === undefined) return sh`echo; echo`;
  return sh`${requireProgram('findmnt', 'util-linux')}
p=${path} from=${source}
now=$(findmnt -nrf -d backward -t noautofs -o FSTYPE,VFS-OPTIONS,SOURCE -M "$p")
printf '%s\n' "$now"
if [ -n "$now" ] && { [ "\${now##* }" = "$from" ] || [ "$from" -ef "$p" ] || findmnt -M "$p" -S "$from" ||
  [ "$from" -ef "$(losetup -nO BACK-FILE "\${now##* }")" ]; } >/dev/null 2>&1; then
  if ${isConfined}; then echo same confined; else echo same; fi
else echo other; fi`;
}

function parse(reply: Reply, { fstab = FSTAB }: MountWant): MountState {
  const [now = '', same = '', ...file] = printedLines(reply);
  const [type, options = '', source = ''] = now.split(' ');
  const [isSource, isConfined] = [same.startsWith('same'), same.endsWith('confined')];
  return {
    ...parseText(file, fstab),
    mounted: type ? { type, options: options.split(','), source, isSource, isConfined } : undefined,
  };
}

function mountChanges({ mounted, text }: MountState, want: MountWant): readonly Change[] {
  if ((want.state ?? 'mounted') !== 'mounted')
    return mounted ? [{ what: 'unmount', from: mounted.source }] : [];
  const { path, source, type, options } = entryOf(want);
  if (!mounted) return [{ what: 'mount', to: source }];
  const [old] = entriesOf(text, keyOf(want));
  // The kernel may spell a share differently, and the source of a tmpfs is only a label.
  const isLocal = /^(?:\/(?!\/)|[A-Z]+=)/.test(source);
  const isAlias =
    !isLocal &&
    (type === 'tmpfs'
      ? mounted.type === type
      : old?.source === source && /^(?:nfs|cifs|smb|fuse|ceph)/.test(mounted.type));
  if (!mounted.isSource && !isAlias)
    throw new Error(
      `${mounted.source} (${mounted.type}) is mounted at ${path}, not ${source}: unmount it first`,
    );
  // A remount ignores the type, but the next boot would not.
  if (
    isLocal &&
    type !== 'auto' &&
    old?.type !== type &&
    !/\br?bind\b/.test(options) &&
    mounted.type !== 'fuseblk' &&
    mounted.type !== type
  )
    throw new Error(`the file system at ${path} is ${mounted.type}, not ${type}`);
  const lacksFlag = flagsIn(options).some((flag) => !mounted.options.includes(flag));
  return lacksFlag || old?.options !== options
    ? [{ what: 'remount', to: masked(options.replaceAll(' ', '\\040')) }]
    : [];
}

function flagsIn(options: string): readonly string[] {
  return options.split(',').filter((flag, at, all) => {
    const opposite = FLAGS.get(flag);
    return opposite && !all.includes(opposite, at);
  });
}

/** The lines of {@link mountProbe} for this state, joined by a space. */
function mountRows(want: MountWant, { mounted }: Pick<MountState, 'mounted'>): string {
  if (!mounted) return isOnlyLine(want) ? ' ' : ' other';
  const { type, options, source, isSource, isConfined } = mounted;
  return `${type} ${options.join()} ${source} ${isSource ? 'same' : 'other'}${isConfined ? ' confined' : ''}`;
}

/** Succeeds if `$rows` need no change. */
function isAsWanted(want: MountWant): Script {
  if ((want.state ?? 'mounted') !== 'mounted') return sh`[ "$rows" = ${mountRows(want, {})} ]`;
  return lines(
    sh`case $rows in *' same' | *' same confined') ;; *) exit 1 ;; esac
flags=\${rows#* }; flags=,\${flags%% *},`,
    ...flagsIn(entryOf(want).options).map(
      (flag) => sh`case $flags in *${`,${flag},`}*) ;; *) exit 1 ;; esac`,
    ),
  );
}

/** Moves the lines of {@link mountProbe} from `$answer` to `$rows`. */
const takeRows = sh`nl=${'\n'}; answer=$answer$nl$nl
rows=\${answer%%"$nl"*}; answer=\${answer#*"$nl"}; rows="$rows \${answer%%"$nl"*}"; answer=\${answer#*"$nl"}`;

/** A condition on the output of the probe. @param rows tests `$rows` */
function hasText(entry: Entry, text: string, rows: Script): { readonly test: Script } | undefined {
  if (!exists(entry)) return undefined;
  const file = sh`case $answer in ${expectedText(entry, {}, text)}"$nl$nl") ;; *) exit 1 ;; esac`;
  return { test: lines(takeRows, file, rows) };
}

/** For a change that adds a line, and at most mounts it. */
function jointOf(want: MountWant, changes: readonly Change[], state: MountState): JointApply | undefined {
  const line = formatEntry(entryOf(want));
  const isNew = exists(state.entry) && edited(state.text, want) === `${state.text}${line}\n`;
  if (!isNew || state.mounted) return undefined;
  const read = lines(sh`answer=$(set +e; eval ${mountProbe(placeOf(want)).quoted()})`, takeRows);
  const mounts = changes.filter(({ what }) => what === 'mount');
  return appendedLine({
    path: want.fstab ?? FSTAB,
    line,
    expect: sha256Of(bytesOf(state.text)),
    // Nothing is mounted at a path that does not exist.
    guard: lines(
      mounts.length > 0 && sh`[ -e ${want.path} ] || exit 0`,
      read,
      sh`[ "$rows" = ${mountRows(want, state)} ]`,
    ),
    change: lines(apply(want, mounts, state), read, isAsWanted(want)),
    finish: isForBoot(want) ? reloadUnits : undefined,
  });
}

/** What is mounted already can't be tried as a boot would mount it. */
function warnings({ mounted, text }: MountState, want: MountWant): readonly string[] {
  const { state = 'mounted', fstab = FSTAB } = want;
  const entry = entryOf(want);
  const isNeededByBoot = (each: FstabEntry) =>
    isAutomatic(each) && !each.options.split(',').includes('nofail');
  const isNew = isNeededByBoot(entry) && !entriesOf(text, keyOf(want)).some(isNeededByBoot);
  if (!mounted?.isConfined || state !== 'mounted' || fstab !== FSTAB || !isNew) return [];
  return [
    `${entry.path} is mounted already, so it is not known whether SELinux allows mounting it at boot; if not, the boot fails. Add the option nofail, or unmount it and run again`,
  ];
}

function edited(text: string, want: MountWant): string {
  if (want.state === 'unmounted') return text;
  return withEntry(text, keyOf(want), want.state === 'absent' ? undefined : entryOf(want));
}

function lineChanges({ entry, text }: MountState, want: MountWant): readonly Change[] {
  const next = edited(text, want);
  if (next === text) return [];
  const added = addedLines(text, next).filter((line) => masked(line) !== line);
  const repair = 'write the password to a private file, and name it in an option such as credentials=FILE';
  refuseExposure(want.fstab ?? FSTAB, entry, added.join('\n'), repair);
  const [from, to] = [text, next].map(
    (each) => masked(entriesOf(each, keyOf(want)).map(formatEntry).join('; ')) || 'absent',
  );
  return [{ what: 'line', from, to, ...shownTexts(want.fstab ?? FSTAB, masked(text), masked(next), false) }];
}

function apply(want: MountWant, changes: readonly Change[], state: MountState): Script {
  const has = (what: string) => changes.some((change) => change.what === what);
  const { path, source, options } = entryOf(want);
  const { fstab = FSTAB } = want;
  return lines(
    // With nofail, mount succeeds without the device.
    has('mount') &&
      sh`made=
[ -e ${path} ] || { ${newPathWithParents(path, sh`(umask 022; mkdir -p -- ${path})`)}; made=1; }
if ! { ${mountCommand(entryOf(want), fstab === FSTAB)} && findmnt -M ${path} >/dev/null; }; then
  [ -z "$made" ] || rmdir -- ${path}
  ${abort(`${source} was not mounted, and ${fstab} was not changed`)}
fi`,
    // With both source and path, mount does not add the old options.
    has('remount') && sh`mount -o ${`remount,${options}`} -- ${source} ${path}`,
    has('unmount') && sh`umount -- ${path}`,
    has('line') && writeText(state, edited(state.text, want), { path: fstab, attributes: {} }),
    has('line') && fstab === FSTAB && sh`[ -n "\${ts_play_postponed-}" ] || ${reloadUnits}`,
    want.state === 'absent' && !isSwap(want) && sh`rmdir -- ${path} 2>/dev/null || :`,
  );
}
