// useradd reuses ids, so the next account would own the files that a removed account has left.

import { type Script, sh } from '../../util/sh.ts';

/**
 * For each removed user, the file `NAME` has lines for its uid and for the gid of its own group. The empty file `NAME:no-password.1`
 * exists if a new user with that name loses no password. `NAME:group` has a group's gid.
 */
const DIRECTORY = '/var/lib/ts-play/former-users.1';

/** Prints the lines for an account from a file in /etc. */
export function rowsOf(name: string, file: string | Script): Script {
  return sh`sed -n ${`/^${name.replaceAll(/[.\\^$]/g, '\\$&')}:/p`} /etc/${file}`;
}

/** The subordinate ids stay in their files, where all programs see them. @param remove runs userdel */
export function withIdsReserved(name: string, remove: Script): Script {
  return sh`mkdir -p ${DIRECTORY}
{ id -u ${name}; [ "$(id -gn ${name})" != ${name} ] || id -g ${name}; } >${DIRECTORY}/${name}
case $(${rowsOf(name, 'shadow')} | cut -d: -f2) in
  ?????????????*) rm -f ${noPassword(name)} ;;
  *) ${recordNoPassword(name)} ;;
esac
subuid=$(${rowsOf(name, 'subuid')} 2>/dev/null || :) subgid=$(${rowsOf(name, 'subgid')} 2>/dev/null || :)
${remove}
[ -z "$subuid" ] || [ -n "$(${rowsOf(name, 'subuid')})" ] || printf '%s\n' "$subuid" >>/etc/subuid
[ -z "$subgid" ] || [ -n "$(${rowsOf(name, 'subgid')})" ] || printf '%s\n' "$subgid" >>/etc/subgid`;
}

/** @param remove runs groupdel */
export function withGidReserved(name: string, remove: Script): Script {
  return sh`mkdir -p ${DIRECTORY}
getent group ${name} | cut -d: -f3 >${DIRECTORY}/${name}:group
${remove}`;
}

/** Prints `former` if `pruned` has removed a user with this name, and `password lost` if that user may have had a password. */
export function formerUserProbe(name: string): Script {
  return sh`if [ -e ${DIRECTORY}/${name} ]; then echo former; [ -e ${noPassword(name)} ] || echo password lost; fi`;
}

/** Records that a new user with this name loses no password. */
export function recordNoPassword(name: string): Script {
  return sh`: >${noPassword(name)}`;
}

function noPassword(name: string): Script {
  return sh`${DIRECTORY}/${name}:no-password.1`;
}

/** Runs useradd, and takes back the subordinate ids that it adds. Before shadow 4.9, it fails with `-K SUB_UID_COUNT=0`. */
export function withoutNewSubids(name: string, add: Script): Script {
  return sh`earlier=$(for kind in uid gid; do ${rowsOf(name, sh`sub"$kind"`)} 2>/dev/null | sed "s/^/$kind:/"; done)
${add}
for kind in uid gid; do ${rowsOf(name, sh`sub"$kind"`)} 2>/dev/null | while IFS=: read -r owner first count; do
  case $earlier in *"$kind:$owner:$first:"*) ;; *) usermod --del-sub"$kind"s "$first-$((first + count - 1))" ${name} ;; esac
done; done`;
}

/** Prints a number from login.defs. */
function setting(key: string): Script {
  return sh`sed -n ${`s/^[[:space:]]*${key}[[:space:]]*\\([0-9]*\\).*/\\1/p`} /etc/login.defs 2>/dev/null | tail -n 1`;
}

/** Sets `$next` to the first id above the reserved ones. */
const NEXT_ID = sh`high=$(${setting('UID_MAX')}) next=$low
  for id in $reserved; do [ "$id" -lt "$next" ] || [ "$id" -ge "\${high:-60000}" ] || next=$((id + 1)); done`;

/** Sets `$next` to the highest free id of the system's range, if one of that range is reserved. */
const NEXT_SYSTEM_ID = sh`high=$(${setting('SYS_UID_MAX')}) next=
  for id in $reserved; do [ "$id" -ge "$low" ] || next=\${high:-$((low - 1))}; done
  used=$(printf '%s\n' "$reserved"; cut -d: -f3 /etc/passwd /etc/group)
  while [ -n "$next" ] && printf '%s\n' "$used" | grep -qx "$next"; do next=$((next - 1)); done`;

/** Makes the program give a returning account its old ids, and any other account ids that are not reserved. */
export function withReservedIds(program: 'useradd' | 'groupadd', name: string, isSystem = false): Script {
  const limits = (kind: string, id: Script, isExact: boolean) => {
    const key = `${isSystem ? 'SYS_' : ''}${kind}`;
    return sh`set -- -K ${key}_MIN=${id} ${isExact ? sh`-K ${key}_MAX=${id}` : []} "$@"`;
  };
  const choose = (kind: string, database: string, old: Script) =>
    sh`if [ -n ${old} ] && ! getent ${database} ${old} >/dev/null; then ${limits(kind, old, true)}
  elif [ -n "$next" ]; then ${limits(kind, sh`"$next"`, isSystem)}; fi`;
  return sh`[ ! -d ${DIRECTORY} ] || ${program}() {
  uid= gid=
  { read -r uid; read -r gid; } 2>/dev/null <${DIRECTORY}/${name} || :
  read -r gid 2>/dev/null <${DIRECTORY}/${name}:group || :
  reserved=$(grep -rhx '[0-9][0-9]*' ${DIRECTORY} || :) low=$(${setting('UID_MIN')}); low=\${low:-1000}
  ${isSystem ? NEXT_SYSTEM_ID : NEXT_ID}
  ${choose('UID', 'passwd', sh`"$uid"`)}
  ${choose('GID', 'group', sh`"$gid"`)}
  [ -n "$uid" ] && [ -n "$(${rowsOf(name, 'subuid')} 2>/dev/null)" ] || { command ${program} "$@"; return; }
  ${withoutNewSubids(name, sh`command ${program} "$@" || return`)}
}
`;
}
