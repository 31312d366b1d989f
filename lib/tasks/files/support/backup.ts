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

export function validateBackup({ backup, backupDirectory }: BackupWant): void {
  if (backupDirectory === undefined) return;
  hostPath(backupDirectory);
  if (backup === undefined) throw new Error('backupDirectory has no effect without backup: set backup: true');
}

/** Warns if a service would load the backup of one of these files. */
export function backupWarnings(
  { backup, backupDirectory }: BackupWant,
  paths: readonly string[],
): readonly string[] {
  const path = backup && backupDirectory === undefined && paths.find((each) => INCLUDED.test(each));
  if (!path) return [];
  return [
    `a service may load the backup of ${path} as configuration: set backupDirectory, such as '/var/backups/ts-play'`,
  ];
}
