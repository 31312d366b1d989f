import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Files of the controller that tasks send. */
export function makeFiles(folder: string): void {
  writeFileSync(join(folder, 'text'), 'one\ntwo\n');
  writeFileSync(join(folder, 'binary'), Buffer.from([0, 255, 1, 254]));
  mkdirSync(join(folder, 'one/inner'), { recursive: true });
  writeFileSync(join(folder, 'one/inner/a'), 'a\n');
  execFileSync('tar', ['-cf', join(folder, 'one.tar'), '-C', folder, 'one']);
  execFileSync('tar', ['-czf', join(folder, 'two.tar.gz'), '-C', folder, 'one', 'text']);
}
