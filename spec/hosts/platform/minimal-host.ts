// A host of the lab without the programs that docs/reference/support.md does not list.
import type { Connection } from '../../../lib/index.ts';
import { on } from '../support/lab.ts';
import { openHost } from '../tasks/world.ts';
import { HOST } from '../undo/host.ts';

/** The removed programs. It is not on the `PATH` of tasks. */
const OTHERS = '/usr/others';

/** Besides coreutils. `sh` is a link to dash. */
const LISTED = 'sh dash grep sed find getent sshd sudo';

/** What the subjects of `user`, `group`, `service`, `cron`, `mount`, `hostname` and `alternative` imply. */
const IMPLIED = `useradd usermod userdel groupadd groupmod groupdel chpasswd chage gpasswd
systemctl crontab cron mount umount findmnt hostname update-alternatives`;

/** Moves all other programs away. The units of the cases still find them. */
export const removePrograms = () =>
  on(
    HOST,
    `set -e; mkdir ${OTHERS}
kept=" $(echo ${LISTED} ${IMPLIED.replace('\n', ' ')} $(dpkg -L coreutils | sed -n 's|.*bin/||p' | grep -vF '[')) [ "
set --; for path in /usr/bin/* /usr/sbin/*; do case $kept in *" \${path##*/} "*) ;; *) set -- "$@" "$path" ;; esac; done
mv -n -t ${OTHERS} "$@"; rm -f "$@"
sed -i 's|:/bin/bash$|:/bin/sh|' /etc/passwd
sed -i 's|/bin/kill|${OTHERS}/kill|' /lib/systemd/system/ssh.service
mkdir -p /etc/systemd/system.conf.d; printf '[Manager]\\nDefaultEnvironment=PATH=/usr/sbin:/usr/bin:${OTHERS}\\n' >/etc/systemd/system.conf.d/path.conf
systemctl daemon-reload`,
  );

/** Gives the host these programs during the current `describe`. */
export function withPrograms(names: string): void {
  before(() => on(HOST, `for name in ${names}; do ln -s ${OTHERS}/$name /usr/bin/; done`));
  after(() => on(HOST, `cd /usr/bin; rm ${names}`));
}

/** The scripts that prepare and check a case find all programs. Tasks do not, because ts-play sets their `PATH`. */
export async function openMinimalHost(): Promise<Connection> {
  const connection = await openHost(HOST);
  return {
    run: (command, options) => connection.run(`PATH=$PATH:${OTHERS}\n${command}`, options),
    close: () => connection.close(),
  };
}
