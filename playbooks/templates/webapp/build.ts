import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { command, definePlay, defineRole, sh } from 'ts-play';

const app = join(import.meta.dirname, 'app');
const GENERATED = ['.git', 'dist', 'node_modules'];

function checksum(path: string): string {
  const hash = createHash('sha256');
  if (statSync(path).isFile()) return hash.update(readFileSync(path)).digest('hex');
  for (const name of readdirSync(path).sort())
    if (!GENERATED.includes(name)) hash.update(name).update(checksum(join(path, name)));
  return hash.digest('hex');
}

/** Every change in app/ is a new release, so a deployment never overwrites the running code. */
export const release = checksum(app).slice(0, 12);
export const artifact = join(import.meta.dirname, 'builds', release);

const buildRelease = defineRole({
  name: 'build',
  // On Temporal, the worker builds with its own PATH.
  allow: ['temporal-values'],
  tasks: () => [
    command(
      {
        run: sh`npm ci && npm run build && mkdir -p ../builds && mv dist ${artifact}`,
        cwd: app,
        creates: artifact,
      },
      { title: `build release ${release}`, on: 'localhost', once: true, env: { PATH: process.env.PATH } },
    ),
  ],
});

export const build = definePlay({
  name: 'build',
  hosts: 'web',
  tags: ['build'],
  anyErrorsFatal: true,
  roles: [buildRelease()],
});
