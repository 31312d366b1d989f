import { homedir } from 'node:os';

/** A path in which `~` at the start is replaced with the home folder. */
export function expandHome(path: string): string {
  return path.replace(/^~(?=\/|$)/, () => homedir());
}
