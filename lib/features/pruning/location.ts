import { sh } from '../../util/sh.ts';

// Where a host keeps the records of its blocks.

export const ROOT_RECORDS = '/var/lib/ts-play-pruned';

/** Sets `$records`. Hosts may share a home, so its directory names the machine. */
export const setRecords = sh`records=${ROOT_RECORDS}
[ -O /var/lib ] || {
  { read -r machine </etc/machine-id || read -r machine </proc/sys/kernel/hostname || machine=; } 2>/dev/null
  records=\${HOME-}/.local/state/ts-play/pruned-$machine
}`;

/** Whether a path is a directory that {@link setRecords} names, or is in it. */
export function isPruningRecord(path: string): boolean {
  return /\/(?:ts-play-pruned(?:\/|$)|\.local\/state\/ts-play\/pruned-)/.test(path);
}

/** The prefix of the files in a block's directory that contain a {@link BlockOrigin}. */
export const ORIGIN = '.origin_';
