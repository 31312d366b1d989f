import { isIPv4 } from 'node:net';
import type { Finding, LintUse, RoleHost } from '../../lib/index.ts';
import { givenAddress, networkOf } from '../domain/cluster-address/choose.ts';
import { sharesNetwork } from '../domain/keepalived/addresses.ts';
import { checkPort } from '../domain/keepalived/check-script.ts';
import { instancesOf, instancesOn, MAIN } from '../domain/keepalived/instances.ts';
import { readSite, type Site } from '../domain/keepalived/model.ts';
import { parseKeepalived, type Statement } from '../domain/keepalived/parse.ts';
import { priorities, rankOf } from '../domain/keepalived/priority.ts';
import { HAPROXY, statusOf } from '../domain/role-parts.ts';
import { haproxySettings, managesHaproxy } from '../domain/settings/haproxy.ts';
import type { KeepalivedVars } from '../domain/settings/keepalived.ts';
import { wantedHealthPorts } from '../domain/shared-settings/sides/haproxy.ts';
import { compareVersions } from '../domain/versions.ts';
import { keepalivedAuth, keepalivedConfig } from './config.ts';
import { lintAgreement } from './vrrp/agreement.ts';
import { lintVrrp } from './vrrp/lint-group.ts';

type Use = LintUse<KeepalivedVars>;

/** The variable behind each keyword of the configuration. */
const VARIABLES: Readonly<Record<string, string>> = {
  priority: 'keepalived_priority',
  state: 'keepalived_state',
  nopreempt: 'keepalived_preempt',
  virtual_router_id: 'keepalived_virtual_router_id',
  router_id: 'keepalived_router_id',
  advert_int: 'keepalived_advert_int',
  auth_pass: 'keepalived_auth_pass',
  unicast_peer: 'keepalived_unicast',
  track_script: 'keepalived_check_interval',
  vrrp_script: 'keepalived_check_interval',
};

/** Keywords that each group of addresses sets itself. */
const PER_GROUP: ReadonlySet<string> = new Set(['priority', 'virtual_router_id']);

/** Checks the configuration that the role would write, by a simulation of VRRP. */
export function lintKeepalived(uses: readonly Use[]): readonly Finding[] {
  // A host has only one configuration: that of the last play.
  const sites = new Map(uses.flatMap((use) => use.hosts.map((host) => [host.name, siteOf(use, host)])));
  const each = uses.flatMap((use) =>
    use.hosts.flatMap((host) => [
      ...tooOld(use, host),
      ...vipOutsideSubnet(use, host),
      ...wrongCheckPort(use, host),
    ]),
  );
  return [...lintVrrp([...sites.values()]), ...each];
}

/** The VRRP rules whose errors leave a virtual IP on no host or on several, even if nothing fails. */
const OUTAGE_RULES: readonly string[] = ['vip-held-twice', 'vrrp-router-id-twice', 'vrrp-disagree'];

/** The lint errors that mean a certain outage. They stop a run. */
export function certainOutages(use: Use): readonly Finding[] {
  // The validation of the variables covers the generated instances, so only custom instances need the parser.
  const hasCustom = use.hosts.some(({ vars }) => vars.keepalived_extra_config !== undefined);
  const vrrp = hasCustom ? lintAgreement(use.hosts.map((host) => siteOf(use, host))) : [];
  return [
    ...use.hosts.flatMap((host) => wrongCheckPort(use, host)),
    ...vrrp.filter(({ severity, rule }) => severity === 'error' && OUTAGE_RULES.includes(rule)),
  ];
}

