import { posix } from 'node:path';
import { defineFact, type HostView, type Script, sh } from '../../../lib/index.ts';

/** On each proxy: the inventory names of all proxies, one on each line. 1 is the version of this format. */
const RECORD = '/var/lib/ts-play/proxies.1';

export interface ProxyServices {
  /** Whether ts-play has configured Keepalived on the host. */
  readonly isConfigured: boolean;
  /** The services with a configuration by ts-play that run or start at boot. Keepalived comes first. */
  readonly services: readonly string[];
  /** The proxies of the last run. */
  readonly recorded: readonly string[];
}

/** Starts no process. */
export const askProxyServices = defineFact<ProxyServices>({
  name: 'proxy services of the host',
  script: sh`for config in keepalived.conf haproxy.cfg; do
  unit=\${config%.*}
  { read -r row <"/etc/$unit/$config"; } 2>/dev/null || break
  case $row in '# Written by ts-play'*) echo configured=yes ;; *) break ;; esac
  if [ -L "/run/systemd/units/invocation:$unit.service" ] || [ -L "/etc/systemd/system/multi-user.target.wants/$unit.service" ]; then
    echo "service=$unit"
  fi
done
if [ -r ${RECORD} ]; then while read -r row; do printf 'proxy=%s\n' "$row"; done <${RECORD}; fi`,
  parse: ({ stdout }) => ({
    isConfigured: /^configured=yes$/m.test(stdout),
    services: stdout.match(/(?<=^service=).+/gm) ?? [],
    recorded: stdout.match(/(?<=^proxy=).+/gm) ?? [],
  }),
});

/** The content of the record for these proxies. */
export function recordOf(proxies: readonly Pick<HostView, 'name'>[]): readonly string[] {
  return proxies.map(({ name }) => name).sort();
}

export function writeRecord(names: readonly string[]): Script {
  return sh`mkdir -p ${posix.dirname(RECORD)}
printf '%s\n' ${names} >${RECORD}.new
mv ${RECORD}.new ${RECORD}`;
}
