import { type Script, sh } from '../../util/sh.ts';
import type { FstabEntry } from './fstab.ts';

const ADVICE =
  'mount ran confined, as at a boot, and SELinux may deny it: see ausearch -m avc -c mount. An image needs the label mount_loopback_t';

/**
 * Mounts a file system. SELinux confines `mount` when systemd starts it, but not in a login. A mount that works only in the login would
 * stop the next boot, so systemd starts this one too.
 * @param isForBoot whether its line goes to the table that a boot reads
 */
export function mountCommand({ path, source, type, options }: FstabEntry, isForBoot: boolean): Script {
  const plain = sh`mount -t ${type} -o ${options} -- ${source} ${path}`;
  if (!isForBoot || options.split(',').includes('noauto')) return plain;
  // systemd expands variables. The description keeps a password out of its journal, and the mode spares a daemon of FUSE.
  const words = ['-t', type, '-o', options, '--', source, path].map((word) => word.split('$').join('$$'));
  // The policy lets no pipe of the run pass to systemd, so the error comes from the journal.
  return sh`if [ -d /run/systemd/system ] && [ "$(getenforce 2>/dev/null)" = Enforcing ]; then
  unit=ts-play-mount-$(cat /proc/sys/kernel/random/uuid)
  systemd-run -q --wait --collect --unit="$unit" --description=mount -p KillMode=process -p SyslogIdentifier="$unit" mount ${words} ||
    { journalctl --sync; journalctl -qo cat -t "$unit" || :; echo ${ADVICE}; false; } >&2
else ${plain}; fi`;
}
