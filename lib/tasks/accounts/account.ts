import { posix } from 'node:path';
import { newPath, relabel } from '../../model/new-path.ts';
import type { Program } from '../../model/programs.ts';
import { reveal, Secret } from '../../util/secrets/secret.ts';
import { type Script, sh } from '../../util/sh.ts';
import { listMounts } from '../files/support/mounts.ts';
import { hostPath } from '../support/paths.ts';

/** A program of the shadow suite. BusyBox has other ones. */
export function accountProgram(name: string, isFor: Program['isFor']): Program {
  return { name, from: 'passwd', isFor };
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

/** Every user of the host could read an argument of `usermod -p`. */
export function setPassword(name: string, hash: string | Secret): Script {
  return sh`printf '%s:%s\n' ${name} ${hidden(hash)} | chpasswd -e`;
}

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
