// useradd reuses the highest uid, so the next account would own the files that a removed account has left.
import { type Script, sh } from '../../util/sh.ts';

/** Has one file for each removed account, with its uid. */
const DIRECTORY = '/var/lib/ts-play/former-users.1';

export function reserveUid(name: string): Script {
  return sh`mkdir -p ${DIRECTORY}; id -u ${name} >${DIRECTORY}/${name}`;
}

/** Makes `useradd` give a returning user the old uid, and any other user a uid above the reserved ones. */
export function withReservedUids(name: string): Script {
  return sh`[ ! -d ${DIRECTORY} ] || useradd() {
  own=$(cat ${DIRECTORY}/${name} 2>/dev/null) || :
  next=$(awk 'BEGIN { low = 1000; high = 60000 } $1 == "UID_MIN" { low = $2 } $1 == "UID_MAX" { high = $2 }
    /^[0-9]+$/ && $1 >= low && $1 < high { low = $1 + 1 } END { print low }' /etc/login.defs ${DIRECTORY}/*) || next=
  if [ -n "$own" ] && ! getent passwd "$own" >/dev/null; then set -- -u "$own" "$@"
  elif [ -n "$next" ]; then set -- -K UID_MIN="$next" "$@"; fi
  command useradd "$@"
}
`;
}
