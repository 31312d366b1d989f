import { posix } from 'node:path';
import type { Program } from '../../model/programs.ts';
import { reveal, Secret, secret } from '../../util/secrets/secret.ts';
import { type Script, sh } from '../../util/sh.ts';
import { listMounts } from '../files/support/mounts.ts';
import { newPath, relabel } from '../support/new-path.ts';
import { hostPath } from '../support/paths.ts';
import { forChanges } from '../support/programs.ts';
import type { UserWant } from './user-state.ts';

/** A program of the shadow suite. BusyBox has other ones. */
export function accountProgram(name: string, isFor: Program['isFor']): Program {
  return { name, from: 'passwd', isFor };
}

/** The programs that `user` needs. Only the probe of an existing user reports that it can't compare a password. */
export function userPrograms(want: UserWant): readonly Program[] {
  if (want.state === 'absent') return [accountProgram('userdel', forChanges('user'))];
  const crypt = { name: 'perl or python3', from: 'python3', test: sh`command -v perl || command -v python3` };
  return [
    accountProgram('useradd', forChanges('user')),
    accountProgram('usermod', forChanges('uid', 'group', 'groups', 'home', 'shell', 'comment', 'expires')),
    ...(setPassword(want) ? [accountProgram('chpasswd', forChanges('user', 'password'))] : []),
    ...(plainPassword(want) ? [{ ...crypt, isFor: forChanges('user') }] : []),
  ];
}

/** Throws if it is not what /etc/shadow can hold. A password itself would be stored there as it is. */
export function validatePasswordHash(name: string, hash: string | Secret): void {
  if (!/^(?:[!*]+|!*\$\w+\$[^\s:]+)$/.test(reveal(hash)))
    throw new Error(`the passwordHash of user ${name} is not a hash: make one with openssl passwd -6`);
}

/** Prints `password same`, `password other` or `password unreadable`. The present hash stays on the host. */
export function passwordProbe(name: string, hash: string | Secret): Script {
  return sh`case $(getent shadow ${name}) in
  ${name}:${hidden(hash)}:*) echo password same ;;
  '') echo password unreadable ;;
  *) echo password other ;;
esac`;
}

/** Why `password` has no effect. In Ansible, this argument is a hash. */
export function passwordProblem({ password, passwordHash }: UserWant): string | false {
  if (password === undefined) return false;
  if (passwordHash !== undefined) return 'passwordHash is also set';
  if (/^(?:[!*]+$|!*\$\w{1,4}\$)/.test(reveal(password)))
    return 'it is a hash or a lock: write passwordHash in its place';
  return !/^[^\n\r\0]+$/.test(reveal(password)) && 'it is empty or has a line break';
}

/** The password to set, unless it has a problem. */
export function plainPassword(want: UserWant): Secret | undefined {
  return want.password === undefined || passwordProblem(want) ? undefined : secret(want.password);
}

/** {@link passwordProbe} for plain text, which also prints `password locked` after `usermod -L`. The host's crypt function knows the host's hash methods. */
export function plainPasswordProbe(name: string, password: Secret): Script {
  return sh`hash=$(getent shadow ${name}) || echo password unreadable
hash=\${hash#*:}; hash=\${hash%%:*}
case $hash in '!'*'$'*) echo password locked ;; esac
again=$(printf '%s\n' ${password} "$hash" | if command -v perl >/dev/null; then
  perl -e 'chomp(@line = <STDIN>); print crypt($line[0], $line[1])'
else python3 -c 'import ctypes, ctypes.util, sys
crypt = ctypes.CDLL(ctypes.util.find_library("crypt")).crypt
crypt.restype = ctypes.c_char_p
print((crypt(*sys.stdin.buffer.read().split(b"\n")[:2]) or b"").decode())'
fi) || echo password incomparable
[ -n "$hash" ] && [ "$again" = "$hash" ] || echo password other`;
}

/** Every user of the host could read an argument of `usermod -p`. It gets only locks, which chpasswd may reject since shadow 4.19. */
export function setPassword(want: UserWant): Script | false {
  const { name, passwordHash } = want;
  const password = plainPassword(want);
  if (password !== undefined) return sh`printf '%s:%s\n' ${name} ${password} | chpasswd`;
  if (passwordHash === undefined) return false;
  const set = sh`printf '%s:%s\n' ${name} ${hidden(passwordHash)} | chpasswd -e`;
  return reveal(passwordHash).includes('$') ? set : sh`usermod -p ${passwordHash} ${name}`;
}

/** Gives `$user` these variables' fields of /etc/shadow, the expiry last. No hash is shorter than 13 characters. */
export const restorePassword = sh`[ "$(grep "^$user:" /etc/shadow | cut -d: -f2)" = "$hash" ] || case $hash in
  ?????????????*) printf '%s:%s\n' "$user" "$hash" | chpasswd -e ;;
  *) usermod -p "$hash" "$user" ;;
esac
chage -d "\${changed:--1}" -M "\${max:--1}" -W "\${warn:--1}" -I "\${inactive:--1}" -E "\${expires:--1}" "$user"`;

/** `!` and `*` are no secrets. */
function hidden(hash: string | Secret): string | Secret {
  return typeof hash === 'string' && hash.includes('$') ? new Secret(hash) : hash;
}

/** Prints the mount points in a home directory, and `foreign home` if userdel would remove the user and then fail to remove it. */
export function removalProbe(name: string, home: Script): Script {
  return sh`${listMounts(home)}
if [ -d ${home} ] && { [ -L ${home} ] || [ "$(stat -c %u -- ${home})" != "$(id -u ${name})" ]; }; then echo foreign home; fi`;
}

/** Creates the directory like useradd. It has a temporary name first, so that an interrupted run leaves no partial one. */
export function makeHome(name: string, home: string): Script {
  const beside = `${hostPath(home)}.ts-play`;
  return sh`rm -rf -- ${beside}
${newPath(posix.dirname(home))}
mkdir -m 0700 -- ${beside}
if [ -d /etc/skel ]; then cp -RPp /etc/skel/. ${beside}; fi
chown -Rh ${name}:"$(id -g ${name})" ${beside}
mask=022 mode=
if [ -r /etc/login.defs ]; then
  while read -r key value _; do case $key in UMASK) mask=$value ;; HOME_MODE) mode=$value ;; esac; done </etc/login.defs
fi
chmod "\${mode:-$(printf %o $((0777 & ~0$mask)))}" ${beside}
mv -- ${beside} ${hostPath(home)}
${relabel(sh`-R ${home}`)}`;
}
