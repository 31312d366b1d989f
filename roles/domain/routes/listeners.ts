import { defineFact, type HostView, sh } from '../../../lib/index.ts';
import type { Link } from '../haproxy/facts/reach.ts';
import { brokerReader } from '../rabbitmq/erlang/reader.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';

export const CONF = '/etc/rabbitmq/rabbitmq.conf';

/** How a broker accepts AMQP connections. */
export interface Listeners {
  readonly ports: readonly number[];
  /** Those of the ports that have TLS. */
  readonly tlsPorts: readonly number[];
  readonly proxyProtocol: boolean;
  /** Whether any of them has an address. */
  readonly hasAddress: boolean;
}

type Accepted = Pick<Listeners, 'ports' | 'proxyProtocol'>;

export function accepts({ ports, proxyProtocol }: Accepted, link: Link): boolean {
  return ports.includes(link.port) && proxyProtocol === link.proxyProtocol;
}

/** Those of a running broker, and what its rabbitmq.conf asks for now. */
export interface Running extends Listeners {
  readonly file: Accepted & { readonly arePortsSet: boolean };
}

const askRunning = brokerReader<[], Listeners>('clients:listeners', { name: 'listeners of the broker' });

/** Undefined if the broker does not answer. */
export const askListeners = defineFact<Running | undefined>({
  name: 'listeners of the broker',
  fresh: true,
  script: sh`grep -sE '^ *(proxy_protocol|listeners\.)' ${CONF} || :
${askRunning.script()}`,
  parse(reply) {
    const running = askRunning.answerIn(reply).value;
    const file = {
      ports: portsOf(reply.stdout.match(/(?<=^ *listeners\.\S+ *= *)\S+/gm) ?? []),
      arePortsSet: /^ *listeners\.tcp/m.test(reply.stdout),
      proxyProtocol: /^ *proxy_protocol *= *true/m.test(reply.stdout),
    };
    return running && { ...running, file };
  },
});

export interface Wanted extends Listeners {
  readonly arePortsSet: boolean;
  /** Each as `5672` or `192.0.2.11:5672`. */
  readonly all: readonly string[];
}

/** The listeners that the variables of a broker result in, if no file of others changes them. */
export function wantedListeners({ setting }: HostView): Wanted {
  const lines = setting(configSettings, 'rabbit_config_settings');
  const inLines = (kind: string) =>
    Object.entries(lines).flatMap(([key, value]) => (key.startsWith(`listeners.${kind}`) ? [value] : []));
  const [given, more] = [setting(configSettings, 'rabbit_config_listeners'), inLines('tcp')];
  const arePortsSet = given !== undefined || more.length > 0;
  const hasTls = setting(configSettings, 'rabbit_config_tls_certificate') !== undefined;
  const tls = [...(hasTls ? setting(configSettings, 'rabbit_config_tls_listeners') : []), ...inLines('ssl')];
  const all = [...(arePortsSet ? [...(given ?? []), ...more] : ['5672']), ...tls];
  return {
    arePortsSet,
    all,
    ports: portsOf(all),
    tlsPorts: portsOf(tls),
    hasAddress: all.some((each) => each.includes(':')),
    proxyProtocol:
      setting(configSettings, 'rabbit_config_proxy_protocol') || lines['proxy_protocol'] === 'true',
  };
}

/** Whether one of the listeners is on this address, or on all addresses. */
export function isBoundTo({ all }: Wanted, { address, port }: Link): boolean {
  const hosts = ['', '0.0.0.0:', ':::', `${address}:`];
  return all.some((each) => hosts.some((host) => each.replaceAll(/[[\]]/g, '') === `${host}${port}`));
}

function portsOf(listeners: readonly string[]): readonly number[] {
  return listeners.flatMap((each) => /(\d+)'?$/.exec(each)?.slice(1).map(Number) ?? []);
}
