import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** The version of what a backup adds to RabbitMQ's format, which ignores additional keys. */
export const BACKUP_FORMAT = 1;

/** The definitions of a cluster in a file on the controller. */
export interface Backup {
  readonly path: string;
  /** In milliseconds since 1970. */
  readonly time: number;
  /** See {@link tagOf}. */
  readonly tag: string;
}

const NAME = /^definitions-(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d\.\d{3})-([0-9a-f]{8})\.json$/;

/** Tells the backups of different clusters apart by their names. */
export function tagOf(clusterId: string): string {
  return createHash('sha256').update(clusterId).digest('hex').slice(0, 8);
}

/** The oldest first, by the times in their names: a copy changes those of the files. @throws Error if the folder can't be read */
export function backupsIn(folder: string): readonly Backup[] {
  return (existsSync(folder) ? readdirSync(folder) : []).sort().flatMap((name) => {
    const time = NAME.test(name) ? Date.parse(name.replace(NAME, '$1-$2-$3T$4:$5:$6Z')) : Number.NaN;
    return Number.isNaN(time) ? [] : [{ path: join(folder, name), time, tag: name.replace(NAME, '$7') }];
  });
}

/**
 * Adds a file that only its owner can read. It gets its name when it is complete, and sorts after all others, also if the clock was
 * set back. @returns its path
 */
export function saveBackup(folder: string, document: string, tag: string): string {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const content = document.replace('{', `{"ts_play_backup":${BACKUP_FORMAT},`);
  for (let time = Math.max(Date.now(), (backupsIn(folder).at(-1)?.time ?? 0) + 1); ; time += 1) {
    const name = `definitions-${new Date(time).toISOString().replaceAll(/[-:Z]/g, '').replace('T', '-')}-${tag}.json`;
    const [path, part] = [join(folder, name), join(folder, `.${name}.part`)];
    try {
      // Of two runs, only one can create this file, so only one takes the name.
      writeFileSync(part, content, { flag: 'wx', mode: 0o600, flush: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') continue;
      rmSync(part, { force: true });
      throw error;
    }
    if (!existsSync(path)) {
      renameSync(part, path);
      return path;
    }
    rmSync(part);
  }
}
