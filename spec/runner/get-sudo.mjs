import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { unpack } from './unpack.mjs';

/**
 * Provides the real sudo, doas and BusyBox for the specs, from Debian's packages. They are only unpacked into the clone;
 * `TS_PLAY_SUDO` and `TS_PLAY_BUSYBOX` have the paths. Specs mount them over this machine's folders for their own processes. Without them, the
 * specs that need them are skipped, with the reason.
 */
export function getSudo(root) {
  if (process.platform !== 'linux' || process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-sudo');
  const isUnpacked = () => ['sudo', 'doas'].every((name) => existsSync(join(folder, 'usr/bin', name)));
  if (!isUnpacked()) {
    console.log('ts-play: getting sudo and doas for the specs …');
    unpack(folder, 'sudo', 'opendoas');
  }
  if (isUnpacked()) process.env.TS_PLAY_SUDO = folder;
  const busybox = `${folder}-busybox`;
  const program = () => ['bin', 'usr/bin'].map((bin) => join(busybox, bin, 'busybox')).find(existsSync);
  if (!program()) unpack(busybox, 'busybox');
  if (program()) process.env.TS_PLAY_BUSYBOX = program();
}
