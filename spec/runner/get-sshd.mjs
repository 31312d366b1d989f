import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unpack } from './unpack.mjs';

/**
 * Provides a real sshd for the specs: that of this machine, or else the one from Debian's package. The package is only
 * unpacked into the clone, because its installation would start a service; `TS_PLAY_SSHD` has the path. Without any
 * sshd the specs that need one are skipped, with the reason.
 */
export function getSshd(root) {
  if (existsSync('/usr/sbin/sshd') || process.platform !== 'linux' || process.getuid?.() !== 0) return;
  if (!existsSync('/usr/bin/apt-get')) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-sshd');
  const program = join(folder, 'usr/sbin/sshd');
  if (!existsSync(program)) {
    console.log("ts-play: getting OpenSSH's server for the specs …");
    unpack(folder, 'openssh-server', 'libwrap0');
  }
  if (!existsSync(program)) return;
  const users = readFileSync('/etc/passwd', 'utf8').trimEnd();
  const own = 'sshd:x:65533:65534::/run/sshd:/usr/sbin/nologin';
  writeFileSync(join(folder, 'passwd'), `${/^sshd:/m.test(users) ? users : `${users}\n${own}`}\n`);
  process.env.TS_PLAY_SSHD = folder;
}
