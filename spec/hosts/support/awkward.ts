import { on } from './lab.ts';

/**
 * Gives the login `ops` a noisy rc file, a sudo that warns, two sessions for each connection, and umask 077. The host also gets
 * what the CIS benchmarks ask for: a read-only `TMOUT`, `use_pty`, and temporary folders with `noexec`, these until it reboots.
 */
export async function makeAwkward(host: string): Promise<void> {
  await on(
    host,
    `set -e
printf '%s\\n' 'umask 077' 'declare -xr TMOUT=2' 'printf "Welcome\\nno newline"' 'echo "your quota is low" >&2' >/home/ops/.bashrc
printf 'Defaults %s\\n' umask=0077 use_pty env_keep+=TMOUT setting_of_a_newer_sudo >/etc/sudoers.d/awkward
echo 'MaxSessions 2' >/etc/ssh/sshd_config.d/awkward.conf
for folder in /tmp /var/tmp /dev/shm; do
  mountpoint -q $folder || mount --bind $folder $folder
  mount -o remount,bind,noexec,nosuid,nodev $folder
  findmnt -no OPTIONS $folder | grep noexec
done
systemctl restart ssh
sshd -T | grep -x 'maxsessions 2'
runuser -u ops -- sudo true 2>&1 | grep setting_of_a_newer_sudo`,
  );
}

/** Makes bash the host's `sh`, as on Red Hat's systems. Unlike dash, it obeys `TMOUT`. */
export async function useBashAsSh(host: string): Promise<void> {
  await on(host, 'ln -sfn bash /usr/bin/sh');
}