/** Generates the host's configuration and parses it, so that the simulation uses exactly what would be written. */
function siteOf(use: Use, host: RoleHost<KeepalivedVars>): Site {
  const { vars, name, address } = host;
  const order = priorities(use.hosts);
  const config = keepalivedConfig(vars, {
    routerId: vars.keepalived_router_id ?? name,
    // Only known on the host. The placeholder is the same for all hosts.
    interface: vars.keepalived_interface ?? 'auto',
    instances: instancesOn(name, vars, order),
    unicast: vars.keepalived_unicast
      ? {
          own: address,
          peers: use.hosts.filter((other) => other.name !== name).map((other) => other.address),
        }
      : undefined,
    rank: rankOf(name, order),
  });
  const auth = parseKeepalived(keepalivedAuth(vars.keepalived_auth_pass).reveal(), 'auth.conf');
  const included = (statements: readonly Statement[]): readonly Statement[] =>
    statements.flatMap((each) =>
      each.keyword === 'include' ? auth : [{ ...each, block: included(each.block) }],
    );
  const statements = included(parseKeepalived(config, 'keepalived.conf'));
  const further = new Set(
    statements
      .filter(({ keyword, args }) => keyword === 'vrrp_instance' && args[0] !== MAIN)
      .flatMap((instance) => [instance, ...instance.block]),
  );
  return readSite(name, statements, (statement) => use.at(name, variableOf(statement, further)));
}

/** The variable that a statement comes from. Further groups of addresses are configured in keepalived_instances. */
function variableOf(statement: Statement, further: ReadonlySet<Statement>): string {
  const { keyword } = statement;
  if (further.has(statement) && (PER_GROUP.has(keyword) || !(keyword in VARIABLES)))
    return 'keepalived_instances';
  return VARIABLES[keyword] ?? 'keepalived_vips';
}

/** The check must use the port on which HAProxy answers. Otherwise no host ever takes the addresses. */
function wrongCheckPort(use: Use, host: RoleHost<KeepalivedVars>): readonly Finding[] {
  const isProxy = statusOf(host, HAPROXY) !== 'absent' && managesHaproxy(host);
  const healthPort = host.setting(haproxySettings, 'haproxy_health_port');
  const checked = checkPort(host);
  if (!isProxy || wantedHealthPorts(host).includes(checked)) return [];
  return [
    {
      ...use.at(host.name, 'keepalived_check_port'),
      severity: 'error',
      rule: 'check-port-wrong',
      what: `Keepalived checks HAProxy on port ${checked}, but HAProxy answers on ${healthPort}`,
      why: 'every check fails, every host is in FAULT, and no host has the virtual IPs',
      next: `set keepalived_check_port: ${healthPort}`,
    },
  ];
}

/** A host can announce an address outside its networks, but no packets would arrive. */
function vipOutsideSubnet(use: Use, host: RoleHost<KeepalivedVars>): readonly Finding[] {
  const { name, vars } = host;
  const network = networkOf(host);
  const address = network ?? givenAddress(host) ?? host.address;
  const device = vars.keepalived_interface ?? 'another interface';
  const known = [address, host.address];
  return instancesOf(vars).flatMap(({ name: instance, vips }) => {
    const stray = vips.find(
      (vip) =>
        vip.includes('/') &&
        !known.some((each) => sharesNetwork(vip, each)) &&
        !(network && sharesNetwork(network, vip)),
    );
    if (stray === undefined || !(network || isIPv4(address)) || stray.endsWith('/32')) return [];
    return {
      ...use.at(name, instance === MAIN ? 'keepalived_vips' : 'keepalived_instances'),
      severity: 'hint',
      rule: 'vip-outside-subnet',
      what: `the virtual IP ${stray} is in no network that the inventory gives the proxies`,
      why: `${name} has the ${network ? 'cluster network' : 'address'} ${address}: other machines and the router look for ${stray.replace(/\/.*/, '')} in another network, unless ${device} has an address in it`,
      next: 'if the proxies have an interface in its subnet, do nothing: site.ts checks that; otherwise correct the address',
    };
  });
}

/** A run still tries it: Keepalived tests each configuration before it is used. */
function tooOld(use: Use, { name, vars }: RoleHost<KeepalivedVars>): readonly Finding[] {
  const oldest = '2.0.18';
  if (vars.keepalived_install !== 'source' || compareVersions(vars.keepalived_version, oldest) >= 0)
    return [];
  return [
    {
      ...use.at(name, 'keepalived_version'),
      severity: 'error',
      rule: 'keepalived-too-old',
      what: `Keepalived ${vars.keepalived_version} is too old`,
      why: 'it may not know the options and keywords that the role uses',
      next: `set keepalived_version to ${oldest} or later`,
    },
  ];
}
