import type { Finding } from '../../../lib/index.ts';
import { isVip, sharesNetwork } from '../../domain/keepalived/addresses.ts';
import { withoutPrefix } from '../../domain/keepalived/deployed.ts';
import type { Instance, Site } from '../../domain/keepalived/model.ts';

/** The number of password characters that VRRP version 2 transmits. */
const AUTH_LENGTH = 8;

/** Checks the settings that must be equal on all hosts, and those that must differ. */
export function lintAgreement(sites: readonly Site[]): readonly Finding[] {
  const instances = sites.flatMap((site) => site.instances);
  return [
    ...sites.flatMap((site, index) => sameRouterName(site, sites.slice(0, index))),
    ...sites.flatMap(noScriptSecurity),
    ...instances.flatMap(longPassword),
    ...instances.flatMap((instance, index) => comparePairs(instance, instances.slice(0, index))),
  ];
}

function sameRouterName(site: Site, before: readonly Site[]): readonly Finding[] {
  const twin = before.find(({ routerName }) => routerName !== undefined && routerName === site.routerName);
  if (twin === undefined) return [];
  return [
    {
      ...site.at('router_id'),
      severity: 'warning',
      rule: 'router-id-same',
      what: `two hosts have the router_id ${site.routerName}`,
      why: 'router_id identifies the host in mails and logs: you could not tell the hosts apart',
      next: 'set router_id to a different name on each host, such as its host name',
    },
  ];
}

function noScriptSecurity(site: Site): readonly Finding[] {
  const scripts = site.instances.flatMap(({ watches }) => watches).filter(({ isScript }) => isScript);
  if (site.scriptSecurity || scripts.length === 0) return [];
  return [
    {
      ...site.at('enable_script_security'),
      severity: 'hint',
      rule: 'script-security',
      what: 'scripts run without enable_script_security',
      why: 'if there is no user keepalived_script, they run as root, even if other users can modify them',
      next: 'set enable_script_security and script_user in global_defs',
    },
  ];
}

function longPassword(instance: Instance): readonly Finding[] {
  const length = instance.authPass?.length ?? 0;
  if (length <= AUTH_LENGTH) return [];
  return [
    {
      ...instance.at('auth_pass'),
      severity: 'warning',
      rule: 'auth-pass-long',
      what: `auth_pass has ${length} characters, but only the first ${AUTH_LENGTH} are used`,
      why: 'VRRP ignores the rest, so passwords with the same beginning are equal; it sends them in the clear',
      next: `use a password of at most ${AUTH_LENGTH} characters`,
    },
  ];
}

function comparePairs(instance: Instance, before: readonly Instance[]): readonly Finding[] {
  const sharing = before.filter(({ vips }) => vips.some((vip) => hasVip(instance, vip)));
  const otherRouter = sharing.find(({ routerId }) => routerId !== instance.routerId);
  const sameId = before.find(
    (other) =>
      other.routerId === instance.routerId && !sharing.includes(other) && mayHearEachOther(instance, other),
  );
  const peer = sharing.find(({ routerId }) => routerId === instance.routerId);
  return [
    ...(otherRouter ? [differentIds(instance, otherRouter)] : []),
    ...(sameId ? [reusedId(instance, sameId)] : []),
    ...(peer ? differences(instance, peer) : []),
  ];
}

function differentIds(instance: Instance, other: Instance): Finding {
  return {
    ...instance.at('virtual_router_id'),
    hosts: [other.host, instance.host],
    severity: 'error',
    rule: 'vip-held-twice',
    what: `the address ${shared(instance, other)} belongs to two virtual routers, ${other.routerId} and ${instance.routerId}`,
    why: 'instances with different ids ignore each other, so that both hold the address at the same time',
    next: 'use the same virtual_router_id on all hosts that share an address',
  };
}

function reusedId(instance: Instance, other: Instance): Finding {
  const near = instance.vips.some((vip) => other.vips.some((each) => sharesNetwork(vip, each)));
  return {
    ...instance.at('virtual_router_id'),
    hosts: [...new Set([other.host, instance.host])],
    severity: near || instance.host === other.host ? 'error' : 'hint',
    rule: 'vrrp-router-id-twice',
    what: `virtual_router_id ${instance.routerId} is used for ${other.vips.join(', ')} and for ${instance.vips.join(', ')}`,
    why: `on the same network they treat each other's advertisements as their own, and one of them gets no address${near ? '' : ' (on different networks this is no problem)'}`,
    next: 'use a different id for each group of addresses',
  };
}

function differences(instance: Instance, other: Instance): readonly Finding[] {
  const parts: readonly [string, string, string, boolean][] = [
    ['advert_int', String(other.advert), String(instance.advert), other.advert === instance.advert],
    ['auth_pass', 'one value', 'another', effectivePassword(other) === effectivePassword(instance)],
    [
      'unicast_peer',
      other.unicast ? 'set' : 'missing',
      instance.unicast ? 'set' : 'missing',
      other.unicast === instance.unicast,
    ],
    [
      'virtual_ipaddress',
      other.vips.join(' '),
      instance.vips.join(' '),
      vipList(other) === vipList(instance),
    ],
  ];
  return parts.flatMap(([keyword, theirs, ours, agrees]) =>
    agrees
      ? []
      : [
          {
            ...(keyword === 'unicast_peer' && other.unicast ? other : instance).at(keyword),
            hosts: [other.host, instance.host],
            severity: 'error' as const,
            rule: 'vrrp-disagree',
            what: `${keyword} differs: ${theirs} on ${other.host}, ${ours} on ${instance.host}`,
            why: 'each host drops the advertisements of the other, assumes that it is dead, and takes the address too',
            next: `use the same ${keyword} on both`,
          },
        ],
  );
}

/** Whether an instance has the address, with any prefix. */
export function hasVip({ vips }: Instance, vip: string): boolean {
  return vips.some((own) => withoutPrefix(own) === withoutPrefix(vip));
}

function shared(a: Instance, b: Instance): string {
  const [vip] = a.vips.filter((own) => hasVip(b, own)).map(withoutPrefix);
  return vip ?? 'no address';
}

/** Whether the instances may be in the same network. Compares the interface names. */
function mayHearEachOther(a: Instance, b: Instance): boolean {
  return (
    a.interface === b.interface && [...a.vips, ...b.vips].every((vip) => isVip(vip) || vip.includes(':'))
  );
}

function effectivePassword({ authPass }: Instance): string | undefined {
  return authPass?.slice(0, AUTH_LENGTH);
}

function vipList({ vips }: Instance): string {
  return vips.map(withoutPrefix).toSorted().join(' ');
}
