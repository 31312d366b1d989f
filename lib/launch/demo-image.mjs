// @ts-check
// Builds the demo's image while a new clone compiles. Each of the two takes about a minute, mostly on one core.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

/** @returns a function that waits for the image, and exits if its build has failed */
export function startImage() {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const outfile = join(root, 'dist/prepare-lab.mjs');
  buildSync({
    entryPoints: [join(root, 'lib/extras/lab/prepare.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    packages: 'external',
  });
  const args = [outfile, join(root, 'inventory/lab.profile.yml')];
  const ended = once(spawn(process.execPath, args, { stdio: 'inherit' }), 'close');
  return async () => {
    const [code] = await ended;
    if (code !== 0) process.exit(1);
  };
}
