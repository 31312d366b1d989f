// SELinux confines `mount` when systemd starts it, but not in a login. A mount that works only in the login would stop the next boot.
import { type Script, sh } from '../../util/sh.ts';
import { type FstabEntry, masked } from './fstab.ts';

const ADVICE = 'mount ran confined, as at a boot. If SELinux denied it, ausearch -m avc -c mount says so';

/** Succeeds on a host whose boot confines `mount`. */
export const isConfined = sh`[ -d /run/systemd/system ] && command -v getenforce >/dev/null && [ "$(getenforce 2>/dev/null)" = Enforcing ]`;

/** Whether a boot mounts it. For systemd, the last option counts. */
export function isAutomatic({ options }: FstabEntry): boolean {
  return options.split(',').findLast((each) => /^(no)?auto$/.test(each)) !== 'noauto';
}

/**
 * Mounts a file system, where necessary through systemd.
 * @param isForBoot whether its line goes to the table that a boot reads
 */
export function mountCommand(entry: FstabEntry, isForBoot: boolean): Script {
  const { path, source, type, options } = entry;
  const plain = sh`mount -t ${type} -o ${options} -- ${source} ${path}`;
  if (!isForBoot || !isAutomatic(entry)) return plain;
  // systemd expands variables.
  const words = ['-t', type, '-o', options, '--', source, path].map((word) => word.split('$').join('$$'));
  // The policy lets no pipe of the run pass to systemd, so errors come from the journal. That stores the arguments with each line.
  const output = masked(options) === options ? 'journal' : 'null';
  // The mode spares a daemon of FUSE.
  return sh`if ${isConfined}; then
  unit=ts-play-mount-$(cat /proc/sys/kernel/random/uuid)
  systemd-run -q --wait --collect --unit="$unit" --description=mount -p KillMode=process -p SyslogIdentifier="$unit" \
    -p StandardOutput=${output} -p StandardError=${output} mount ${words} || {
    journalctl --sync; journalctl -qo cat -t "$unit" || :; echo ${ADVICE}
    [ ! -f ${source} ] || echo 'An image needs the label mount_loopback_t'; false
  } >&2
else ${plain}; fi`;
}
