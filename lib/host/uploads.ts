import { sweep, UPLOADS } from '../model/host-state.ts';
import type { Upload } from '../model/task.ts';
import { HASH_STDIN } from '../util/files/host-hash.ts';
import { lines, quote, type Script, sh } from '../util/sh.ts';

/** The path of an upload in a folder. */
export function pathIn(folder: string, { sha256 }: Upload): string {
  return `${folder}/ts-play-${sha256}`;
}

/** Defines the shell function `since`: it prints the start time of a process, in clock ticks since boot. A zombie has none. */
const defineSince = sh`since() { { read -r stat <"/proc/$1/stat" && stat=\${stat##*) } && set -- $stat && [ "$1" != Z ] && printf %s "\${20}"; } 2>/dev/null; }`;

/**
 * Creates a folder for the uploads of one apply, and prints its path. The name has the process id and the start time of the
 * run's lease, `$owner`, and the id of the run. Other runs remove a folder whose lease has ended. The run itself keeps it: it
 * may have connected again.
 * @param isForOther also prints the path of a folder in it, for {@link offerScript}
 */
export function claimScript(run: string, isForOther = false): Script {
  return lines(
    defineSince,
    sh`umask 077; name=$owner-$(since "$owner" || :).${run}.XXXXXX
folder=$(mktemp -d ${UPLOADS[0]}"$name" || mktemp -d ${UPLOADS[1]}"$name")
echo "$folder"`,
    isForOther && sh`mktemp -d "$folder/XXXXXXXXXXXXXXXXXXXX"`,
  );
}

/** Writes stdin to a file in the folder and verifies its checksum. Removes the folder when it is interrupted or fails. */
export function receiveScript(upload: Upload, folder: string): Script {
  const { sha256 } = upload;
  const to = pathIn(folder, upload);
  const verify = sh`sum=$(${HASH_STDIN} <${`${to}.part`})
sum=\${sum%% *}
[ "$sum" = ${sha256} ] || { echo "sha256 is $sum, not ${sha256}" >&2; exit 1; }`;
  // dash runs no EXIT trap when a signal ends it, so each signal has a trap that exits. SIGPIPE is ignored.
  return sh`umask 077
trap '' PIPE; trap 'exit 129' HUP; trap 'exit 130' INT; trap 'exit 143' TERM
trap ${`rm -rf -- ${quote(folder)}`} EXIT
cat >${`${to}.part`} || exit 1
${upload.isVerifiedByScript ? sh`:` : verify}
mv -fT ${`${to}.part`} ${to} || exit 1
trap - EXIT`;
}

/**
 * Makes the uploads readable for whoever knows the name of the inner folder, which is in no listing and in no command line.
 * `chown` would need root.
 */
export function offerScript(inner: string): Script {
  return sh`cd ${inner}; mv ../ts-play-* .; chmod 444 ./*; chmod 711 . ..`;
}

/** Copies offered uploads to a new folder of the user who runs this. */
export function takeScript(uploads: readonly Upload[], inner: string, folder: string): Script {
  return lines(
    sh`umask 077; mkdir ${folder}`,
    ...uploads.map((upload) => sh`cat <${pathIn(inner, upload)} >${pathIn(folder, upload)}`),
  );
}

/** Removes this user's uploads of other runs that were interrupted. Earlier releases also left single files. */
export function sweepScript(run: string): Script {
  const isLeftOver = sh`of=\${name%%.*}; by=\${name#*.}; by=\${by%.??????}
    case $of:$by in
      *[!0-9-]*:* | *:*[!0-9a-f]* | *:${run}) false ;;
      [0-9]*-[0-9]*:????????????) [ "$(since "\${of%-*}")" != "\${of#*-}" ] ;;
      *) false ;;
    esac`;
  return lines(
    defineSince,
    ...UPLOADS.map((prefix) => sweep(prefix, isLeftOver)),
    sh`for left in ${UPLOADS[0]}*; do
  name=\${left##*/ts-play-}
  case $name in *[!0-9a-f]*) continue ;; esac
  if [ \${#name} = 64 ] && [ ! -L "$left" ] && [ -f "$left" ] && [ -O "$left" ]; then rm -f -- "$left"; fi
done 2>/dev/null`,
  );
}
