// Where the engine keeps state on a host. All of it is in private folders. In a folder that users share, their names are
// random, and nothing is read, written or removed before `own` has accepted it.
import { lines, type Script, sh } from '../util/sh.ts';

/** Prefix of the folders with a shell's output. They are in memory, so a restart of the host removes them. */
export const LOGS = '/dev/shm/ts-play-log-';
/** Prefix of the files that tell which runs have last held the host. It ends with the version of their names. */
export const STAMPS = '/dev/shm/ts-play-stamp-1.';
/** Prefix of their copies, which outlast a reboot. */
export const LASTING_STAMPS = '/var/tmp/.ts-play-stamp-1.';
/** Prefix of the files that keep a host for the run that reboots it, with their version. All users must see them after the boot. */
export const RESERVATIONS = '/var/tmp/ts-play-reservation-1.';
/** Prefixes of the folders for uploads. The first writable place is used. */
export const UPLOADS = ['/var/tmp/ts-play-', '/tmp/ts-play-'] as const;
/** Root's markers of pending handlers. Don't rename it: hosts may have files of earlier runs there. */
export const MARKERS = '/var/lib/ts-play/owed';
/** Prefix of the folder for the markers of a user without a writable home. */
const SPARE_MARKERS = '/var/tmp/ts-play-owed-';
/** The folder of the lock files that all versions agree on. They are never written, and a lock also works without them. */
export const LOCKS = '/run/lock';

/**
 * Defines the shell function `own PATH`: whether it is a folder of this user, and no link. It asks from inside, because
 * another user can swap an entry between two tests. Afterwards the current folder is `/`.
 */
export const defineOwn = sh`own() {
  cd -P "$1" 2>/dev/null && [ -O . ] && [ "\${PWD##*/}" = "\${1##*/}" ] && [ ! -L "$1" ]
  set -- $?; cd /; return "$1"
}`;

/**
 * Removes this user's folders with a prefix.
 * @param isLeftOver a test of the folder `$left`; `$name` is the rest of its name
 */
export function sweep(prefix: string, isLeftOver: Script): Script {
  return sh`${defineOwn}
for left in ${prefix}*; do
  name=\${left#${prefix}}
  if own "$left" && { ${isLeftOver}; }; then rm -rf -- "$left" || :; fi
done 2>/dev/null`;
}

/** Sets `$below` to the markers' folder within a home. Hosts may share a home, so it names the machine. */
const setBelow = sh`machine=
{ read -r machine </etc/machine-id || read -r machine </proc/sys/kernel/hostname || :; } 2>/dev/null
below=.local/state/ts-play/owed-$machine`;

const markerFolders = sh`${MARKERS} "\${HOME-}/$below" ${SPARE_MARKERS}*`;

/**
 * Runs code for each `$folder` with markers, and starts no program. Root also gets those of the user who called sudo: a
 * handler that has failed without `become` must run with it.
 */
export function inMarkerFolders(code: Script): Script {
  return lines(
    defineOwn,
    setBelow,
    sh`caller=
case \${SUDO_USER-} in '' | *[!A-Za-z0-9._@-]*) ;; *) eval "caller=~$SUDO_USER/\$below" ;; esac
for folder in ${markerFolders} "$caller"; do
  [ -w "$folder" ] && [ ! -L "$folder" ] && { own "$folder" || [ "$folder" = "$caller" ]; } || continue
  ${code}
done`,
  );
}

/** Sets `$folder` to this user's folder for markers, and creates it if there is none. */
export const makeMarkerFolder = lines(
  defineOwn,
  setBelow,
  sh`usable() { own "$folder" && [ -w "$folder" ]; }
for folder in ${markerFolders}; do ! usable || break; done
usable || { folder=${MARKERS}; mkdir -p -m 700 "$folder" 2>/dev/null || :; }
umask 077
usable || { folder=\${HOME-}/$below; [ -O "\${HOME-}" ] && mkdir -p "$folder" 2>/dev/null || :; }
usable || folder=$(mktemp -d ${SPARE_MARKERS}XXXXXXXXXX)`,
);
