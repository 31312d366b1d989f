// A plan shows neither the owner and mode of a new path nor binary or large content. With the first basis, their only trace is the
// hash of the script of that release. So these texts are rebuilt from a task's arguments. They are only hashed, and must never change.
import { isUtf8 } from 'node:buffer';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import type { Assessment } from '../../model/task.ts';
import { Secret } from '../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../util/sh.ts';

interface Want {
  readonly path: string;
  readonly owner?: string | undefined;
  readonly group?: string | undefined;
  readonly mode?: string | undefined;
  readonly content?: string | Secret;
  readonly source?: string;
  readonly secret?: boolean;
  readonly validate?: (candidate: Script) => Script;
  readonly backup?: boolean | 'foreign';
}

interface State {
  readonly entry: { readonly uid?: number; readonly gid?: number; readonly mode?: number };
}

/** The script that created a directory or wrote a file. Undefined for other changes, which the plan shows. */
export function pathScript(type: string, assessment: Assessment): Script | undefined {
  const isWritten = assessment.changes.some(({ what, to }) => what === 'content' || to === 'present');
  if (!isWritten || (type !== 'file' && type !== 'directory')) return undefined;
  const want = assessment.want as Want;
  const path = posix.normalize(want.path).replace(/\/$/, '');
  if (type === 'file') return fileScript({ ...want, path }, assessment);
  return lines(
    sh`(umask 022; mkdir -p -- ${posix.dirname(path)})
[ -d ${path} ] || mkdir -m 0700 -- ${path}`,
    attributes(sh`${path}`, { ...want, mode: want.mode?.padStart(5, '0') ?? '0755' }),
    relabel(sh`${path}`),
  );
}

function fileScript(want: Want, assessment: Assessment): Script {
  const { path, validate, backup } = want;
  const { copy, sum } = contentOf(want, assessment);
  const { uid, gid, mode } = (assessment.state as State).entry;
  const usual = sum instanceof Secret ? (mode ?? 0o600) & ~0o007 : (mode ?? 0o644);
  const beside = `.${Buffer.from(posix.basename(path)).subarray(0, 60).toString().replaceAll('\ufffd', '')}.ts-play.`;
  const record = `/var/lib/ts-play/files/${encodeURIComponent(path)}`;
  const ifForeign = sh` && ! { [ -r ${record} ] && [ "$(sha256sum <${path})" = "$(cat ${record})  -" ]; }`;
  return lines(
    sh`(
umask 077
path=${path}
candidate= stage=
if [ -L "$path" ]; then
  path=$(readlink -f -- "$path") || { printf '%s is a dangling symbolic link\n' ${path} >&2; exit 1; }
fi
dir=\${path%/*}/
if [ ! -d "$dir" ]; then printf "the directory %s doesn't exist\n" "$dir" >&2; exit 1; fi
if [ -d "$path" ]; then printf '%s is a directory\n' "$path" >&2; exit 1; fi
rm -f -- "$dir"${beside}??????
trap 'code=$?; if [ "$code" != 0 ] && [ -n "$stage" ]; then printf "%s\n" "$stage" >&2; fi
[ -z "$candidate" ] || rm -f -- "$candidate"; exit "$code"' EXIT
trap 'exit 143' HUP INT TERM
candidate=$(mktemp "$dir"${`${beside}XXXXXX`})
${copy} >"$candidate"
written=$(sha256sum <"$candidate")
[ "\${written%% *}" = ${sum} ] || { echo "the content was not written completely: is the disk full?" >&2; exit 1; }`,
    attributes(sh`"$candidate"`, {
      owner: want.owner ?? uid?.toString(),
      group: want.group ?? gid?.toString(),
      mode: want.mode ?? usual.toString(8).padStart(4, '0'),
    }),
    sh`new=1
if [ -e "$path" ]; then new=; fi
if [ -z "$new" ] && command -v selinuxenabled >/dev/null && selinuxenabled; then
  chcon --reference="$path" -- "$candidate" || :
fi`,
    validate &&
      sh`stage="the new content of $path failed its check: the file was not changed"
(
${validate(sh`"$candidate"`)}
) </dev/null
stage=`,
    backup &&
      sh`if [ -f "$path" ]${backup === 'foreign' ? ifForeign : sh``}; then cp -p -- "$path" "$path".$(date +%Y%m%d-%H%M%S)~; fi`,
    sh`sync "$candidate" 2>/dev/null || :
mv -f -- "$candidate" "$path"
candidate=
sync "$dir" 2>/dev/null || :
if [ -n "$new" ]; then
${relabel(sh`"$path"`)}
fi`,
    backup === 'foreign' &&
      sh`if ( umask 022; mkdir -p -- /var/lib/ts-play/files ) 2>/dev/null && [ -w /var/lib/ts-play/files ]; then
  printf '%s\n' ${sum}  2>/dev/null >${record} || :
fi`,
    sh`)`,
  );
}

function contentOf(
  { content = '', source, secret }: Want,
  { apply }: Assessment,
): { readonly copy: Script; readonly sum: string | Secret } {
  const hidden = (text: string) => (secret || content instanceof Secret ? new Secret(text) : text);
  const uploaded = (sum: string) => ({ copy: sh`cat <${`/var/tmp/ts-play-${sum}`}`, sum: hidden(sum) });
  const [upload] = apply().uploads ?? [];
  if (upload !== undefined) return uploaded(upload.sha256);
  const bytes =
    source === undefined
      ? Buffer.from(content instanceof Secret ? content.reveal() : content)
      : readFileSync(source);
  const sum = createHash('sha256').update(bytes).digest('hex');
  if (source !== undefined && (!isUtf8(bytes) || bytes.includes(0))) return uploaded(sum);
  const text = bytes.toString();
  const copy = text.includes('\0')
    ? sh`printf %b ${hidden(text.replaceAll('\\', '\\\\').replaceAll('\0', '\\0000'))} | cat`
    : sh`printf %s ${hidden(text)} | cat`;
  return { copy, sum: hidden(sum) };
}

function attributes(
  target: Script,
  { owner = '', group, mode = '' }: Pick<Want, 'owner' | 'group' | 'mode'>,
): Script {
  const ownership = group === undefined ? owner : `${owner}:${group}`;
  return lines(ownership !== '' && sh`chown ${ownership} ${target}`, sh`chmod ${mode} ${target}`);
}

function relabel(path: Script): Script {
  return sh`if command -v selinuxenabled >/dev/null && selinuxenabled && command -v restorecon >/dev/null; then
  restorecon ${path}
fi`;
}
