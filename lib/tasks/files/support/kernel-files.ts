import { type Script, sh } from '../../../util/sh.ts';

/** Magic numbers from linux/magic.h. BusyBox's `stat` lacks most of the names. */
const FILE_SYSTEMS = {
  proc: '9fa0',
  sysfs: '62656572',
  cgroup: '27e0eb',
  cgroup2: '63677270',
  configfs: '62656570',
  debugfs: '64626720',
  tracefs: '74726163',
  securityfs: '73636673',
  selinuxfs: 'f97cff8c',
  binfmt_misc: '42494e4d',
};

/** A shell condition: one of the paths is on a pseudo file system of the kernel, where files can't be created or renamed. */
export function isOnKernelFileSystem(paths: Script): Script {
  return sh`stat -f -c %t -- ${paths} 2>/dev/null | grep -qxE ${Object.values(FILE_SYSTEMS).join('|')}`;
}
