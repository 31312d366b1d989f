import { type Script, sh } from '../../../util/sh.ts';
import type { Mode } from '../../../util/shapes/scalars.ts';
import { sha256Of } from '../../files/support/checksum.ts';
import { hostPath } from '../../support/paths.ts';
import { knownSum, type Sourced } from '../source.ts';
import { tarArguments, type Unpacking } from '../unpack.ts';

/**
 * The task extracts a tar or zip archive. An edited member is kept until the archive changes. The host needs `tar` and
 * the program that decompresses the archive. Setuid and setgid bits are kept only if all such files belong to the
 * task's user or group.
 */
export interface ArchiveWant extends Sourced, Unpacking {
  /** Absolute path; missing parents are created. */
  readonly to: string;
  /**
   * If true, the task writes only the archive's members; see `series`. If false, a new archive replaces the whole
   * directory. Default: true in shared directories, such as `/opt`, `/usr/local/bin` and home directories.
   */
  readonly merge?: boolean | undefined;
  /**
   * With `merge`: names the application. A new archive deletes the unmodified files that only the earlier archives of
   * its series had. If false, it deletes nothing. Default: an error if the archive seems to be the next release, and
   * lacks files.
   */
  readonly series?: string | false | undefined;
  /**
   * If true, the task extracts missing members again, unless another task in the same list removes them. Set it to false if a
   * handler or the application deletes members. Default: true, with a warning.
   */
  readonly restore?: boolean | undefined;
  /** The owner of the extracted files. Default: the task's user. */
  readonly owner?: string | undefined;
  /** The group of the extracted files. Default: the group of the task's user. */
  readonly group?: string | undefined;
  /** Mode of the directory itself. Default: unchanged; 0755 if new. */
  readonly mode?: Mode | undefined;
  /** Without `merge`: replace the directory even if files were added or modified since the last extraction. */
  readonly force?: boolean | undefined;
}

/** Directories that several programs share, as an extended regular expression. */
export const SHARED_DIRECTORY = `^/(${[
  '(opt|srv|etc|tmp|home|mnt|media|s?bin|lib|lib64|opt/bin|opt/cni/bin)',
  'usr(/local)?(/(s?bin|etc|include|lib|lib64|libexec|lib/jvm|share|share/fonts|(share/)?man(/man[0-9])?|src))?',
  'var(/(cache|lib|local|log|opt|tmp|www))?',
  '(root|home/[^/]+)(/(bin|[.]config|[.]local(/(bin|lib|share))?))?',
].join('|')})$`;

export function isSharedDirectory(path: string): boolean {
  return new RegExp(SHARED_DIRECTORY).test(hostPath(path));
}

/** Whether the task owns only the archive's members, and not the directory. */
export function isMerged({ merge, to }: ArchiveWant): boolean {
  return merge ?? isSharedDirectory(to);
}

/** Without a checksum, that of the source's address identifies the archive. */
export function stampOf(want: ArchiveWant, sha256 = knownSum(want)): string {
  const { source, strip } = want;
  const args = tarArguments(want);
  return [
    sha256 ?? sha256Of(JSON.stringify(source)),
    ...(strip ? [`strip=${strip}`] : []),
    ...(args.length > 0 ? [`args=${sha256Of(JSON.stringify(args)).slice(0, 12)}`] : []),
  ].join(' ');
}

/** Identifies the archive and the options of its extraction in file names. @param sum the archive's checksum, as a shell word */
export function extractionId(want: ArchiveWant, sum: Script): Script {
  const owners = isMerged(want) ? [want.owner, want.group] : [];
  return sh`${sha256Of(JSON.stringify([stampOf(want, ''), ...owners])).slice(0, 8)}"$(printf %.16s ${sum})"`;
}
