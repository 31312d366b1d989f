import { hostPath } from '../../support/paths.ts';

/** The argument that all task types with `backup` share. */
export interface BackupLocation {
  /** Keep backups under their full path in this directory, instead of next to the file. Needs `backup`. */
  readonly backupDirectory?: string | undefined;
}

type BackupWant = BackupLocation & { readonly backup?: boolean | string | undefined };

/** Files in directories from which a service loads all names, including names that end in `~`. Apache loads only `*.conf`. */
const INCLUDED =
  /(?:(?<!apache2|httpd)\/(?:sites|streams)-enabled|\/network\/interfaces\.d|\/kubernetes\/manifests)\/[^/]+$/;

/** @param paths the files that the task may replace */
export function validateBackup({ backup, backupDirectory }: BackupWant, paths: readonly string[]): void {
  if (backupDirectory !== undefined) {
    hostPath(backupDirectory);
    if (backup === undefined)
      throw new Error('backupDirectory has no effect without backup: set backup: true');
    return;
  }
  const path = backup && paths.find((each) => INCLUDED.test(each));
  if (path)
    throw new Error(
      `a service may load the backup of ${path} as configuration: set backupDirectory, such as '/var/backups/ts-play'`,
    );
}
