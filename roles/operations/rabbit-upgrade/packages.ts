import { atomicWrite, lines, type Script, sh } from '../../../lib/index.ts';
import { BROKER_HOME, BROKER_USER } from '../../domain/rabbitmq/scripts/commands.ts';

/** The broker's package, which is the first one. @throws RangeError if the list is empty */
export function brokerPackage([first]: readonly string[]): string {
  if (first === undefined) throw new RangeError('no package is given');
  return first;
}

/** Runs the script of the host's package manager. */
function withManager(scripts: { readonly apt: Script; readonly dnf: Script }): Script {
  return sh`if command -v apt-get >/dev/null; then
${scripts.apt}
elif command -v dnf >/dev/null; then
${scripts.dnf}
else
  echo 'this host has neither apt-get nor dnf' >&2
  exit 1
fi`;
}

/** Shell code that refreshes the package lists. */
export const updateLists: Script = withManager({
  apt: sh`apt-get update -q`,
  dnf: sh`dnf -q --refresh makecache`,
});

/** Downloads what {@link install} installs, while the broker still runs. @param packages as for {@link install} */
export function downloadPackages(packages: readonly string[]): Script {
  return withManager({
    // After an interrupted installation apt refuses to download. The packages are there, and {@link install} repairs it.
    apt: sh`if [ -z "$(ls -A /var/lib/dpkg/updates 2>/dev/null)" ]; then
  ${aptInstall(packages, ['--download-only'])}
fi`,
    dnf: dnfInstall(packages, ['--downloadonly']),
  });
}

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
  return lines(
    withManager({
      apt: lines(
        holdCookie,
        // dpkg forgets the hold of a package that it replaces.
        sh`held=$(apt-mark showhold)
DEBIAN_FRONTEND=noninteractive dpkg --configure -a </dev/null`,
        aptInstall(packages, ['-o', 'Dpkg::Options::=--force-confold']),
        sh`if [ -n "$held" ]; then apt-mark hold $held >/dev/null; fi`,
        restoreCookie,
      ),
      // Its packages keep the cookie, and don't start a stopped broker.
      dnf: dnfInstall(packages, []),
    }),
    // The package may have changed the unit file.
    sh`systemctl daemon-reload`,
  );
}

/**
 * `upgrade` needs installed packages, and `install` leaves those as they are that are named without a version. dnf 5 accepts options
 * of a command only after it.
 */
function dnfInstall(packages: readonly string[], options: readonly string[]): Script {
  const verb = packages.some((each) => each.startsWith('/')) ? 'install' : 'upgrade';
  const specs = packages.map((each) => each.replace('=', '-'));
  return sh`dnf -y --setopt=disable_excludes=main --setopt=install_weak_deps=False ${verb} ${options} ${specs} </dev/null`;
}

function aptInstall(packages: readonly string[], options: readonly string[]): Script {
  return sh`DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends --allow-change-held-packages --ignore-hold ${options} ${packages} </dev/null`;
}
