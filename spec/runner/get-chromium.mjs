import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { unpackWithDependencies } from './unpack.mjs';

/**
 * Provides a headless Chromium for the spec of the HTML report, from Debian's packages. They are only unpacked into the clone;
 * `TS_PLAY_CHROMIUM` has the folder. Without it the spec is skipped, with the reason; in CI it fails.
 */
export function getChromium(root) {
  if (process.platform !== 'linux' || process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-chromium');
  const isUnpacked = () => existsSync(join(folder, 'usr/bin/chromium-headless-shell'));
  if (!isUnpacked()) {
    console.log('ts-play: getting Chromium for the specs (100 MB) …');
    unpackWithDependencies(folder, 'chromium-headless-shell');
  }
  if (isUnpacked()) process.env.TS_PLAY_CHROMIUM = folder;
}
