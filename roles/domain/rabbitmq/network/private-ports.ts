import { isIPv4 } from 'node:net';
import { defineFact, sh } from '../../../../lib/index.ts';
import { fieldsOf } from '../../fields.ts';
import { DISTRIBUTION_KEY } from '../../settings/rabbitmq/listeners.ts';
import { setNode } from '../node/commands.ts';
import { printSettings } from '../node/config-files.ts';
import { EPMD_DROP_IN } from '../node/process.ts';

/** The default port of each listener, by the prefix of its keys `ip` and `port`. */
export const LISTENERS = {
  'management.tcp': '15672',
  'management.ssl': '15671',
  'management.listener': '15672',
  'prometheus.tcp': '15692',
  'prometheus.ssl': '15691',
};

/** Where the private ports of a host listen, according to its sockets. */
export interface PrivatePorts {
  /** The address in the drop-in. */
  readonly recorded: string | undefined;
  readonly hasEpmdUnit: boolean;
  readonly epmd: readonly string[];
  /** The one address on which the running broker accepts other nodes and RabbitMQ's tools. */
  readonly bound: string | undefined;
  /** The host has lost that address, or the host name in the node name does not resolve to it. */
  readonly isUnreachable: boolean;
  /** The ports that the configuration files bind to one address, by the key with that address. */
  readonly restricted: Readonly<Record<string, string>>;
  /** The broker's sockets on other addresses than those in its configuration files, as in `0.0.0.0:15672`. */
  readonly misplaced: readonly string[];
}

/** Undefined for a host without private ports. */
export const askPrivatePorts = defineFact<PrivatePorts | undefined>({
  name: 'private ports',
  script: sh`if [ -e ${EPMD_DROP_IN} ]; then
${setNode}
recorded=
while read -r row || [ -n "$row" ]; do
  case $row in ListenStream=*:*) row=\${row#*=}; recorded=\${row%:*}; break ;; esac
done <${EPMD_DROP_IN}
echo "recorded=$recorded"
if systemctl is-active -q epmd.socket; then echo epmd-unit=yes; fi
ss -Hltne | awk -v uid="uid:$(id -u "$broker_user")" '{ print ($6 == uid ? "broker" : "other"), $4 }'
names=$(timeout 5 epmd -names 2>/dev/null) || :
port=\${names#*"name \${node%@*} at port "}
if [ "$port" != "$names" ]; then echo "distribution=\${port%%[!0-9]*}"; fi
for word in $(timeout 5 getent ahostsv4 "\${node#*@}"); do case $word in [0-9]*) echo "resolved=$word" ;; esac; done
last=
for word in $(ip -o -4 addr show); do
  if [ "$last" = inet ]; then echo "own \${word%/*}"; fi
  last=$word
done
${printSettings(DISTRIBUTION_KEY, ...Object.keys(LISTENERS).flatMap((each) => [`${each}.ip`, `${each}.port`]))}
fi`,
  parse({ stdout }) {
    const fields = fieldsOf(stdout);
    if (!fields.has('recorded')) return undefined;
    const addresses = (owner: string, port: string) =>
      stdout.match(new RegExp(`(?<=^(${owner}) ).+(?=:${Number(port)}$)`, 'gm')) ?? [];
    const distribution = fields.get('distribution') || '25672';
    const configured = [
      { key: DISTRIBUTION_KEY, address: fields.get(DISTRIBUTION_KEY), port: distribution },
      ...Object.entries(LISTENERS).map(([prefix, port]) => ({
        key: `${prefix}.ip`,
        address: fields.get(`${prefix}.ip`),
        port: fields.get(`${prefix}.port`) ?? port,
      })),
    ];
    const bound = addresses('broker', distribution).find(isOneAddress);
    const rows = stdout.split('\n');
    return {
      recorded: fields.get('recorded') || undefined,
      hasEpmdUnit: fields.has('epmd-unit'),
      epmd: addresses('broker|other', '4369'),
      bound,
      isUnreachable:
        bound !== undefined && !(rows.includes(`own ${bound}`) && rows.includes(`resolved=${bound}`)),
      restricted: Object.fromEntries(
        configured.flatMap(({ key, address, port }) => (isOneAddress(address) ? [[key, port]] : [])),
      ),
      misplaced: configured
        .filter(({ address }) => isOneAddress(address))
        .flatMap(({ port }) =>
          addresses('broker', port)
            .filter((each) => !configured.some((wanted) => wanted.port === port && wanted.address === each))
            .map((each) => `${each}:${port}`),
        ),
    };
  },
});

function isOneAddress(address = ''): boolean {
  return isIPv4(address) && address !== '0.0.0.0';
}
