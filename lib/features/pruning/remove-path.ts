import { defineTask } from '../../model/define-task.ts';
import type { Change } from '../../model/task.ts';
import { DIFF_LIMIT, readableText } from '../../tasks/files/support/content.ts';
import { jointStep, removeFile } from '../../tasks/files/support/joint-steps.ts';
import { unitFiles } from '../../tasks/services/unit.ts';
import { pathResource, pathStates } from '../../tasks/support/path-resource.ts';
import { willExist } from '../../tasks/support/pending.ts';
import type { PathKind } from '../../tasks/support/removable.ts';
import { failedError } from '../../util/errors.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { isAccess } from './record.ts';

interface PathRemoval {
  readonly path: string;
  readonly kind: PathKind;
  readonly secret?: boolean | undefined;
}

interface Found {
  readonly type: string;
  /** The entries of a directory, or one item for a file with content. */
  readonly contents: readonly string[];
  /** For the diff of a file. */
  readonly text?: Change['text'];
  /** Whether the file defines a unit that runs. */
  readonly isActive?: boolean;
}

const UNITS = '/etc/systemd/system';

/** Removes a path, unless it holds data or somebody has replaced it with another type. */
export const removePath = defineTask<PathRemoval, Found>({
  name: 'removal',
  title: (want) => `${typeOf(want)} ${want.path} absent`,
  resources: ({ path }) => [pathResource(path, { exists: false })],
  fact: (want) => ({
    name: `path ${want.path}`,
    script: sh`p=${want.path}
if [ -L "$p" ]; then echo link
elif [ -d "$p" ]; then echo directory; ls -A -- "$p"
elif [ -f "$p" ]; then echo file; [ ! -s "$p" ] || echo content
${fileProbe(want)}
elif [ -e "$p" ]; then echo 'special file'
else echo absent; fi`,
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`can't read ${want.path}: ${stderr}`);
      const [type = '', ...rows] = stdout.split('\n');
      return type === 'file' ? parseFile(rows, want) : { type, contents: rows };
    },
  }),
  predict({ contents, ...found }, { path }, pending) {
    if (!willExist(pending, path, true)) return { type: 'absent', contents: [] };
    const isEmptied = pathStates(pending, path).at(-1)?.text === '';
    return {
      ...found,
      contents: contents.filter((name) => !isEmptied && willExist(pending, `${path}/${name}`, true)),
    };
  },
  warnings: (found, want) =>
    obstacle(found, want) && want.kind !== 'emptied'
      ? [`pruned keeps ${want.path}, because ${obstacle(found, want)}`]
      : [],
  diff(found, want) {
    const reason = obstacle(found, want);
    if (reason && isAccess({ type: 'path', want: { ...want } }))
      throw failedError(`${want.path} has left the list and may still give access, but ${reason}`, {
        next: 'delete it on the host; to keep it, move its task outside the block for one run',
      });
    if (reason || found.type === 'absent') return [];
    return [{ what: found.type, from: 'present', to: 'absent', ...(found.text && { text: found.text }) }];
  },
  undo({ path }, { isActive }) {
    const unit = isActive && unitOf(path);
    return unit ? { repeat: { name: `start ${unit}`, script: sh`systemctl start -- ${unit}` } } : {};
  },
  expects: () => () => sh`absent`,
  assumes: (_, { type, contents }) =>
    type === 'absent' || (type === 'directory' && contents.length === 0) ? sh`${type}` : undefined,
  apply({ path, kind }) {
    const unit = unitOf(path);
    if (kind === 'directory') {
      const change = sh`rmdir -- ${path}`;
      return { script: change, joint: jointStep({ isAsFound: sh`[ -d ${path} ]`, change }) };
    }
    const isFile = sh`[ ! -L ${path} ] && [ -f ${path} ]`;
    const removal = removeFile(
      path,
      kind === 'link' ? sh`[ -L ${path} ]` : kind === 'file' ? isFile : sh`${isFile} && [ ! -s ${path} ]`,
    );
    // A unit that loses its only file would keep running, as the job of a timer may.
    return unit
      ? lines(sh`if ${isRunningFrom(unit)}; then systemctl stop -- ${unit}; fi`, removal.script)
      : removal;
  },
});

/** The unit that this file of an administrator defines, if any. */
export function unitOf(path: string): string | undefined {
  return new RegExp(`^${UNITS}/([^/@]+\\.(?:service|timer|socket|path))$`).exec(path)?.[1];
}

/** A shell condition: the unit ceases to exist with the administrator's file. */
export function isOnlyUnitFile(name: string): Script {
  const path = `${UNITS}/${name}`;
  const others = unitFiles({ name }).filter((file) => file !== path);
  return sh`( for file in ${others}; do [ ! -e "$file" ] || exit; done; [ ! -L ${path} ] )`;
}

function isRunningFrom(unit: string): Script {
  return sh`${isOnlyUnitFile(unit)} && systemctl show -p ActiveState -- ${unit} | grep -q =activ`;
}

function fileProbe({ path, kind, secret }: PathRemoval): Script {
  const unit = unitOf(path);
  const text = sh`s=$(stat -c '%s %a' -- "$p")
[ "\${s% *}" -gt ${DIFF_LIMIT} ] || [ ! -r "$p" ] || { echo "mode \${s#* }"; base64 <"$p"; }`;
  return lines(
    unit !== undefined && sh`if ${isRunningFrom(unit)}; then echo 'is active'; fi`,
    kind === 'file' && !secret && text,
  );
}

function parseFile(rows: readonly string[], { path, secret }: PathRemoval): Found {
  const at = rows.findIndex((row) => row.startsWith('mode '));
  const before = at < 0 ? undefined : readableText(Buffer.from(rows.slice(at + 1).join(''), 'base64'));
  const isPrivate =
    secret !== false && (Number.parseInt(rows[at]?.slice('mode '.length) ?? '', 8) & 0o004) === 0;
  return {
    type: 'file',
    contents: rows[0] === 'content' ? ['content'] : [],
    ...(before && { text: { before, after: '', path, ...(isPrivate && { isPrivate }) } }),
    ...(rows.includes('is active') && { isActive: true }),
  };
}

function typeOf({ kind }: PathRemoval): string {
  return kind === 'link' || kind === 'directory' ? kind : 'file';
}

function obstacle({ type, contents }: Found, want: PathRemoval): string | false {
  if (type !== 'absent' && type !== typeOf(want)) return `it is now a ${type}`;
  return want.kind !== 'file' && contents.length > 0 && 'it is not empty';
}
