import type { GateContext, HostView } from '../../../lib/index.ts';
import { askPlatform, distributionOf } from '../build/platform.ts';
import { hasFeature, obstacle, versionOf } from '../haproxy/versions.ts';
import { withHosts } from '../per-host.ts';
import type { HaproxyVars } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { withLines } from './lines.ts';

/** @param doubtful the proxies with an old HAProxy, or whose package manager has named no `version` */
export async function proxyReasons(
  context: GateContext,
  doubtful: readonly { host: HostView; vars: HaproxyVars; version: string | undefined }[],
  blocked: readonly string[],
): Promise<readonly string[]> {
  const platforms = await context.query(
    doubtful.map(({ host }) => host),
    askPlatform,
  );
  const refused = doubtful.flatMap(({ host, vars, version }) => {
    const expected =
      vars.haproxy_install === 'package'
        ? (version ?? distributionOf(platforms.get(host.name))?.haproxy)
        : undefined;
    const problem = obstacle(vars, expected);
    // Neither the table nor a repository that the user's tasks may replace is a reason to refuse a run.
    if (problem && version !== undefined && !context.followsOwnTasks?.()) return { host, ...problem };
    const texts = problem ? [`${problem.what}: ${problem.next}`] : limitations(vars, expected);
    for (const text of texts) context.warn?.(text);
    return [];
  });
  return withLines(context, {
    group: context.next[0]?.setting(configSettings, 'rabbit_config_proxy_group') ?? '',
    reasons: withHosts(refused.map(({ host, what }) => [host.name, `the packaged ${what}`])),
    lines: [['haproxy_install: source', refused.map(({ host }) => host)]],
    blocked,
  });
}

function limitations(vars: HaproxyVars, packaged: string | undefined): readonly string[] {
  const program = `HAProxy ${versionOf(vars, packaged)}`;
  const idle = `${program} has no setting for haproxy_keepalive_idle: the kernel's net.ipv4.tcp_keepalive_time applies`;
  return hasFeature(vars, 'clitcpka-idle', packaged) ? [] : [idle];
}
