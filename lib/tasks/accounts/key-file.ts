// The file with a user's authorized keys. The user can put links into their home, so root follows none there with its own rights.

import { posix } from 'node:path';
import type { Fact } from '../../model/fact.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { type HostText, parseText, textProbe, writeText } from '../edits/host-text.ts';
import { type Entry, entryProbe, exists, parseEntry } from '../files/support/entry.ts';
import { relabel } from '../support/new-path.ts';
import { abort, printedLines } from '../support/programs.ts';

export interface KeyFile extends HostText {
  /** Undefined if there is no such user. */
  readonly account?: { readonly uid: number; readonly gid: number; readonly home: string };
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

const READ = sh`if (enter && dd if=authorized_keys iflag=nofollow count=0) 2>/dev/null
then (enter && dd if=authorized_keys iflag=nofollow 2>/dev/null) | base64
else (export p; echo 'base64 <"$p"' | as_user); fi`;

const [LOGIN, OPEN_HOME, FOREIGN_HOME] = ['login:', 'open-home:', 'foreign-home:'];

/** Only Debian's sshd accepts a group-writable home, and only if the user is the only member of the group. */
const CHECK_HOME = sh`stat -c '%u %g %A' "$home/" 2>/dev/null | while read -r owner gid mode; do
  [ "$owner" = 0 ] || [ "$owner" = "$uid" ] || echo ${FOREIGN_HOME}
  case $mode in ????????w*) echo ${OPEN_HOME} ;; ?????w*)
    members=$({ getent passwd | grep "^[^:]*:[^:]*:[^:]*:$gid:" | cut -d: -f1; getent group "$gid" | cut -d: -f4; } | grep . | sort -u)
    [ -e /etc/debian_version ] && [ "$members" = "$user" ] || echo ${OPEN_HOME} ;;
  esac
done`;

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
            entryProbe(sh`"$home/.ssh"`),
            textProbe(sh`"$home/.ssh/authorized_keys"`, READ),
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

/** In the home, `.ssh` and the file become private to the user. */
export function writeKeyFile(state: KeyFile, text: string, user: string, path: string | undefined): Script {
  if (path !== undefined && exists(state.entry)) return writeText(state, text, { path, attributes: {} });
  if (!state.account)
    throw new Error(`the host has no user ${user}: add user({ name: '${user}' }) before it`);
  const { uid, gid, home } = state.account;
  if (path !== undefined)
    return writeText(state, text, { path, attributes: { owner: `${uid}`, group: `${gid}`, mode: '0600' } });
  const folder = posix.join(home, '.ssh');
  const write = lines(
    sh`chmod 0700 ${folder}`,
    writeText(state, text, { path: `${folder}/authorized_keys`, attributes: { mode: '0600' } }),
  );
  return sh`user=${user} uid=${uid} home=${home}
${FUNCTIONS}
if [ ! -d ${folder} ]; then
  mkdir -m 0700 ${folder} 2>/dev/null || printf %s ${sh`mkdir -m 0700 ${folder}`.quoted()} | as_user
  ${relabel(sh`${folder}`)}
fi
if enter 2>/dev/null; then
  find . -maxdepth 1 '(' -name . -o -name authorized_keys -type f -links 1 ')' \
    '(' ! -user ${uid} -o ! -group ${gid} ')' -exec chown -h ${uid}:${gid} {} +
fi
cd /
printf %s ${write.quoted()} | as_user`;
}
