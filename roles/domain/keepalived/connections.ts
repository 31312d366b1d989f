/**
 * The script with which Keepalived resets connections. Red Hat's SELinux policy denies `ss -K` to Keepalived, but runs the scripts in
 * this directory unconfined.
 */
export const RESET = '/usr/libexec/keepalived/ts-play-reset-connections';

/** The words with which `ss` selects the connections to these virtual IPs. An empty filter would select all connections. */
export function socketFilter(vips: readonly string[]): readonly string[] {
  if (vips.length === 0) throw new RangeError('a socket filter needs a virtual IP');
  return vips.flatMap((vip) => ['or', 'src', vip.replace(/\/.*/, '')]).slice(1);
}
