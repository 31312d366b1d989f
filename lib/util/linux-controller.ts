import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const PATH = '/usr/local/bin:/usr/bin:/bin';
let isLinux: boolean | undefined;

/** Whether this machine has the `/proc` and the tools that a managed host needs. macOS and the BSDs do not. */
export function isLinuxController(): boolean {
  isLinux ??=
    process.platform === 'linux' &&
    existsSync('/proc/self/stat') &&
    !spawnSync('stat', ['-c', '%a', '/'], { env: { PATH }, stdio: 'ignore' }).status;
  return isLinux;
}
