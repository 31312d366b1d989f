import { posix } from 'node:path';
import { fromUser } from '../../../model/user-pipes.ts';
import { Secret } from '../../../util/secrets/secret.ts';
import { lines, Script, sh } from '../../../util/sh.ts';
import { newPath, relabel } from '../../support/new-path.ts';
import { besideName } from '../../support/paths.ts';
import { type Attributes, setAttributes, validateAttributes, withOctalMode } from './attributes.ts';
import type { BackupLocation } from './backup.ts';
import { type Content, writeContent } from './content.ts';
import { isOnKernelFileSystem } from './kernel-files.ts';
import { chmodWord } from './mode.ts';
import { listMounts } from './mounts.ts';
import { isAsWritten, remember } from './written.ts';

/** A command that checks a file before it replaces the old one; `candidate` is its path as a quoted shell word. */
export type Validate = (candidate: Script) => Script;

/** `'foreign'` keeps only what ts-play did not write, or what somebody has changed since. */
export type Backup = boolean | 'foreign';

export interface Replacement extends BackupLocation {
  /** A script is a quoted shell word. */
  readonly path: string | Script;
  /** The content, or a script that writes it to `"$candidate"`. */
  readonly content: Content | Script;
  /** Only those that the task names. An existing file keeps the others; a new one has mode 0644, or 0600 if it is secret. */
  readonly attributes: Attributes;
  readonly validate?: Validate | undefined;
  /** Keep a copy of the old file next to it, as `PATH.YYYYmmdd-HHMMSS~`. */
  readonly backup?: Backup | undefined;
  /** The expected sha256 of the old file, or `absent`. Fails if it changed in the meantime. */
  readonly expect?: string | undefined;
  /** Replace a symbolic link itself, not its target. */
  readonly replacesLink?: boolean;
}

/**
 * Returns shell code that writes a file atomically and flushes it to disk. The directory must exist. A symbolic link at
 * the path is replaced, not followed.
 * @param path a text, or a quoted shell word such as ``sh`"$file"` ``
 * @param content a text, or shell code that prints it. That runs in a subshell, where `$path` and `$dir` have other values.
 */
export function atomicWrite(
  path: string | Script,
  content: string | Secret | Script,
  attributes: Attributes & { readonly mode: string },
): Script {
  validateAttributes(attributes);
  const print = content instanceof Script ? content : sh`printf %s ${content}`;
  return replaceFile({
    path,
    content: lines(sh`(`, print, sh`) >"$candidate"`),
    attributes,
    replacesLink: true,
  });
}

/** If the directory accepts no new files, the candidate is created in /tmp, and the file is overwritten in place. */
const STAGE_ELSEWHERE = sh`if [ -f "$path" ] && [ ! -L "$path" ] && { [ ! -w "$dir" ] || ${isOnKernelFileSystem(sh`"$dir"`)}; }; then
  : >>"$path"; dir=/tmp/ links=fixed
fi
`;

/**
 * Replaces a whole file; every task type does it this way. The new content is written to a private temporary file, checked,
 * given its attributes, synced and renamed, so readers see either the old or the new file. A symbolic link stays, and its
 * target is replaced. A mount point, a file with several hard links, and a file whose directory accepts no new files are
 * overwritten instead.
 */
