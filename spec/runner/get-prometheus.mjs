// @ts-check
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { unpack } from './unpack.mjs';

/**
 * Provides Prometheus, its promtool and its blackbox exporter for the specs, from Debian 12's packages. They are only unpacked into
 * the clone; `TS_PLAY_PROMETHEUS` has their folder.
 * @param {string} root
 */
export function getPrometheus(root) {
  if (process.platform !== 'linux' || process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) return;
  const folder = join(root, 'node_modules', '.cache', 'ts-play-prometheus');
  const programs = join(folder, 'usr/bin');
  if (!existsSync(join(programs, 'promtool'))) {
    console.log('ts-play: getting Prometheus for the specs …');
    unpack(folder, 'prometheus', 'prometheus-blackbox-exporter');
  }
  if (existsSync(join(programs, 'promtool'))) process.env.TS_PLAY_PROMETHEUS = programs;
}
