import { atomicWrite, lines, packageTransaction, type Script, sh } from '../../../lib/index.ts';
import { BROKER_HOME, BROKER_USER } from '../../domain/rabbitmq/node/commands.ts';
import { unpinned } from './unpinned.ts';

/**
 * Returns the first package in a list, and assumes that it is the RabbitMQ package.
 * @throws RangeError if the list is empty
 */
export function brokerPackage([first]: readonly string[]): string {
  if (first === undefined) throw new RangeError('no package is given');
  return first;
}

/** Shell code that refreshes the package lists. */
export const updateLists: Script = packageTransaction.refresh();

/**
 * Debian's package replaces a cookie of 20 capital letters, which Erlang creates, by a new one, and then starts the broker.
 * That broker could not connect to its cluster. So the package must not start it before {@link restoreCookie}.
 */
const holdCookie: Script = sh`cookie_file=${`${BROKER_HOME}/.erlang.cookie`}
cookie=$(cat "$cookie_file")
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  echo '#!/bin/sh
case $1 in rabbitmq-server*) exit 101 ;; esac' >"$policy"
  chmod 0755 "$policy"
fi`;

const restoreCookie: Script = sh`if [ "$(cat "$cookie_file")" != "$cookie" ]; then
${atomicWrite(sh`"$cookie_file"`, sh`printf %s "$cookie"`, { owner: BROKER_USER, group: BROKER_USER, mode: '0400' })}
fi`;

/**
 * Installs the packages, also after an interrupted attempt. The broker must be stopped.
 * @param packages names, names with a version as in `rabbitmq-server=4.1.2-1`, or paths of files
 */
export function install(packages: readonly string[]): Script {
  // RPM packages keep the cookie, and don't start a stopped broker.
  const onDebian = (script: Script) => sh`if command -v apt-get >/dev/null; then
${script}
fi`;
  return lines(
    onDebian(holdCookie),
    unpinned(packageTransaction.install(packages)),
    onDebian(restoreCookie),
    // The package may have changed the unit file.
    sh`systemctl daemon-reload`,
  );
}
