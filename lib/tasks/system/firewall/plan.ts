import { failedError } from '../../../util/errors.ts';
import { Draft } from './draft.ts';
import { attribute, parseRichRule, richRules } from './rich-rule.ts';
import {
  type Edit,
  hasOverlap,
  isInNetwork,
  isOpen,
  isSame,
  type Rule,
  type Traffic,
  trafficText,
} from './rules.ts';
import { BACKENDS, chainsFor, type Firewall } from './state.ts';
import { type FirewallWant, portsOf, trafficOf } from './want.ts';

export interface Plan {
  readonly before: Firewall;
  readonly after: Firewall;
  readonly edits: readonly Edit[];
  /** Whether the firewall is turned on or off. */
  readonly turns: boolean;
}

/**
 * @param allows false if `absent` is for a deny rule
 * @throws Error if the wanted state is impossible, or would lock the run out
 */
export function planOf(installed: readonly Firewall[], want: FirewallWant, allows = true): Plan {
  const { enabled, policy } = want;
  const before = choose(installed, want);
  refuseUnsupported(before, want);
  const bound = before.chains.find(
    ({ name, interfaces }) => interfaces.length > 0 && name !== before.defaultZone,
  );
  const { beside, ...rest } = before;
  const drafts = new Map(
    before.chains.map((chain) => [chain, new Draft(chain, BACKENDS[before.backend], want, beside)]),
  );
  const each = (all: readonly Traffic[], change: (draft: Draft, traffic: Traffic) => void) => {
    for (const traffic of all) {
      if (bound && before.lacksIp && want.zone === undefined)
        throw new Error(
          `finding the clients of the zone ${bound.name} needs ip: install iproute2 (Red Hat: iproute), or set zone`,
        );
      const chains = chainsFor(before, traffic.from, want);
      if (chains.length === 0)
        throw new Error(`ufw has no rules for ${traffic.from}: set IPV6=yes in /etc/default/ufw`);
      for (const [chain, draft] of drafts) {
        const from = traffic.from ?? (before.backend === 'ufw' ? chain.sources[0] : undefined);
        if (chains.includes(chain)) change(draft, { ...traffic, from });
      }
    }
  };
  const lookup = (name: string) => serviceOf(before, name);
  if (policy) each([{}], (draft) => draft.setPolicy(policy === 'open'));
  const how = want.state === 'closed' ? 'close' : want.state === 'absent' ? 'withdraw' : 'open';
  each(trafficOf(want, lookup), (draft, traffic) => draft[how](traffic, allows));
  if (want.exclusive) {
    const senders = [want.from ?? []].flat();
    each(portsOf(want, lookup), (draft, traffic) => draft.closeToOthers(traffic, senders));
    each(trafficOf(want, lookup), (draft, traffic) => draft.open(traffic));
  }
  const isPresent = want.state !== 'absent';
  for (const source of [want.sources ?? []].flat()) each([{}], (draft) => draft.setSource(source, isPresent));
  if (want.richRule !== undefined) {
    const { text } = parseRichRule(want.richRule);
    const rules = isPresent ? decisionsOf(text, before) : [];
    each([{}], (draft) => draft.setRichRule(text, rules, isPresent));
  }
  const [isRunning, isEnabled] = [enabled ?? before.isRunning, enabled ?? before.isEnabled];
  const plan = {
    before,
    after: { ...rest, isRunning, isEnabled, chains: [...drafts.values()].map(({ chain }) => chain) },
    // The policy comes last, so that an interrupted run does not leave the task's ports closed.
    edits: [...drafts.values()]
      .flatMap(({ edits }) => edits)
      .sort((a, b) => Number(a.how === 'policy') - Number(b.how === 'policy')),
    turns: isRunning !== before.isRunning || isEnabled !== before.isEnabled,
  };
  refuseLockout(plan);
  return plan;
}

