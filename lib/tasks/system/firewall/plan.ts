import { PlayError } from '../../../util/errors.ts';
import { Draft } from './draft.ts';
import { type Edit, hasOverlap, isOpen, type Traffic, trafficText } from './rules.ts';
import { BACKENDS, chainsFor, type Firewall } from './state.ts';
import { type FirewallWant, portsOf, trafficOf } from './want.ts';

export interface Plan {
  readonly before: Firewall;
  readonly after: Firewall;
  readonly edits: readonly Edit[];
  /** Whether the firewall is turned on or off. */
  readonly turns: boolean;
}

/** @throws Error if the wanted state is impossible, or would lock the run out */
export function planOf(installed: readonly Firewall[], want: FirewallWant): Plan {
  const { zone, enabled } = want;
  const before = choose(installed, want);
  if (zone !== undefined && (before.backend === 'ufw' || !before.chains.some(({ name }) => name === zone)))
    throw new Error(
      `${before.backend} has no zone '${zone}': remove zone, or use one of firewall-cmd --get-zones`,
    );
  const drafts = new Map(before.chains.map((chain) => [chain, new Draft(chain, BACKENDS[before.backend])]));
  const each = (all: readonly Traffic[], change: (draft: Draft, traffic: Traffic) => void) => {
    for (const traffic of all) {
      const chains = chainsFor(before, traffic.from, zone);
      if (chains.length === 0)
        throw new Error(`ufw has no rules for ${traffic.from}: set IPV6=yes in /etc/default/ufw`);
      for (const [chain, draft] of drafts) {
        const from = traffic.from ?? (before.backend === 'ufw' ? chain.sources[0] : undefined);
        if (chains.includes(chain)) change(draft, { ...traffic, from });
      }
    }
  };
  each(trafficOf(want), (draft, traffic) =>
    want.state === 'closed' ? draft.close(traffic) : draft.open(traffic),
  );
  if (want.exclusive) {
    const senders = [want.from ?? []].flat();
    each(portsOf(want), (draft, traffic) => draft.closeToOthers(traffic, senders));
    each(trafficOf(want), (draft, traffic) => draft.open(traffic));
  }
  const [isRunning, isEnabled] = [enabled ?? before.isRunning, enabled ?? before.isEnabled];
  const plan = {
    before,
    after: { ...before, isRunning, isEnabled, chains: [...drafts.values()].map(({ chain }) => chain) },
    edits: [...drafts.values()].flatMap(({ edits }) => edits),
    turns: isRunning !== before.isRunning || isEnabled !== before.isEnabled,
  };
  refuseLockout(plan);
  return plan;
}

function choose(installed: readonly Firewall[], { backend }: FirewallWant): Firewall {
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

/** The open connection would survive, so nobody would notice before the next login. */
function refuseLockout({ after, edits, turns }: Plan): void {
  const { ssh } = after;
  if (ssh === undefined) return;
  const chains = chainsFor(after, ssh.from);
  const narrows = edits.some(
    ({ how, rule, chain }) =>
      rule.allows === (how === 'remove') &&
      hasOverlap(rule, ssh) &&
      chains.some(({ name }) => name === chain.name),
  );
  if (!narrows && !(turns && after.isRunning)) return;
  if (chains.length > 0 && chains.every((chain) => isOpen(chain, ssh))) return;
  const port = ssh.ports?.[0];
  throw new PlayError({
    kind: 'failed',
    what: `the change would close the SSH port of this run: ${trafficText(ssh)}`,
    why: 'the next login would fail, so nothing was changed',
    next: narrows
      ? `connect through another port; or keep this sender: firewall({ port: ${port}, from: '${ssh.from}', exclusive: true })`
      : `add firewall({ port: ${port} }) before it`,
  });
}
