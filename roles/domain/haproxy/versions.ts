import {
  defineFact,
  type HostView,
  PlayError,
  packagePlan,
  type StepContext,
  sh,
} from '../../../lib/index.ts';
import { byHost } from '../per-host.ts';
import type { HaproxyVars } from '../settings/haproxy.ts';
import { compareVersions, plainVersion } from '../versions.ts';
import { program } from './paths.ts';

/** The first version with each, according to its manual and its Makefile. */
const SINCE = {
  'clitcpka-idle': '2.3',
  'error-status L7OKC': '2.4',
  USE_PROMEX: '2.4',
  'OpenSSL 3': '2.5',
  'systemd without a flag': '3.1',
} as const;

/** @param packaged the version of the package, if the host installs that */
export function hasFeature(vars: HaproxyVars, feature: keyof typeof SINCE, packaged?: string): boolean {
  return compareVersions(versionOf(vars, packaged), SINCE[feature]) >= 0;
}

export function versionOf(vars: HaproxyVars, packaged?: string): string {
  return plainVersion(vars.haproxy_use_installed ?? packaged ?? vars.haproxy_version);
}

/** The oldest series with the check rules and the HTTP actions that the role writes. */
const OLDEST = '2.2';

/** Why the role can't use this version. */
export function obstacle(vars: HaproxyVars, packaged?: string): { what: string; next: string } | undefined {
  const version = versionOf(vars, packaged);
  if (compareVersions(version, OLDEST) >= 0) return undefined;
  return {
    what: `HAProxy ${version} is too old`,
    next: `set haproxy_version to ${OLDEST} or later, with haproxy_install: source`,
  };
}

/** @throws PlayError `input` for a version that is too old */
export function refuseOld(vars: HaproxyVars): void {
  const problem = obstacle(vars);
  if (problem) throw new PlayError({ kind: 'input', ...problem });
}

/** The variables of each host, with the version of the package that it has or gets as `haproxy_version`. */
export function versionedVars(context: StepContext<HaproxyVars>): Promise<ReadonlyMap<string, HaproxyVars>> {
  return byHost(context.hosts, async (host) => {
    const haproxy_version = await packagedVersion(context, host, host.vars);
    const vars = haproxy_version === undefined ? host.vars : { ...host.vars, haproxy_version };
    // The preflight does not know the version if the user's own tasks precede the role.
    refuseOld(vars);
    return vars;
  });
}

/** Undefined if the host does not install the package, or its package manager names no version. */
export async function packagedVersion(
  { query }: Pick<StepContext<unknown>, 'query'>,
  host: HostView,
  vars: HaproxyVars,
): Promise<string | undefined> {
  if (vars.haproxy_install !== 'package') return undefined;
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
  return (await query([host], fact)).get(host.name);
}
