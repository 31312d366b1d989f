import { execFile } from 'node:child_process';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { packageRoot, version } from '../../lib/util/package.ts';

/** Writes the packed package to a directory. Reuses the runner's tarball if there is one, because packing is slow. @returns its path */
export async function packInto(directory: string): Promise<string> {
  const tarball = join(directory, `ts-play-${version()}.tgz`);
  const packed = process.env['TS_PLAY_TEST_TARBALL'];
  if (packed) await copyFile(packed, tarball);
  else
    await promisify(execFile)('npm', ['pack', '--silent', '--ignore-scripts', packageRoot], {
      cwd: directory,
    });
  return tarball;
}
