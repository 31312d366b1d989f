import type { Finding } from '../../../lib/index.ts';
import { withoutPrefix } from '../../domain/keepalived/deployed.ts';
import type { Instance, Site, Watch } from '../../domain/keepalived/model.ts';
import { hasVip, lintAgreement } from './agreement.ts';
import { announcedPriority, electHolder, explainPriority, type Failures, proxyWatches } from './simulate.ts';

/** A failover that takes longer than this many seconds is reported. */
const MAX_SECONDS = 15;

/** Checks how the configurations of all hosts work together. */
export function lintVrrp(sites: readonly Site[]): readonly Finding[] {
  const instances = sites.flatMap((site) => site.instances);
  return [...lintAgreement(sites), ...groupsOf(instances).flatMap(lintGroup)];
}

/** Groups the instances that share a router id and an address. Each group elects one holder. */
export function groupsOf(instances: readonly Instance[]): readonly (readonly Instance[])[] {
  const groups: Instance[][] = [];
  for (const instance of instances) {
    const group = groups.find((members) =>
      members.some(
        ({ routerId, vips }) => routerId === instance.routerId && vips.some((vip) => hasVip(instance, vip)),
      ),
    );
    if (group) group.push(instance);
    else groups.push([instance]);
  }
  return groups;
}

function lintGroup(members: readonly Instance[]): readonly Finding[] {
  const holder = electHolder(members, {});
  if (holder === undefined) return [];
  if (members.length === 1) return [onlyHolder(holder)];
  return [
    ...order(members, holder),
    ...possibleHolders(members, holder)
      .flatMap((first) => proxyDies(members, first))
      .slice(0, 1),
    ...movesBack(members, holder),
    ...members.flatMap(slowFailover),
  ];
}

function onlyHolder(holder: Instance): Finding {
  return {
    ...holder.at('virtual_ipaddress'),
    severity: 'warning',
    rule: 'vip-alone',
    what: `only ${holder.host} can hold ${vipsOf(holder)}`,
    why: 'no other host has an instance with the same virtual_router_id and address: when this host fails, nothing takes over',
    next: 'run Keepalived on a second proxy, with the same virtual_router_id and virtual_ipaddress',
  };
}

function order(members: readonly Instance[], holder: Instance): readonly Finding[] {
  const twin = members.find(
    (each) => each !== holder && announcedPriority(each, {}) === announcedPriority(holder, {}),
  );
  const mastersBelow = members.filter((each) => each.state === 'MASTER' && each !== holder);
  return [
    ...(twin
      ? [
          {
            ...twin.at('priority'),
            severity: 'warning' as const,
            rule: 'vrrp-same-priority',
            what: `${holder.host} and ${twin.host} have the same priority`,
            why: `both announce ${explainPriority(holder, {})}: their own addresses decide which of them holds ${vipsOf(holder)}, which is probably not intended`,
            next: 'give each host a different priority',
          },
        ]
      : []),
    ...mastersBelow.map((master) => ({
      ...master.at('state'),
      severity: 'warning' as const,
      rule: 'vrrp-master-not-highest',
      what: `${master.host} starts as MASTER, but ${holder.host} has the higher priority`,
      why: `${master.host} announces ${explainPriority(master, {})}, ${holder.host} ${explainPriority(holder, {})}: at each start the address moves twice`,
      next: 'set state BACKUP on every host',
    })),
    ...members.filter(({ hasNopreempt, nopreempt }) => hasNopreempt && !nopreempt).map(ignoredNopreempt),
  ];
}

function ignoredNopreempt(instance: Instance): Finding {
  return {
    ...instance.at('nopreempt'),
    severity: 'warning',
    rule: 'vrrp-nopreempt-ignored',
    what: `nopreempt has no effect on ${instance.host}`,
    why: 'Keepalived ignores it with state MASTER or priority 255',
    next: 'set state BACKUP and a priority below 255 on every host',
  };
}

/** The instances that can hold the address when nothing has failed. With nopreempt the first one keeps it. */
function possibleHolders(members: readonly Instance[], highest: Instance): readonly Instance[] {
  return [highest, ...members.filter((each) => each !== highest && electHolder(members, {}, each) === each)];
}

/** Simulates that HAProxy dies on the holder, then on the next one, until it works on only one host. */
function proxyDies(members: readonly Instance[], first: Instance): readonly Finding[] {
  const dead: string[] = [];
  let holder = first;
  while (dead.length < members.length - 1) {
    dead.push(holder.host);
    const next = electHolder(members, { dead }, holder);
    if (next === undefined || dead.includes(next.host)) return [neverMoves(members, holder, { dead }, next)];
    holder = next;
  }
  return [];
}