export function replaceFile(replacement: Replacement): Script {
  const { path, content, attributes, validate, backup, expect, replacesLink } = replacement;
  const beside = besideName(path instanceof Script ? 'new' : path);
  const candidate = sh`"$candidate"`;
  const known = content instanceof Script ? undefined : content;
  // The kernel then chooses the mode of a new file, so that a default ACL of the directory applies.
  const hasUsualMode = attributes.mode === undefined && !known?.secret;
  return lines(
    // In a subshell, which has its own trap. First removes what an interrupted run left.
    sh`(
umask 077
path=${path}
candidate= stage= private= existed= links=1`,
    !replacesLink &&
      sh`if [ -L "$path" ]; then
  path=$(readlink -f -- "$path") || { printf '%s is a dangling symbolic link\n' ${path} >&2; exit 1; }
fi`,
    sh`dir=\${path%/*}/
if [ ! -d "$dir" ]; then printf "the directory %s doesn't exist\n" "$dir" >&2; exit 1; fi
if [ -d "$path" ]; then printf '%s is a directory\n' "$path" >&2; exit 1; fi`,
    expect !== undefined && guard(expect, known?.secret ?? false),
    sh`is_mounted() { [ -n "$(${listMounts(sh`"$path"`)})" ]; }
if [ ! -w "$dir" ] && is_mounted; then dir=/tmp/ links=mounted
else rm -rf -- "$dir"${beside}?????? "$dir"${beside}??????n; fi
${STAGE_ELSEWHERE}trap 'code=$?; if [ "$code" != 0 ] && [ -n "$stage" ]; then printf "%s\n" "$stage" >&2; fi
[ -z "$candidate$private" ] || rm -rf -- \${candidate:+"$candidate"} \${private:+"$private"}; exit "$code"' EXIT
trap 'exit 143' HUP INT TERM
if [ -e "$path" ]${replacesLink ? sh` && [ ! -L "$path" ]` : sh``}; then existed=1; fi
if ${hasUsualMode ? sh`:` : sh`[ -n "$existed" ]`}; then
  private=$(mktemp -d "$dir"${`${beside}XXXXXX`})
  candidate=$private/new
  umask 022; : >"$candidate"; umask 077
else candidate=$(mktemp "$dir"${`${beside}XXXXXX`}); fi`,
    content instanceof Script ? content : writeContent(content, candidate),
    sh`if [ -n "$existed" ]; then`,
    inherit(attributes),
    sh`else :`,
    setAttributes(
      candidate,
      hasUsualMode ? attributes : withOctalMode(attributes, known?.secret ? 0o600 : 0o644),
    ),
    sh`fi`,
    // Next to the file, so that the check finds what the content includes by a relative path.
    validate &&
      sh`if [ -n "$private" ]; then mv -fT -- "$candidate" "$private"n; candidate=$private'n'; fi
stage="the new content of $path failed its check: the file was not changed"
(
${fromUser(validate(candidate))}
) </dev/null
stage=`,
    backup && keepOld(backup, String(path), replacement.backupDirectory, sh`"$path"`),
    sh`sync "$candidate" 2>/dev/null || :
${defineOverwrite(beside, attributes)}
if [ "$links" != 1 ] && (: >>"$path") 2>/dev/null; then overwrite
elif error=$(mv -f -- "$candidate" "$path" 2>&1); then candidate=
elif is_mounted; then overwrite
else printf '%s\n' "$error" >&2; exit 1; fi
sync "$dir" 2>/dev/null || :
if [ -z "$existed" ]; then
${relabel(sh`"$path"`)}
fi`,
    backup === 'foreign' &&
      known &&
      remember(String(path), known.secret ? new Secret(known.sha256) : known.sha256),
    sh`)`,
  );
}

/**
 * Gives the candidate all that the old file has and the task does not name. For a moment it has the old permissions, which
 * is why it is in a private directory. Only `cp` can copy an ACL and extended attributes on every host with coreutils.
 * A file whose owner this user can't set is overwritten. A new owner gets no set-user-id bit: a second chown clears it.
 */
