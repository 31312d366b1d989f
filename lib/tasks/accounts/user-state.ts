import type { Secret } from '../../util/secrets/secret.ts';
import type { NonNegativeInteger } from '../../util/shapes/scalars.ts';

/** An omitted argument keeps its value, or for a new user gets the host's default. */
export interface UserWant {
  /** The user name. LDAP and Active Directory names work too. */
  readonly name: string;
  /** The numeric id. Default: unchanged. */
  readonly uid?: NonNegativeInteger | undefined;
  /** Name or number of the primary group, which must exist. Default: unchanged. */
  readonly group?: string | undefined;
  /** Supplementary groups. The user stays a member of other groups unless you set `onlyGroups`. Default: unchanged. */
  readonly groups?: readonly string[] | undefined;
  /** Remove the user from supplementary groups that are not in `groups`. */
  readonly onlyGroups?: boolean | undefined;
  /** The home directory, an absolute path. Existing files are not moved. Default: unchanged. */
  readonly home?: string | undefined;
  /** Create the home directory if it is missing. Default: for a new user or a changed `home`, unless `system` is set. */
  readonly createHome?: boolean | undefined;
  /** The login shell. Default: unchanged. */
  readonly shell?: string | undefined;
  /** The full name. Default: unchanged. */
  readonly comment?: string | undefined;
  /** The password in plain text. The host compares it with the current hash, for which it needs Perl or Python. It unlocks a locked password, with a warning. Never shown. Default: unchanged. */
  readonly password?: string | Secret | undefined;
  /**
   * The hash for /etc/shadow, for example from `openssl passwd -6`; `'!'` locks the password. Never shown. Default:
   * unchanged.
   */
  readonly passwordHash?: string | Secret | undefined;
  /**
   * The date on which the account is disabled, as `'YYYY-MM-DD'` or `YYYYMMDD`, or `'never'`. As in Ansible, any other number is a Unix time in
   * seconds, and a negative number means never. Default: unchanged.
   */
  readonly expires?: string | number | undefined;
  /** For a new user: take a uid from the system's range, without password aging. */
  readonly system?: boolean | undefined;
  /** The desired state. Default `'present'`. */
  readonly state?: 'present' | 'absent' | undefined;
  /** With `state: 'absent'`: also remove the home directory. */
  readonly removeHome?: boolean | undefined;
  /** With `state: 'absent'`: first terminate the user's sessions and processes. */
  readonly force?: boolean | undefined;
}

export interface Account {
  readonly uid: number;
  readonly comment: string;
  readonly home: string;
  readonly shell: string;
  /** Name of the primary group. */
  readonly group: string;
  /** Names of all groups, including the primary one. */
  readonly groups: readonly string[];
  /** Whether the wanted home directory exists; without a wanted one, the current one. */
  readonly hasHome: boolean;
  /** A date or `never`. It is read only for a task that sets it. */
  readonly expires?: string | undefined;
}

/** `account` is undefined if the user does not exist. */
export type UserState = {
  readonly account?: Account | undefined;
  /** Wanted groups that do not exist. */
  readonly missing: readonly string[];
  /** Wanted groups that `id` prints under another name: in another case, or that of a group with the same gid. */
  readonly aliases?: ReadonlyMap<string, string>;
  /** The mount points in a home directory that is to be removed. */
  readonly mounts?: readonly string[];
  /** That directory has another owner, or is a link. */
  readonly hasForeignHome?: boolean;
  readonly hasOtherPassword?: boolean;
  readonly isLocked?: boolean;
  /** The user is missing, because `pruned` has removed it. */
  readonly isFormer?: boolean;
  /** That user had a password, or the host has no record that it had none. */
  readonly hasLostPassword?: boolean;
};
