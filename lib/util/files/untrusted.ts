import { statSync } from 'node:fs';
import { dirname } from 'node:path';

/** Whether another user has put a file into a world-writable folder, such as /tmp. */
export function isUntrusted(file: string): boolean {
  const owner = statSync(file).uid;
  return (statSync(dirname(file)).mode & 0o002) !== 0 && owner !== 0 && owner !== process.getuid?.();
}
