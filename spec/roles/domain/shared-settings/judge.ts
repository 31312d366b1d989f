// Decides from the hosts' files alone whether a cluster works. It shares no code with the roles, and knows no variable.
import { X509Certificate } from 'node:crypto';
import { BROKERS, entriesOf, PROXIES, type World } from './world.ts';

export interface Listener {
  readonly protocol: string;
  readonly port: number;
  readonly proxyProtocol: boolean;
}

const PLUGIN_PORTS = { management: 15672, mqtt: 1883, stomp: 61613, stream: 5552 };
/** Lines of a vrrp_instance that belong to one host. All other lines must be equal. */
const PER_HOST = /^\s*(state|priority|interface|unicast_src_ip) .*|^\s*[\d.]+$| dev \S+|^ *notify_\w+ .*\n/gm;

const all = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, first = '']) => first);
const etc = (world: World, host: string, path: string): string =>
  world.get(`${host} file /etc/${path}`) ?? '';

/** Everything that fails now, or would fail in a failover or a restart. */
export function faultsOf(world: World): readonly string[] {
  const same = (what: string, hosts: readonly string[], read: (host: string) => unknown) =>
    new Set(hosts.map((host) => JSON.stringify(read(host)))).size > 1 ? [`${what} differs`] : [];
  const instances = (host: string) =>
    all(etc(world, host, 'keepalived/keepalived.conf'), /^vrrp_instance \S+ (.*?)^\}/gms);
  return [
    ...same('cookie', BROKERS, (host) => world.get(`${host} claim file /var/lib/rabbitmq/.erlang.cookie`)),
    ...same('tick time', BROKERS, (host) => all(brokerConfig(world, host), /^net_ticktime = (\d+)/gm).at(-1)),
    ...same('distribution protocol', BROKERS, (host) => hasNodeTls(world, host)),
    ...same('VRRP', PROXIES, (host) => instances(host).join().replaceAll(PER_HOST, '')),
    ...same('VRRP password', PROXIES, (host) => etc(world, host, 'keepalived/auth.conf')),
    ...same('client port', PROXIES, (host) => [
      ...new Set(all(sectionsOf(world, host).join(), /bind \S+:(\d+(?: ssl)?)/g)),
    ]),
    ...BROKERS.flatMap((host) => distrusted(world, host)),
    ...PROXIES.flatMap((host) =>
      [...frontFaults(world, host), ...backendFaults(world, host)].map((text) => `${host}: ${text}`),
    ),
  ];
}

/** Where a broker listens without TLS. */
export function listenersOf(world: World, host: string): readonly Listener[] {
  const config = brokerConfig(world, host);
  const of = (protocol: string, prefix: string, standard: number) => {
    const ports = all(
      config,
      new RegExp(`^${prefix}(?:listeners.tcp.\\w+|tcp.port) = (?:.*:)?(\\d+)$`, 'gm'),
    ).map(Number);
    const proxyProtocol = config.includes(`\n${prefix}proxy_protocol = true`);
    return (ports.length > 0 ? ports : [standard]).map((port) => ({ protocol, port, proxyProtocol }));
  };
  const plugins = Object.entries(PLUGIN_PORTS).filter(([name]) =>
    world.has(`${host} plugin rabbitmq_${name}`),
  );
  return [
    ...of('amqp', '', 5672),
    ...plugins.flatMap(([name, port]) => of(name === 'management' ? 'http' : name, `${name}.`, port)),
  ];
}

function brokerConfig(world: World, host: string): string {
  return entriesOf(world, `${host} file`)
    .flatMap(([path, text]) => (/^\/etc\/rabbitmq\/.*\.conf$/.test(path) ? text : []))
    .join('\n');
}

function hasNodeTls(world: World, host: string): boolean {
  return etc(world, host, 'rabbitmq/rabbitmq-env.conf').includes('-proto_dist inet_tls');
}

function distrusted(world: World, host: string): readonly string[] {
  if (!BROKERS.every((each) => hasNodeTls(world, each))) return [];
  const read = (on: string, name: string) =>
    all(etc(world, on, `rabbitmq/tls/${name}.pem`), /(-----BEGIN.*?END CERTIFICATE-----)/gs).map(
      (pem) => new X509Certificate(pem),
    );
  const isTrusted = (peer: string) =>
    read(host, 'ca').some(({ publicKey }) => read(peer, 'certificate')[0]?.verify(publicKey));
  return BROKERS.filter((peer) => !isTrusted(peer)).map((peer) => `${host} does not trust ${peer}`);
}

function sectionsOf(world: World, proxy: string): readonly string[] {
  return etc(world, proxy, 'haproxy/haproxy.cfg')
    .split('\n\n')
    .filter((text) => text.startsWith('listen rabbitmq'));
}

function isOpen(world: World, host: string, port: string): boolean {
  return entriesOf(world, `${host} rule`).some(([rule]) => new RegExp(`\\b${port}\\b`).test(rule));
}

function frontFaults(world: World, proxy: string): readonly string[] {
  const [checked] = all(etc(world, proxy, 'keepalived/check_haproxy'), /127\.0\.0\.1\/(\d+)/g);
  const fronts = sectionsOf(world, proxy).join();
  const vips = all(etc(world, proxy, 'keepalived/keepalived.conf'), /([\d.]+)\/\d+ dev/g);
  const isBound = (address: string) => fronts.includes(`bind ${address}:`);
  return [
    ...(etc(world, proxy, 'haproxy/haproxy.cfg').includes(`bind 127.0.0.1:${checked}\n`)
      ? []
      : ['the health check fails']),
    ...vips.filter((vip) => !isBound(vip) && !isBound('*')).map((vip) => `nothing listens on ${vip}`),
    ...(vips.some(isBound) && !world.has(`${proxy} claim sysctl net.ipv4.ip_nonlocal_bind`)
      ? ['cannot bind']
      : []),
    ...all(fronts, /bind \S+:(\d+)/g)
      .filter((port) => !isOpen(world, proxy, port))
      .map((port) => `port ${port} is blocked`),
  ];
}

function backendFaults(world: World, proxy: string): readonly string[] {
  return sectionsOf(world, proxy).flatMap((section) =>
    [...section.matchAll(/server (\w+) \S+:(\d+) (.*)/g)].flatMap(
      ([, broker = '', port = '', options = '']) => {
        const at = (wanted: string) =>
          listenersOf(world, broker).find((each) => each.port === Number(wanted));
        const works =
          at(port)?.proxyProtocol === options.includes('send-proxy') &&
          [port, ...all(section, /tcp-check connect port (\d+)/g)].every(
            (each) => at(each) && (broker === proxy || isOpen(world, broker, each)),
          );
        return works ? [] : `${broker}:${port} is down`;
      },
    ),
  );
}
