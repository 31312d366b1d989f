// @ts-check
// Measures CPU time, which depends less on a machine's load than wall time does.
import { existsSync, readFileSync } from 'node:fs';

const STAT = '/proc/self/stat';
const TICKS_PER_SECOND = 100;

/** The CPU seconds of this process and of its descendants that have ended. Without /proc, it is 0. */
function usedSeconds() {
  if (!existsSync(STAT)) return 0;
  const stat = readFileSync(STAT, 'utf8');
  // These fields are utime, stime, cutime and cstime.
  const ticks = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11, 15);
  return ticks.reduce((sum, field) => sum + Number(field), 0) / TICKS_PER_SECOND;
}

let previous = 0;

/** The CPU seconds since the previous call. The whole time of a child process is added at the moment when it ends. */
export function takeCpuSeconds() {
  const seconds = usedSeconds() - previous;
  previous += seconds;
  return seconds;
}