function neverMoves(
  members: readonly Instance[],
  holder: Instance,
  failures: Failures,
  next: Instance | undefined,
): Finding {
  const watches = proxyWatches(holder);
  const others = members.filter(({ host }) => !failures.dead?.includes(host));
  const before = failures.dead && failures.dead.length > 1 ? ' too' : '';
  const ends =
    next === holder || next === undefined
      ? 'never moves'
      : `moves to ${next.host}, where HAProxy is dead too,`;
  return {
    ...(watches[0] ? holder.at('priority') : holder.at('track_script')),
    hosts: [holder.host, ...others.map(({ host }) => host)],
    severity: 'error',
    rule: 'vip-never-moves',
    what: `the VIP ${vipsOf(holder)} ${ends} when HAProxy dies on ${holder.host}${before}`,
    ...reasons(holder, others, watches, failures),
  };
}

function reasons(
  holder: Instance,
  others: readonly Instance[],
  watches: readonly Watch[],
  failures: Failures,
): Pick<Finding, 'why' | 'next'> {
  if (watches.length === 0) {
    return {
      why: `nothing on ${holder.host} checks HAProxy: the instance tracks no script and no process`,
      next: 'track a script without a weight that fails while HAProxy does not answer',
    };
  }
  const next =
    'remove `weight`, so that a failed check is a FAULT: the host releases the address, and can take it again when HAProxy works';
  const rest = others.map((other) => `${other.host} ${explainPriority(other, failures)}`).join(', ');
  const figures = `then ${holder.host} announces ${explainPriority(holder, failures)}, ${rest}`;
  const waiting = others.filter(
    (other) =>
      other.nopreempt &&
      (announcedPriority(other, failures) ?? 0) > (announcedPriority(holder, failures) ?? 0),
  );
  if (waiting.length > 0) {
    const names = waiting.map(({ host }) => host).join(' and ');
    return {
      why: `${figures}: that would be enough, but with nopreempt ${names} never takes over from a host that still sends advertisements`,
      next,
    };
  }
  const [watch] = watches;
  const effect =
    watch && watch.weight > 0
      ? `weight ${watch.weight} of ${watch.name} is added while the check succeeds, but a failed check does not reduce the priority`
      : `weight ${watch?.weight} of ${watch?.name} is too small`;
  return { why: `${figures}; the address moves only to a host with a higher priority: ${effect}`, next };
}

/** Finds cases where the address moves back automatically, which disconnects all clients a second time. */
function movesBack(members: readonly Instance[], first: Instance): readonly Finding[] {
  const cases: readonly [Failures, string][] = [
    [{ dead: [first.host] }, 'HAProxy works again'],
    [{ gone: [first.host] }, 'the host or its Keepalived runs again'],
  ];
  const moved = cases.find(([failures]) => {
    const other = electHolder(members, failures, first);
    return other !== undefined && other !== first && electHolder(members, {}, other) === first;
  });
  if (moved === undefined) return [];
  const [failures, when] = moved;
  const watch = proxyWatches(first)[0];
  const flaps = failures.dead !== undefined && watch?.rise === 1 && watch.fall === 1;
  return [
    {
      ...first.at('priority'),
      severity: flaps ? 'warning' : 'hint',
      rule: 'vip-returns',
      what: `the VIP ${vipsOf(first)} moves back to ${first.host} as soon as ${when}`,
      why: flaps
        ? `one failed check moves it and one successful check moves it back, possibly every ${watch.interval} s; each move disconnects all clients`
        : 'each move disconnects all clients, and this one is unnecessary',
      next: `set state BACKUP and nopreempt on every host${flaps ? ', and fall 2 and rise 2 for the check' : ''}; with nopreempt the check must have no weight`,
    },
  ];
}

function slowFailover(instance: Instance): readonly Finding[] {
  const seconds = Math.max(0, ...proxyWatches(instance).map(({ fall, interval }) => fall * interval));
  const crash = 3 * instance.advert;
  if (Math.max(seconds, crash) <= MAX_SECONDS) return [];
  return [
    {
      ...instance.at(seconds > crash ? 'track_script' : 'advert_int'),
      severity: 'hint',
      rule: 'vip-slow',
      what: `clients wait ${Math.max(seconds, crash)} s or more until the VIP ${vipsOf(instance)} moves`,
      why: `Keepalived detects a dead HAProxy after ${seconds} s (fall × interval), and a dead host after ${crash} s (3 × advert_int)`,
      next: 'use advert_int 1, and a check with interval 2 and fall 2',
    },
  ];
}

function vipsOf({ vips }: Instance): string {
  return vips.map(withoutPrefix).join(', ');
}
