import { BACKEND, backendOf, SERVICES } from '../../domain/haproxy/names.ts';
import { bindsIn, sectionLines, serversIn } from '../../domain/haproxy/parse.ts';
import { haproxyVars } from '../../domain/settings/haproxy.ts';
import type { Line } from '../render.ts';
import { linesOf } from './values.ts';

const LISTEN = `listen ${BACKEND}`;

type Written = readonly [variable: string, section: string, pattern: RegExp];

/** Where haproxy-build writes its variables. */
const WRITTEN: readonly Written[] = [
  ['haproxy_user', 'global', /^user (.+)$/m],
  ['haproxy_group', 'global', /^group (.+)$/m],
  ['haproxy_hard_stop_after', 'global', /(?:haproxy_hard_stop_after:|hard-stop-after) (.+)$/m],
  ['haproxy_timeout_connect', 'defaults', /timeout connect (.+)$/m],
  ['haproxy_timeout_client', 'defaults', /timeout client (.+)$/m],
  ['haproxy_timeout_server', 'defaults', /timeout server (.+)$/m],
  ['haproxy_check_timeout', 'defaults', /timeout check (.+)$/m],
  ['haproxy_front_port', LISTEN, /^bind \S+:(\d+)$/m],
  ['haproxy_tls_port', LISTEN, /^bind \S+:(\d+) ssl/m],
  ['haproxy_tls_min_version', LISTEN, /ssl-min-ver (\S+)/],
  ['haproxy_maxconn', LISTEN, /^maxconn (\d+)$/m],
  ['haproxy_balance', LISTEN, /^balance (.+)$/m],
  ['haproxy_keepalive_idle', LISTEN, /clitcpka-idle (.+)$/m],
  ['haproxy_check_inter', LISTEN, / check inter (\d+) /],
  ['haproxy_check_rise', LISTEN, / rise (\d+) /],
  ['haproxy_check_fall', LISTEN, / fall (\d+) /],
  ['haproxy_weight', LISTEN, / weight (\d+) /],
  ['haproxy_check_port', LISTEN, /# haproxy_check_port: (\d+)$/m],
  ...SERVICES.flatMap((service): readonly Written[] => [
    [`haproxy_${service}_port`, `listen ${backendOf(service)}`, /^bind \S+:(\d+)$/m],
    [`haproxy_${service}_tls_port`, `listen ${backendOf(service)}`, /^bind \S+:(\d+) ssl/m],
  ]),
  ['haproxy_stats_bind', 'listen monitor', /^bind (\S+):\d+$/m],
  ['haproxy_stats_port', 'listen monitor', /^bind \S+:(\d+)$/m],
  ['haproxy_stats_uri', 'listen monitor', /stats uri (.+)$/m],
  ['haproxy_health_port', 'frontend health', /^bind \S+:(\d+)$/m],
  ['haproxy_health_grace', 'frontend health', / int ge (\d+) /],
  ['haproxy_metrics_bind', 'frontend metrics', /^bind (\S+):\d+$/m],
  ['haproxy_metrics_port', 'frontend metrics', /^bind \S+:(\d+)$/m],
];

/** A broker's address in HAProxy, by the name of its server. */
export function serverAddresses(config: string): ReadonlyMap<string, string> {
  return new Map(serversIn(sectionLines(config, LISTEN)).map(({ name, address }) => [name, address]));
}

/** The variables of haproxy-build that write this configuration. */
export function haproxyLines(
  config: string,
  path: string,
  statsUser?: string,
  defaults: Readonly<Record<string, unknown>> = {},
): readonly Line[] {
  const [main = '', extra] = config.split('\n# From haproxy_extra_config.\n');
  const textOf = (title: string) =>
    sectionLines(main, title)
      .join('\n')
      .replaceAll(/ transparent$/gm, '');
  const listen = textOf(LISTEN);
  const lines = sectionLines(main, LISTEN);
  const addresses = [...new Set(bindsIn(lines).map(({ address }) => address))];
  const hasTls = / ssl crt /.test(listen);
  const values = {
    ...Object.fromEntries(WRITTEN.map(([name, title, pattern]) => [name, pattern.exec(textOf(title))?.[1]])),
    haproxy_backend_port: serversIn(lines)[0]?.port,
    ...(addresses.length === 1
      ? { haproxy_front_bind: addresses[0] }
      : { haproxy_front_addresses: addresses }),
    haproxy_tls_only: hasTls && !/^bind \S+$/m.test(listen),
    haproxy_proxy_protocol: / send-proxy-v2/.test(listen),
    haproxy_service_maxconn: new RegExp(`^listen ${BACKEND}-[^]*?maxconn (\\d+)`, 'm').exec(main)?.[1],
    haproxy_check: listen.includes('tcp-check send-binary ') ? 'amqp' : undefined,
    haproxy_stats_user: statsUser,
    haproxy_extra_config: extra?.trimEnd(),
  };
  const fill = (name: string, what: string): Line => ({ name, value: null, from: `FILL IN ${what}` });
  return [
    ...linesOf(values, haproxyVars, path, defaults),
    fill('haproxy_stats_password', `the password of ${statsUser ?? 'the user'} for the stats page`),
    ...(hasTls ? [fill('haproxy_tls_pem_file', 'the file with certificate and key')] : []),
  ];
}
