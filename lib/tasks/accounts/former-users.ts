// useradd reuses the highest uid, so the next account would own the files that a removed account has left.

import { addition } from '../../model/new-path.ts';
import { type Script, sh } from '../../util/sh.ts';

/** Has one file for each removed account, with lines for its uid and for the gid of its own group. */
const DIRECTORY = '/var/lib/ts-play/former-users.1';

export function reserveIds(name: string): Script {
  return sh`mkdir -p ${DIRECTORY}
{ id -u ${name}; [ "$(id -gn ${name})" != ${name} ] || id -g ${name}; } >${DIRECTORY}/${name}`;
}

/** Makes the program give a returning user the old ids, and any other account ids above the reserved ones. */
export function withReservedIds(program: 'useradd' | 'groupadd', name: string): Script {
  return addition(sh`[ ! -d ${DIRECTORY} ] || ${program}() {
  { read -r uid; read -r gid; } 2>/dev/null <${DIRECTORY}/${name} || :
  next=$(awk 'BEGIN { low = 1000; high = 60000 } $1 == "UID_MIN" { low = $2 } $1 == "UID_MAX" { high = $2 }
    /^[0-9]+$/ && $1 >= low && $1 < high { low = $1 + 1 } END { print low }' /etc/login.defs ${DIRECTORY}/*) || next=1000
  if [ -z "\${uid-}" ] || getent passwd "$uid" >/dev/null; then set -- -K UID_MIN="$next" "$@"
  else set -- -K UID_MIN="$uid" -K UID_MAX="$uid" "$@"; fi
  if [ -z "\${gid-}" ] || getent group "$gid" >/dev/null; then set -- -K GID_MIN="$next" "$@"
  else set -- -K GID_MIN="$gid" -K GID_MAX="$gid" "$@"; fi
  command ${program} "$@"
}
`);
}
