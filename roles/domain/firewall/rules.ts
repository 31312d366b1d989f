import { type Change, type FirewallWant, firewall, type HostView, type Task } from '../../../lib/index.ts';
import { type HostItem, madeOnHost } from '../ownership/on-host.ts';

/** The task for an opening, which records the rules that it adds. */
export function recordedFirewall(host: HostView, want: FirewallWant): Task {
  return madeOnHost(
    host,
    firewall(want),
    (change) => change.from === 'no rule' && change.to === 'allow' && ruleIn(change),
    (change) => change.from === 'allow' && change.to === 'no rule' && ruleIn(change),
  );
}

/** The rules that an opening needs. */
export function rulesOf({ port, from }: FirewallWant): readonly HostItem[] {
  return [port].flat().flatMap((each) => [from].flat().map((sender) => rule(each?.toString(), sender)));
}

function ruleIn({ what }: Change): HostItem | undefined {
  const [found, port, from] = /^(?:([\d-]+)\/tcp|vrrp)(?: from (\S+))?(?= in the zone |$)/.exec(what) ?? [];
  return found === undefined ? undefined : rule(port, from);
}

function rule(port: string | undefined, from: string | undefined): HostItem {
  return { what: 'firewall rule', port, from: from?.endsWith('/0') ? undefined : from };
}
