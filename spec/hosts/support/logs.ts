import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { labPaths } from '../../../lib/connection/lab/paths.ts';

const LOGS = ['var/log/rabbitmq', 'var/log/journal', 'var/lib/rabbitmq/erl_crash.dump'];

/** Copies the logs of a lab's hosts into a new subdirectory. It reads their disks, so the hosts need not run. */
export function keepLogs(lab: string, directory: string): void {
  const paths = labPaths(lab);
  if (!existsSync(paths.hostsFolder)) return;
  const time = new Date().toISOString().replaceAll(':', '');
  for (const host of readdirSync(paths.hostsFolder)) {
    const { upper, console: consoleLog } = paths.host(host);
    const target = join(directory, time, host);
    mkdirSync(target, { recursive: true });
    const sources = [consoleLog, ...LOGS.map((path) => join(upper, path))].filter(existsSync);
    if (sources.length > 0)
      spawnSync('cp', ['-r', '--sparse=always', ...sources, target], { stdio: 'inherit' });
  }
}
