import { type Script, sh } from '../../../lib/index.ts';
import type { TaskCase } from '../../../lib/testing/index.ts';

/** Something that not every platform has. Debian 12 has all of it. */
export interface Need {
  /** Completes "the test needs". */
  readonly what: string;
  /** Succeeds on a host that has it. */
  readonly probe: Script;
}

/** A case that does not apply to a host without its `needs`. */
export type HostCase = TaskCase & { readonly needs?: Need | undefined };

export const APT: Need = { what: 'apt', probe: sh`command -v apt-get` };

export const ALTERNATIVES: Need = {
  what: "dpkg's update-alternatives",
  probe: sh`test -d /var/lib/dpkg/alternatives`,
};

export const INIT_SCRIPTS: Need = {
  what: "Debian's init scripts",
  probe: sh`command -v update-rc.d && test -x /lib/systemd/system-generators/systemd-sysv-generator`,
};

export const SSH_SIGNATURES: Need = {
  what: 'git 2.34',
  probe: sh`{ echo git version 2.34; git --version; } | sort -CV`,
};

export const MANAGED_PYTHON: Need = {
  what: 'an externally managed Python',
  probe: sh`test -e "$(python3 -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')/EXTERNALLY-MANAGED"`,
};

export const ANY_USER_NAME: Need = {
  what: 'useradd --badname',
  probe: sh`useradd --help | grep -e --badname`,
};

/** An enforcing policy keeps sshd, cron and systemd out of the cases' directory. */
export const UNCONFINED: Need = {
  what: 'daemons that SELinux does not confine',
  probe: sh`! grep -s 1 /sys/fs/selinux/enforce`,
};
