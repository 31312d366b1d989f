import { defineFact, type HostView, sh } from '../../../../lib/index.ts';
import { hasSigned, readableCertificates, readPem } from '../../certificates/pem.ts';
import { readCookie } from '../../rabbitmq/membership/cookie.ts';
import { askNodeTls, type NodeTls, nodePath, normalized } from '../../rabbitmq/network/node-tls.ts';
import { WRITTEN } from '../../rabbitmq/node/config-files.ts';
import { askBroker } from '../../rabbitmq/node/snapshot.ts';
import { BROKER_CONFIG, COOKIE } from '../../role-parts.ts';
import { FAILOVER_FILE, FAST, hasFastFailover } from '../../settings/failover.ts';
import { configSettings, lineOf } from '../../settings/rabbitmq/config.ts';
import { cookieSettings } from '../../settings/rabbitmq/cookie.ts';
import { factOf, type Side, writtenSide } from '../model.ts';

const DIRECTORY = '/etc/rabbitmq';
const TICK_KEY = 'net_ticktime';
/** Erlang's default, in seconds. */
const DEFAULT_TICK_TIME = 60;

/** An extended regular expression for the keys of rabbitmq.conf that configure a plugin's listeners. */
export const LISTENER_KEYS = '[a-z]+[.](listeners[.][^ ]+|(tcp|ssl)[.](port|ip)|proxy_protocol)';

/** The tick time and the plugins' listeners in the files that ts-play has written, by key. */
export const askManagedSettings = defineFact<ReadonlyMap<string, string>>({
  name: 'shared settings in the files of the broker',
  script: sh`f=${DIRECTORY}/rabbitmq.conf
grep -qsF ${WRITTEN} "$f" || f=/dev/null
grep -hsE ${`^(${TICK_KEY}|${LISTENER_KEYS}) = `} "$f" ${DIRECTORY}/conf.d/${FAILOVER_FILE} || :`,
  parse: ({ stdout }) =>
    new Map([...stdout.matchAll(/^(\S+) = (.*)$/gm)].map(([, key = '', value = '']) => [key, value])),
});

/** Without a configured cookie, the role copies the cluster's cookie or replaces it on all brokers, so there is nothing to compare. */
export const cookie = writtenSide({
  program: 'RabbitMQ',
  part: COOKIE,
  fact: readCookie,
  deployed: (found) => found?.fingerprint(),
  wanted: ({ setting }) => setting(cookieSettings, 'erlang_cookie')?.fingerprint(),
});

/** The tick time with which a broker starts. */
export const tickTime: Side<number> = {
  program: 'RabbitMQ',
  parts: [BROKER_CONFIG],
  async read(host, context) {
    const [written, node] = await Promise.all([
      factOf(host, context, askManagedSettings),
      factOf(host, context, askBroker),
    ]);
    if (written === undefined) return undefined;
    const deployed = Number(written.get(TICK_KEY) ?? node?.live?.tickTime ?? DEFAULT_TICK_TIME);
    const unset = written.has(TICK_KEY) ? DEFAULT_TICK_TIME : deployed;
    const wanted = Number(lineOf(host, TICK_KEY)?.value ?? (hasFastFailover(host) ? FAST.tickTime : unset));
    return { deployed, after: (isSelected) => (isSelected(BROKER_CONFIG) ? wanted : deployed) };
  },
};

export const nodeTls = writtenSide<NodeTls, NodeTls>({
  program: 'RabbitMQ',
  part: BROKER_CONFIG,
  fact: askNodeTls,
  deployed: (found) => found,
  wanted: (host) =>
    host.setting(configSettings, 'rabbit_config_tls_inter_node') && {
      chain: pemOf(host, 'rabbit_config_tls_certificate'),
      authorities: pemOf(host, 'rabbit_config_tls_ca'),
    },
});

/** Whether a node accepts a connection from another node. */
export function acceptsNode(own: NodeTls, other: NodeTls): boolean {
  if (!own || !other) return own === other;
  const path = nodePath(other);
  return readableCertificates(own.authorities).some((authority) =>
    path.some((each) => hasSigned(authority, each)),
  );
}

function pemOf({ setting }: HostView, variable: `rabbit_config_tls_${'certificate' | 'ca'}`): string {
  const path = setting(configSettings, variable);
  return path === undefined ? '' : normalized(readPem(variable, path).text);
}
