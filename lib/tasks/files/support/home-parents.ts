import { posix } from 'node:path';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { newPath } from '../../support/new-path.ts';

/** Like `newPath`, but new parents in a home directory belong to its user. */
export function newPathWithParents(path: string, make = sh`mkdir -p -- ${path}`): Script {
  return newPath(path, lines(homeParents(path), make));
}

/** Creates only the missing parents of a path, in the same way. */
export function newParents(path: string): Script {
  const parent = posix.dirname(path);
  const make = newPath(parent, lines(homeParents(path), sh`mkdir -p -- ${parent}`));
  return lines(sh`if [ ! -d ${parent} ]; then`, make, sh`fi`);
}

/**
 * Creates the missing parents of a path in a user's home directory for that user, who could not write to them otherwise. They get
 * the owner and group of the nearest existing directory. It does nothing elsewhere, and leaves errors to the `mkdir` that follows.
 * The user can replace a directory with a link at any time, so the owner of each directory is checked after entering it.
 */
function homeParents(path: string): Script {
  return sh`(
umask 022; at=${posix.dirname(path)} missing=
while [ ! -e "$at/" ] && [ "$at" != "\${at%/*}" ]; do missing=\${at##*/}/$missing at=\${at%/*}; done
[ -n "$missing" ] && [ "$(id -u)" = 0 ] && cd -P "$at/" && ids=$(stat -c %u:%g .) && [ "\${ids%:*}" != 0 ] || exit 0
if command -v getent >/dev/null; then row=$(getent passwd "\${ids%:*}"); else row=$(grep -m 1 "^[^:]*:[^:]*:\${ids%:*}:" /etc/passwd); fi || exit 0
row=\${row%:*} && home=$(cd -P "\${row##*:}" && pwd) || exit 0
case $PWD/ in "$home"/*) ;; *) exit 0 ;; esac
while [ -n "$missing" ] && [ "$(stat -c %u:%g .)" = "$ids" ]; do
  name=./\${missing%%/*} missing=\${missing#*/}
  mkdir "$name" && chown -h "$ids" "$name" && cd -P "$name" || exit 0
done
) 2>/dev/null`;
}
