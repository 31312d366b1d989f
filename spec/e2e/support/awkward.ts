import { on } from './lab.ts';

/** Gives the login `ops` a noisy rc file, a sudo that warns, two sessions for each connection, and umask 077. */
export async function makeAwkward(host: string): Promise<void> {
  await on(
    host,
    `set -e
printf '%s\\n' 'umask 077' 'printf "Welcome\\nno newline"' 'echo "your quota is low" >&2' >/home/ops/.bashrc
printf '%s\\n' 'Defaults umask=0077' 'Defaults setting_of_a_newer_sudo' >/etc/sudoers.d/awkward
echo 'MaxSessions 2' >/etc/ssh/sshd_config.d/awkward.conf
systemctl restart ssh
sshd -T | grep -x 'maxsessions 2'
runuser -u ops -- sudo true 2>&1 | grep setting_of_a_newer_sudo`,
  );
}
