import {
  defineFact,
  PlayError,
  packagePlan,
  type RoleHost,
  type StepContext,
  sh,
} from '../../../lib/index.ts';
import type { HaproxyVars } from '../settings/haproxy.ts';
import { compareVersions, plainVersion } from '../versions.ts';
import { program } from './paths.ts';

/** The first version with each, according to its manual and its Makefile. */
const SINCE = {
  'TARGET=linux-glibc': '2.0',
  'http-request return': '2.2',
  'tcp-check expect rbinary': '2.2',
  'tcp-check send-lf': '2.2',
  'strong DH parameters': '2.2',
  'clitcpka-idle': '2.3',
  USE_PROMEX: '2.4',
  'OpenSSL 3': '2.5',
  'systemd without a flag': '3.1',
} as const;

export function hasFeature(vars: HaproxyVars, feature: keyof typeof SINCE): boolean {
  return compareVersions(versionOf(vars), SINCE[feature]) >= 0;
}

function versionOf(vars: HaproxyVars): string {
  return plainVersion(vars.haproxy_use_installed ?? vars.haproxy_version);
}

/** @throws PlayError `input` for what this version can't do */
export function refuseOld(vars: HaproxyVars): void {
  const refuse = (what: string, next: string) =>
    new PlayError({ kind: 'input', what: `HAProxy ${versionOf(vars)} ${what}`, next });
  if (!hasFeature(vars, 'TARGET=linux-glibc'))
    throw refuse('is too old', 'set haproxy_version to 2.0 or later, with haproxy_install: source');
  if (
    vars.haproxy_check === 'management' &&
    vars.haproxy_check_user !== undefined &&
    !hasFeature(vars, 'tcp-check send-lf')
  )
    throw refuse(
      "can't read the login of a check from a file",
      'use HAProxy 2.2 or later, or set haproxy_check: amqp',
    );
}

/** The variables of each host, with the version of the package that it has or gets as `haproxy_version`. */
export async function versionedVars(
  context: StepContext<HaproxyVars>,
): Promise<ReadonlyMap<string, HaproxyVars>> {
  const all = context.hosts.map(async (host) => {
    const vars = await withVersion(host, context);
    refuseOld(vars);
    if (!hasFeature(vars, 'clitcpka-idle'))
      context.warn(
        `HAProxy ${versionOf(vars)} has no setting for haproxy_keepalive_idle: the kernel's net.ipv4.tcp_keepalive_time applies`,
      );
    if (vars.haproxy_check === 'member' && !hasFeature(vars, 'tcp-check send-lf'))
      context.warn(
        `HAProxy ${versionOf(vars)} uses the check amqp, because haproxy_check: member needs 2.2 or later`,
      );
    return [host.name, vars] as const;
  });
  return new Map(await Promise.all(all));
}

async function withVersion(
  host: RoleHost<HaproxyVars>,
  { query }: Pick<StepContext<unknown>, 'query'>,
): Promise<HaproxyVars> {
  const { name, vars } = host;
  if (vars.haproxy_install !== 'package') return vars;
  const plan = packagePlan({ names: ['haproxy'] });
  const fact = defineFact({
    name: "version of HAProxy's package",
    script: sh`${program(vars)} -v 2>/dev/null && exit
${plan.script}`,
    // If the package is not available, its task says why.
    parse: (reply) =>
      reply.code === 0
        ? (/Proxy version (\S+)/.exec(reply.stdout)?.[1] ?? plan.parse(reply).get('haproxy'))
        : undefined,
  });
  return { ...vars, haproxy_version: (await query([host], fact)).get(name) ?? vars.haproxy_version };
}
