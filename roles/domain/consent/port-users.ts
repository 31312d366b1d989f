import { defineFact, type Fact, sh } from '../../../lib/index.ts';
import { isAllAddresses } from '../opened-ports.ts';

/** The signs that a port is in use. A monitor that only polls from another host leaves none. */
export interface PortUsers {
  readonly isOnAllAddresses: boolean;
  /** The host's addresses at which clients are connected now. */
  readonly connected: readonly string[];
  /** The configuration files and processes that name the port on the loopback address. */
  readonly local: readonly string[];
}

/** Only names of files and processes leave the host, because their URLs may contain passwords. */
export function askPortUsers(port: number): Fact<PortUsers> {
  const loopback = String.raw`(127\.[0-9]+\.[0-9]+\.[0-9]+|localhost|::1)[^0-9a-z]{1,4}${port}([^0-9]|$)`;
  return defineFact({
    name: 'users of a port',
    script: sh`ss -Htan ${`sport = :${port}`}
pattern=${loopback}
timeout 20 grep -rlsIE -D skip --exclude-dir=rabbitmq "^[^#]*$pattern" /etc /usr/local/etc /var/spool/cron | sed 's/^/local /'
grep -lsaE "$pattern" /proc/[0-9]*/cmdline | while read -r f; do
  if read -r name <"\${f%/*}/comm"; then echo "local the process $name"; fi
done 2>/dev/null`,
    parse({ stdout }) {
      const addresses = (state: string) =>
        [...stdout.matchAll(new RegExp(String.raw`^${state} +\d+ +\d+ +(\S+):\d+ `, 'gm'))].map(
          ([, address = '']) => address.replace(/^\[::ffff:(.*)\]$/, '$1'),
        );
      return {
        isOnAllAddresses: addresses('LISTEN').some(isAllAddresses),
        connected: [...new Set(addresses('ESTAB'))],
        local: [...new Set(stdout.match(/(?<=^local ).+$/gm))],
      };
    },
  });
}
