// The main job with ts-play: playbooks/site.ts, run from the command line.
import { fileURLToPath } from 'node:url';
import { tsPlay } from './lab.mjs';

/** An absolute path, so that a baseline gets the same inventory. */
export const INVENTORY = fileURLToPath(new URL('../hosts/support/inventory.yml', import.meta.url));

/** Runs a playbook in a lab. @returns wall-clock milliseconds of the whole process, its recap, and all its events */
export async function play(
  lab,
  cache,
  playbook = 'playbooks/site.ts',
  more = /** @type {string[]} */ ([]),
  options = {},
) {
  const args = [playbook, '-i', INVENTORY, '-e', `lab_name=${lab.name}`, '--output', 'json'];
  return parsePlayed(
    playbook,
    await tsPlay([...args, ...more], { ...options, env: { TS_PLAY_CACHE: cache } }),
  );
}

/** Reads the output of a run with `--output json`. @param {string} playbook @param {{ ms: number, stdout: string, stderr: string }} result */
export function parsePlayed(playbook, { ms, stdout, stderr }) {
  if (!/\n\{"type":"recap".*\}\n$/.test(stdout)) {
    throw new Error(`${playbook} ended without a recap:\n${stdout.slice(-4000)}\n${stderr}`);
  }
  const events = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const recap = events.at(-1);
  const changed = Object.values(recap.hosts).reduce((total, host) => total + host.changed, 0);
  return { ms, changed, recap, events, stderr };
}