export function choose(installed: readonly Firewall[], { backend }: FirewallWant): Firewall {
  const named = installed.filter((each) => each.backend === (backend ?? each.backend));
  const running = named.filter(({ isRunning }) => isRunning);
  const [first, second] = running.length > 0 ? running : named;
  if (first === undefined)
    throw new Error(
      `${backend ? `${backend} is not` : 'neither firewalld nor ufw is'} installed: add packages({ names: '${backend ?? 'ufw'}' }) before it`,
    );
  if (second) throw new Error(`firewalld and ufw are both ${first.isRunning ? 'on' : 'off'}: set backend`);
  return first;
}

function refuseUnsupported(firewall: Firewall, want: FirewallWant): void {
  const { backend, chains } = firewall;
  const { zone, direction, comment, policy, richRule, sources = [], state } = want;
  if (zone !== undefined && (backend === 'ufw' || !chains.some(({ name }) => name === zone)))
    throw new Error(`${backend} has no zone '${zone}': remove zone, or use one of firewall-cmd --get-zones`);
  if (backend === 'ufw') {
    if (richRule !== undefined) throw new Error('ufw has no rich rules: use port, service and from');
    return;
  }
  if (direction === 'out')
    throw new Error('the zones of firewalld filter no outgoing traffic: remove direction');
  if (comment !== undefined) throw new Error('the rules of firewalld have no comments: remove comment');
  const other = chainsFor(firewall, undefined, want).find(
    ({ allows }) => policy && allows !== (policy === 'open'),
  );
  if (other)
    throw new Error(
      `the zone ${other.name} is not ${policy}: firewalld changes that only with --set-target and a reload`,
    );
  for (const from of state === 'absent' ? [] : [sources].flat()) {
    const taken = chains.find(
      (chain) => chain.name !== zone && chain.sources.some((each) => isSame({ from: each }, { from })),
    );
    if (taken)
      throw new Error(`${from} is a source of the zone ${taken.name}: remove it there with state: 'absent'`);
  }
}

export function serviceOf(firewall: Firewall, name: string): readonly Traffic[] {
  const parts = firewall.trafficOf(name);
  if (parts.length > 0) return parts;
  const list = firewall.backend === 'ufw' ? 'ufw app list or /etc/services' : 'firewall-cmd --get-services';
  throw new Error(`${firewall.backend} has no service '${name}' with ports: use one of ${list}`);
}

/** What a new rich rule allows or denies. If it is for all senders but some, that matters for the run's own address. */
function decisionsOf(text: string, firewall: Firewall): readonly Rule[] {
  const rules = richRules(text, (name) => serviceOf(firewall, name)[0]?.service);
  const except = attribute(text, 'source NOT address');
  const from = firewall.ssh?.from;
  if (except === undefined || from === undefined || isInNetwork(from, except)) return rules;
  const own = rules.filter((rule) => isInNetwork(from, rule.from));
  return [...rules, ...own.map((rule) => ({ ...rule, from, isConditional: false }))];
}

/** The open connection would survive, so nobody would notice before the next login. */
export function refuseLockout({ before, after, edits, turns }: Plan): void {
  const { ssh } = after;
  if (ssh === undefined) return;
  const admits = (firewall: Firewall) => {
    const chains = chainsFor(firewall, ssh.from);
    return chains.length > 0 && chains.every((chain) => isOpen(chain, ssh));
  };
  const chains = chainsFor(after, ssh.from);
  const narrows = edits.some(
    ({ how, rule, chain }) =>
      (how === 'remove' || how === 'prepend') &&
      !rule.isEntry &&
      rule.allows === (how === 'remove') &&
      hasOverlap(rule, ssh) &&
      !chain.isOutgoing &&
      chains.some(({ name }) => name === chain.name),
  );
  if (admits(after) || !(narrows || admits(before) || (turns && after.isRunning))) return;
  const port = ssh.ports?.[0];
  throw failedError(`the change would close the SSH port of this run: ${trafficText(ssh)}`, {
    why: 'the next login would fail, so nothing was changed',
    next: narrows
      ? `connect through another port; or keep this source address allowed: firewall({ port: ${port}, from: '${ssh.from}', exclusive: true })`
      : `add firewall({ port: ${port} }) before it`,
  });
}
