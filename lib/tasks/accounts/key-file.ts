// The file with a user's authorized keys. The user can put links into their home, so root follows none there with its own rights.

import { posix } from 'node:path';
import type { Fact } from '../../model/fact.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { bytesOf, printfWord } from '../../util/text/bytes.ts';
import { type HostText, parseText, printText, textProbe, writeText } from '../edits/host-text.ts';
import { octal } from '../files/support/attributes.ts';
import {
  type Entry,
  type Existing,
  entryProbe,
  exists,
  newEntry,
  parseEntry,
  STAT_FORMAT,
} from '../files/support/entry.ts';
import { expectedEntry, expectedText } from '../support/expected.ts';
import { relabel } from '../support/new-path.ts';
import { abort, printedLines } from '../support/programs.ts';

export interface Place {
  readonly user: string;
  readonly path?: string | undefined;
}

export interface KeyFile extends HostText {
  /** Undefined if there is no such user. */
  readonly account?: { readonly uid: number; readonly gid: number; readonly home: string };
  /** The likely home of a user whom an earlier task has yet to create. */
  readonly newHome?: string;
  /** For a state with deferred changes: what the host still has. */
  readonly onHost?: KeyFile;
  /** The user's `.ssh`. */
  readonly folder: Entry;
  /** The run has logged in as this user, with SSH. */
  readonly isLogin: boolean;
  /** Other users can write to the home. */
  readonly isHomeOpen: boolean;
  /** The home belongs neither to the user nor to root. */
  readonly isHomeForeign: boolean;
}

/**
 * With `$user`, `$uid` and `$home`: `as_user` runs the code on its stdin, and `enter` goes into `.ssh` unless that is a link.
 */
const FUNCTIONS = sh`as_user() {
  if [ "$(id -u)" != 0 ] || [ "$uid" = 0 ]; then sh -euc 'eval "$(cat)"'
  elif command -v runuser >/dev/null; then runuser -u "$user" -- /bin/sh -euc 'eval "$(cat)"'
  elif command -v su >/dev/null; then su -s /bin/sh -c 'set -eu; eval "$(cat)"' -- "$user"
  else chroot --userspec="$user" / /bin/sh -euc 'eval "$(cat)"'; fi
}
enter() { cd -P "$home" && above=\${PWD%/} && cd -P .ssh && [ "$PWD" = "$above/.ssh" ]; }`;

/** `entryProbe` for `.ssh` and for the file. Sets `$found` to such a line for the home, if it exists. */
const ENTRIES = sh`p=$home/.ssh/authorized_keys nl=${'\n'}
if [ -e "$p" ] && s=$(stat -L -c ${STAT_FORMAT} -- "$home/" "$home/.ssh" "$p"); then
  found=\${s%%"$nl"*} s=\${s#*"$nl"}; printf '%s\n' "$s"; s=\${s#*"$nl"}
else
found=$(stat -L -c ${STAT_FORMAT} -- "$home/" 2>/dev/null)
${entryProbe(sh`"$home/.ssh"`)}
${entryProbe(sh`"$home/.ssh/authorized_keys"`)}
fi`;

const READ = sh`if text=$({ enter && exec dd if=authorized_keys iflag=nofollow; } 2>/dev/null | base64) && [ -n "$text" ]
then printf '%s\n' "$text"
else (export p; echo 'base64 <"$p"' | as_user); fi`;

const [LOGIN, OPEN_HOME, FOREIGN_HOME] = ['login:', 'open-home:', 'foreign-home:'];

/** Only Debian's sshd accepts a group-writable home, and only if the user is the only member of the group. */
const CHECK_HOME = sh`if [ -n "$found" ]; then
  found=\${found#*:}; mode=$((0x\${found%%:*})) found=\${found#*:}; owner=\${found%%:*} found=\${found#*:}; gid=\${found%%:*}
  [ "$owner" = 0 ] || [ "$owner" = "$uid" ] || echo ${FOREIGN_HOME}
  case $((mode & 022)) in 2 | 18) echo ${OPEN_HOME} ;; 16)
    members=$({ getent passwd | grep "^[^:]*:[^:]*:[^:]*:$gid:" | cut -d: -f1; getent group "$gid" | cut -d: -f4; } | grep . | sort -u)
    [ -e /etc/debian_version ] && [ "$members" = "$user" ] || echo ${OPEN_HOME} ;;
  esac
fi`;

/** @param path another place than the home */
export function keyFileFact(user: string, path: string | undefined): Fact<KeyFile> {
  return {
    name: `authorized keys of ${user}`,
    script: lines(
      sh`user=${user}
account=$(getent passwd "$user")
[ $? != 127 ] || ${abort('the host has no getent')}
account=\${account#*:*:}
printf '%s\n' "$account"
uid=\${account%%:*} home=\${account%:*}
home=\${home##*:}`,
      path === undefined
        ? lines(
            sh`[ -n "$account" ] || { echo absent; echo absent; exit; }`,
            FUNCTIONS,
            ENTRIES,
            printText(READ),
          )
        : lines(sh`echo absent`, textProbe(path)),
      sh`[ -z "\${SSH_CONNECTION-}\${SUDO_USER-}" ] || [ "\${SUDO_USER:-\${LOGNAME-}}" != "$user" ] || echo ${LOGIN}`,
      path === undefined && CHECK_HOME,
    ),
    parse(reply) {
      const rows = printedLines(reply);
      const [account = '', folder, ...file] = rows.filter(
        (row) => ![LOGIN, OPEN_HOME, FOREIGN_HOME].includes(row),
      );
      const [uid, gid, , home = ''] = account.split(':');
      return {
        ...(account !== '' && { account: { uid: Number(uid), gid: Number(gid), home } }),
        folder: parseEntry(folder, `${home}/.ssh`),
        ...parseText(file, path ?? `${home}/.ssh/authorized_keys`),
        isLogin: rows.includes(LOGIN),
        isHomeOpen: rows.includes(OPEN_HOME),
        isHomeForeign: rows.includes(FOREIGN_HOME),
      };
    },
  };
}