function inherit({ owner, group, mode }: Attributes): Script {
  const chown = sh`chown ${owner ?? sh`"$1"`}:${group ?? sh`"$2"`} "$candidate"`;
  const isNamed = (owner ?? group) !== undefined;
  return sh`kept=$(stat -c '%u %g %a %h' -- "$path")
set -- $kept
[ "$links" != 1 ] || links=$4
${isNamed ? chown : sh`${chown} 2>/dev/null || { : >>"$path"; links=foreign; }`}
cp --attributes-only --preserve=mode,xattr -- "$path" "$candidate" 2>/dev/null ||
  cp --attributes-only --preserve=mode -- "$path" "$candidate" 2>/dev/null ||
  ${copyAcl(sh`"$path"`, sh`"$candidate"`)}
chmod "$3" "$candidate"
${isNamed ? sh`[ "$3" -le 1777 ] || [ "$(stat -c %u:%g "$candidate")" = "$1:$2" ] || ${chown}` : sh`:`}
${mode === undefined ? sh`:` : sh`chmod ${chmodWord(mode)} "$candidate"`}
if command -v selinuxenabled >/dev/null && selinuxenabled; then
  chcon --reference="$path" -- "$candidate" || :
fi`;
}

/** For the `cp` of BusyBox. Without its ACL, a file would give its group all permissions of the ACL's mask. */
export function copyAcl(from: Script, to: Script): Script {
  return sh`{ acl=$(getfacl -nps -- ${from} 2>/dev/null) || :; [ -z "$acl" ] || printf '%s\n' "$acl" | setfacl --set-file=- -- ${to}; }`;
}

/** Defines `overwrite`. That is not one step, so a copy of the old content exists until the new one is complete. */
function defineOverwrite(beside: string, attributes: Attributes): Script {
  return lines(
    sh`overwrite() {
: >>"$path"
saved=$(mktemp "$dir"${`${beside}old.XXXXXX`})
cat <"$path" >"$saved" || { rm -f -- "$saved"; exit 1; }
sync "$saved" 2>/dev/null || :
trap '' HUP INT TERM
stage="the old content of $path is in $saved"`,
    setAttributes(sh`"$path"`, attributes),
    // A kernel file keeps its value after a rejected write, and may parse its own output as another value.
    sh`cat <"$candidate" >"$path" || { [ "$(sha256sum <"$saved")" != "$(sha256sum <"$path")" ] || { stage=; rm -f -- "$saved"; exit 1; }; cat <"$saved" >"$path"; exit 1; }
# chown and writing clear set-user-id bits and capabilities.
cp --attributes-only --preserve=mode,xattr -- "$candidate" "$path" 2>/dev/null || :
sync "$path" 2>/dev/null || :
stage=
rm -f -- "$saved"
}`,
  );
}

/**
 * Copies an existing file to `PATH.YYYYmmdd-HHMMSS~`. With `foreign`, only if its content is not what ts-play wrote.
 * @param directory where the copy is kept under its full path, instead of next to the file
 * @param file the file itself, if `path` is a symbolic link
 */
export function keepOld(backup: Backup, path: string, directory?: string, file = sh`${path}`): Script {
  const target = directory === undefined ? undefined : posix.join(directory, path);
  // A second change within one second must not overwrite the copy of the original.
  const write = sh`copy=${target ?? file}.$(date +%Y%m%d-%H%M%S)~
while [ -e "$copy" ]; do copy=$copy~; done
${newPath(sh`"$copy"`, sh`cp -p -- ${file} "$copy"`)}`;
  // The original's directory may be all that keeps it private.
  const copy =
    target === undefined ? write : lines(sh`(umask 077`, newPath(posix.dirname(target)), sh`)`, write);
  if (backup !== 'foreign') return sh`if [ -f ${file} ]; then ${copy}; fi`;
  return sh`if [ -f ${file} ] && ! { ${isAsWritten(path)}; }; then ${copy}; fi`;
}

function guard(expect: string, isSecret: boolean): Script {
  const changed = sh`{ printf '%s was changed by someone else in the meantime: run again\n' "$path" >&2; exit 1; }`;
  if (expect === 'absent') return sh`[ ! -e "$path" ] || ${changed}`;
  return sh`now=$(sha256sum <"$path")
[ "\${now%% *}" = ${isSecret ? new Secret(expect) : expect} ] || ${changed}`;
}
