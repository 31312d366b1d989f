import { defineFact, type Fact, type GateContext, type HostView, sh } from '../../../lib/index.ts';
import { ANY_NETWORK, addressesIn, givenAddress } from '../cluster-address/choose.ts';
import { findAddresses } from '../cluster-address/find.ts';
import { askDeployedHaproxy } from '../haproxy/facts/deployed.ts';
import { addressFact } from '../keepalived/vip.ts';
import { isAllAddresses } from '../opened-ports.ts';
import { askPrivatePorts, LISTENERS } from '../rabbitmq/network/private-ports.ts';
import { askBroker } from '../rabbitmq/node/snapshot.ts';
import { haproxySettings, managesHaproxy } from '../settings/haproxy.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';
import { hasPrivatePorts, isLocal, listenerSettings, privateKeys } from '../settings/rabbitmq/listeners.ts';

/** The signs that a port is in use. A monitor that only polls from another host leaves none. */
interface PortUsers {
  readonly isOnAllAddresses: boolean;
  /** The host's addresses at which clients are connected now. */
  readonly connected: readonly string[];
  /** The configuration files and processes that name the port on the loopback address. */
  readonly local: readonly string[];
}

type Context = Pick<GateContext, 'query' | 'group' | 'playHosts'>;

/** A port for monitors that gets the cluster address, because the inventory names no address for it. */
interface Candidate {
  readonly host: HostView;
  readonly port: number;
  /** The key of rabbitmq.conf, or the variable of HAProxy. */
  readonly setting: string;
  readonly program: 'RabbitMQ' | 'HAProxy';
}

export interface ClosingPort extends Candidate {
  /** Who may lose the port, as one clause. */
  readonly loss: string;
}

/** The ports that the run would close on an address at which a monitor may use them. */
export async function closingPorts(
  context: Context,
  brokers: readonly HostView[],
  proxies: readonly HostView[],
): Promise<readonly ClosingPort[]> {
  const isAsked = ({ setting }: HostView) => !setting(joinSettings, 'rabbit_allow_closing_ports');
  const candidates = await Promise.all([
    ofBrokers(context, brokers.filter(isAsked).filter(hasPrivatePorts)),
    ofProxies(context, proxies.filter(isAsked).filter(managesHaproxy)),
  ]);
  const closing = candidates.flat().map(async (candidate) => {
    const loss = await lossOf(context, candidate);
    return loss === undefined ? [] : [{ ...candidate, loss }];
  });
  return (await Promise.all(closing)).flat();
}

async function ofBrokers({ query }: Context, hosts: readonly HostView[]): Promise<readonly Candidate[]> {
  const [nodes, ports] = await Promise.all([query(hosts, askBroker), query(hosts, askPrivatePorts)]);
  return hosts.flatMap((host) => {
    const given = listenerSettings(host);
    const running = nodes.get(host.name)?.live?.applications ?? [];
    return Object.entries(LISTENERS).flatMap(([prefix, usual]) => {
      const setting = `${prefix}.ip`;
      const isDue =
        running.includes(`rabbitmq_${prefix.split('.')[0]}`) &&
        privateKeys(host).includes(setting) &&
        !(setting in given) &&
        !ports.get(host.name)?.restricted[setting];
      const port = Number(given[`${prefix}.port`] ?? usual);
      return isDue ? [{ host, port, setting, program: 'RabbitMQ' as const }] : [];
    });
  });
}

async function ofProxies({ query }: Context, hosts: readonly HostView[]): Promise<readonly Candidate[]> {
  const deployed = await query(hosts, askDeployedHaproxy);
  return hosts.flatMap((host) =>
    (['stats', 'metrics'] as const).flatMap((page) => {
      const setting = `haproxy_${page}_bind` as const;
      const port = host.setting(haproxySettings, `haproxy_${page}_port`);
      const isDue =
        deployed.get(host.name)?.monitor[page].some(isAllAddresses) &&
        host.setting(haproxySettings, setting) === undefined;
      return isDue && port !== undefined ? [{ host, port, setting, program: 'HAProxy' as const }] : [];
    }),
  );
}

async function lossOf(context: Context, { host, port, program }: Candidate): Promise<string | undefined> {
  const [answers, seen, found] = await Promise.all([
    context.query([host], askPortUsers(port)),
    context.query([host], addressFact),
    findAddresses(context, [host]),
  ]);
  const [users, own] = [answers.get(host.name), givenAddress(host) ?? found.get(host.name)?.address];
  if (!users?.isOnAllAddresses || own === undefined) return undefined;
  // HAProxy keeps its ports on the loopback address.
  const losesLoopback = program === 'RabbitMQ';
  const permanent = addressesIn(ANY_NETWORK, host, seen.get(host.name) ?? []).map(({ address }) => address);
  const others = [...new Set([...permanent, ...users.connected])].filter(
    (address) => address !== own && !address.startsWith('169.254.') && (losesLoopback || !isLocal(address)),
  );
  const losses = [
    ...(others.length > 0 ? [`on ${others.join(' and ')}, where a monitor may use it`] : []),
    ...(losesLoopback && users.local.length > 0 ? [`on 127.0.0.1 for ${users.local.join(' and ')}`] : []),
  ];
  return losses.length > 0 ? `would close ${losses.join(', and ')}` : undefined;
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
