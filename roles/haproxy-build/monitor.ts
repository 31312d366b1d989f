import type { StepContext } from '../../lib/index.ts';
import { haproxyWord } from '../domain/formats.ts';
import { askDeployedHaproxy } from '../domain/haproxy/facts/deployed.ts';
import { BACKEND } from '../domain/haproxy/names.ts';
import { isAllAddresses, openingWarning } from '../domain/opened-ports.ts';
import { HEALTH_URI, WITHOUT_BROKER } from '../domain/settings/haproxy/monitor.ts';
import type { HaproxyVars } from '../domain/settings/haproxy.ts';

/** The sections for the stats page, the health check and metrics. */
export function monitorSections(vars: HaproxyVars): readonly string[] {
  return [stats(vars), health(vars), ...metrics(vars)];
}

/** Gives the pages without a bind address the cluster address. @param proxy has its cluster address as `address` */
export function withPrivatePorts(vars: HaproxyVars, proxy: { readonly address: string }): HaproxyVars {
  return {
    ...vars,
    haproxy_stats_bind: vars.haproxy_stats_bind ?? proxy.address,
    haproxy_metrics_bind: vars.haproxy_metrics_bind ?? proxy.address,
  };
}

/** Warns if a proxy's variables bind a port to all addresses that its deployed configuration restricts. */
export async function warnOfOpenedPorts(context: StepContext<HaproxyVars>): Promise<void> {
  const deployed = await context.query(context.hosts, askDeployedHaproxy);
  for (const { name, vars } of context.hosts) {
    const opened = (['stats', 'metrics'] as const).flatMap((page) => {
      const before = deployed.get(name)?.monitor[page] ?? [];
      const bind = vars[`haproxy_${page}_bind`];
      const isOpened =
        before.length > 0 && !before.some(isAllAddresses) && bind !== undefined && isAllAddresses(bind);
      return isOpened ? (vars[`haproxy_${page}_port`] ?? []) : [];
    });
    if (opened.length > 0)
      context.warn(openingWarning(name, opened, 'haproxy_stats_bind and haproxy_metrics_bind'));
  }
}

/** With `transparent`, HAProxy starts even if the private network is not up yet. */
function binds(vars: HaproxyVars, name: `haproxy_${'stats' | 'metrics'}_bind`, port: number): string {
  const address = vars[name] ?? '127.0.0.1';
  const line = `bind ${haproxyWord(address, name)}:${port}`;
  if (isAllAddresses(address) || ['127.0.0.1', 'localhost'].includes(address)) return line;
  return `${line} transparent\n    bind 127.0.0.1:${port}`;
}

function stats(vars: HaproxyVars): string {
  return `listen monitor
    ${binds(vars, 'haproxy_stats_bind', vars.haproxy_stats_port)}
    mode http
    option httplog
    timeout client 30s
    timeout server 30s
    timeout http-request 10s
    stats enable
    stats uri ${vars.haproxy_stats_uri}
    stats refresh 5s
    stats hide-version
    stats http-request auth realm HAProxy unless { http_auth(stats) }
`;
}

function health(vars: HaproxyVars): string {
  return `frontend health
    bind 127.0.0.1:${vars.haproxy_health_port}
    mode http
    timeout client 5s
    timeout http-request 5s
    http-request set-log-level silent
    # The variables proc.* belong to the whole process: the time at which a broker was last seen up.
    http-request set-var(proc.broker_seen) date if { nbsrv(${BACKEND}) gt 0 } || !{ var(proc.broker_seen) -m found }
    http-request set-var(txn.without) date,sub(proc.broker_seen)
    http-request return status 503 hdr ${WITHOUT_BROKER} %[var(txn.without)] if { var(txn.without) -m int ge ${vars.haproxy_health_grace} }
    http-request return status 200 if { path ${HEALTH_URI} }
    http-request return status 404
`;
}

function metrics(vars: HaproxyVars): readonly string[] {
  const { haproxy_metrics_port: port } = vars;
  if (port === undefined) return [];
  return [
    `frontend metrics
    ${binds(vars, 'haproxy_metrics_bind', port)}
    mode http
    option httplog
    option dontlog-normal
    timeout client 30s
    timeout http-request 10s
    http-request use-service prometheus-exporter if { path /metrics }
    http-request return status 404
`,
  ];
}
