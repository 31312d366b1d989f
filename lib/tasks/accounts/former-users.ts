// useradd reuses ids, so the next account would own the files that a removed account has left.

import { addition } from '../../model/new-path.ts';
import { type Script, sh } from '../../util/sh.ts';

/** For each removed user, the file `NAME` has lines for its uid and for the gid of its own group. `NAME:group` has a group's gid. */
const DIRECTORY = '/var/lib/ts-play/former-users.1';

/** Prints the lines for an account from a file in /etc. */
export function rowsOf(name: string, file: string): Script {
  return sh`name=${name} awk -F: '$1 == ENVIRON["name"]' /etc/${file}`;
}

/** The subordinate ids stay in their files, where all programs see them. @param remove runs userdel */
export function withIdsReserved(name: string, remove: Script): Script {
  return sh`mkdir -p ${DIRECTORY}
{ id -u ${name}; [ "$(id -gn ${name})" != ${name} ] || id -g ${name}; } >${DIRECTORY}/${name}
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

/** A shell condition: `pruned` has removed a user with this name. */
export function isFormerUser(name: string): Script {
  return sh`[ -e ${DIRECTORY}/${name} ]`;
}

/** Prints the first id above the reserved ones. */
const NEXT_ID = sh`awk 'BEGIN { low = 1000; high = 60000 } $1 == "UID_MIN" { low = $2 } $1 == "UID_MAX" { high = $2 }
    /^[0-9]+$/ && $1 >= low && $1 < high { low = $1 + 1 } END { print low }' /etc/login.defs ${DIRECTORY}/*`;

/** Prints the highest free id of the system's range, if one of that range is reserved. */
const NEXT_SYSTEM_ID = sh`awk 'BEGIN { low = 1000 } $1 == "UID_MIN" { low = $2 } $1 == "SYS_UID_MAX" { high = $2 }
    FILENAME ~ /(passwd|group)$/ && split($0, field, ":") > 3 { used[field[3]] }
    /^[0-9]+$/ { used[$1]; if ($1 < low) any = 1 }
    END { id = high ? high : low - 1; while (id in used) id--; if (any) print id }' /etc/login.defs /etc/passwd /etc/group ${DIRECTORY}/*`;

/** Makes the program give a returning account its old ids, and any other account ids that are not reserved. */
export function withReservedIds(program: 'useradd' | 'groupadd', name: string, isSystem = false): Script {
  const limits = (kind: string, id: Script, isExact: boolean) => {
    const key = `${isSystem ? 'SYS_' : ''}${kind}`;
    return sh`set -- -K ${key}_MIN=${id} ${isExact ? sh`-K ${key}_MAX=${id}` : []} "$@"`;
  };
  const choose = (kind: string, database: string, old: Script) =>
    sh`if [ -n ${old} ] && ! getent ${database} ${old} >/dev/null; then ${limits(kind, old, true)}
  elif [ -n "$next" ]; then ${limits(kind, sh`"$next"`, isSystem)}; fi`;
  return addition(sh`[ ! -d ${DIRECTORY} ] || ${program}() {
  uid= gid=
  { read -r uid; read -r gid; } 2>/dev/null <${DIRECTORY}/${name} || :
  read -r gid 2>/dev/null <${DIRECTORY}/${name}:group || :
  next=$(${isSystem ? NEXT_SYSTEM_ID : NEXT_ID}) || next=
  ${choose('UID', 'passwd', sh`"$uid"`)}
  ${choose('GID', 'group', sh`"$gid"`)}
  [ -z "$uid" ] || [ -z "$(${rowsOf(name, 'subuid')} 2>/dev/null)" ] || set -- -K SUB_UID_COUNT=0 -K SUB_GID_COUNT=0 "$@"
  command ${program} "$@"
}
`);
}