/** Whether sshd would ignore the keys because of the owner or the mode of `.ssh` or of the file. */
export function isIgnoredBySshd({ account, folder, entry }: KeyFile): boolean {
  return [folder, entry].filter(exists).some(({ kind, uid, gid, mode }) => {
    const isOpen = (mode & (kind === 'file' ? 0o044 : 0o011) & (gid === account?.gid ? 0o077 : 0o007)) !== 0;
    return (mode & 0o022) !== 0 || (uid !== account?.uid && (uid !== 0 || !isOpen));
  });
}

/** The state after {@link writeKeyFile}. An unknown id is -1. */
export function withKeys(state: KeyFile, text: string, { user, path }: Place): KeyFile {
  const own = (kind: 'file' | 'directory', mode: number) =>
    ({ ...newEntry(kind, mode), uid: state.account?.uid ?? -1, gid: -1, user, group: '' }) as const;
  const file = path !== undefined && exists(state.entry) ? state.entry : own('file', 0o600);
  const folder = path === undefined ? own('directory', 0o700) : state.folder;
  return { ...state, text, folder, entry: { ...file, size: bytesOf(text).length } };
}

/** The pattern of the probe's output for a state. */
export function expectedKeyFile({ account, newHome, folder, entry, text }: KeyFile): Script {
  const ids = account ? sh`${account.uid}:${account.gid}` : sh`*:*`;
  const home = account?.home ?? newHome;
  const attributesOf = ({ uid, gid, user, mode }: Existing) => ({
    owner: uid < 0 ? user : `${uid}`,
    group: gid < 0 ? undefined : `${gid}`,
    mode: octal(mode),
  });
  return [
    home === undefined ? sh`` : sh`${ids}:*:${home}:*`,
    exists(folder) ? expectedEntry('directory', folder, attributesOf(folder)) : sh`${folder.kind}`,
    exists(entry) ? sh`${expectedText(entry, attributesOf(entry), text)}*` : sh`${entry.kind}*`,
  ].reduce((all, line) => sh`${all}${'\n'}${line}`);
}

/** In the home, `.ssh` and the file become private to the user. */
export function writeKeyFile(state: KeyFile, text: string, { user, path }: Place): Script {
  if (path !== undefined && exists(state.entry)) return writeText(state, text, { path, attributes: {} });
  const { account } = state;
  const home = account?.home ?? state.newHome;
  if (home === undefined)
    throw new Error(`the host has no user ${user}: add user({ name: '${user}' }) before it`);
  // For chown, an empty group is the user's primary group.
  const [owner, group] = account ? [`${account.uid}`, `${account.gid}`] : [user, ''];
  if (path !== undefined) return writeText(state, text, { path, attributes: { owner, group, mode: '0600' } });
  const folder = posix.join(home, '.ssh');
  const write = lines(
    sh`chmod 0700 ${folder}`,
    writeText(state, text, { path: `${folder}/authorized_keys`, attributes: { mode: '0600' } }),
  );
  const replace = sh`[ -n "$uid" ] || uid=$(id -u "$user") gid=$(id -g "$user")
if enter 2>/dev/null; then
  find . -maxdepth 1 '(' -name . -o -name authorized_keys -type f -links 1 ')' \
    '(' ! -user "$uid" -o ! -group "$gid" ')' -exec chown -h "$uid:$gid" {} +
fi
cd /
printf %s ${write.quoted()} | as_user`;
  return sh`user=${user} uid=${account?.uid ?? ''} gid=${group} home=${home}
${FUNCTIONS}
if [ ! -d ${folder} ]; then
  mkdir -m 0700 ${folder} 2>/dev/null || printf %s ${sh`mkdir -m 0700 ${folder}`.quoted()} | as_user
  ${relabel(sh`${folder}`)}
fi
${exists(state.folder) ? replace : inNewFolder(text, `${owner}:${group}`, replace)}`;
}

/** Until a new `.ssh` gets its owner, only root can put a link there or read the file. So root can write the file itself, in place. */
function inNewFolder(text: string, ownership: string, otherwise: Script): Script {
  return sh`if enter 2>/dev/null && [ "$(stat -c %u:%a .)" = 0:700 ] && [ ! -e authorized_keys ] && [ ! -L authorized_keys ] &&
  { printf %b ${printfWord(text)} >authorized_keys || { rm -f authorized_keys; false; }; } 2>/dev/null
then
  chmod 0600 authorized_keys
  ${relabel(sh`authorized_keys`)}
  sync authorized_keys 2>/dev/null || :
  chown -h ${ownership} authorized_keys .
  sync . 2>/dev/null || :
else
${otherwise}
fi`;
}
