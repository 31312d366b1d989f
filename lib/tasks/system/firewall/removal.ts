// The rules of a task as resources of a `pruned` block.
import type { Removable } from '../../../model/resources/removable.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { choose, type Plan, planOf, refuseLockout } from './plan.ts';
import { parseRichRule } from './rich-rule.ts';
import { decidingRule, type Edit, isInNetwork, isWithin, trafficText } from './rules.ts';
import { chainsFor, type Firewall } from './state.ts';
import { type FirewallWant, trafficOf } from './want.ts';

type Firewalls = readonly Firewall[];

export interface RuleRemoval {
  readonly label: string;
  readonly rule: FirewallWant;
  /** The host's firewall tasks. The rule may be the one that satisfies them, as a range does for its ports. */
  readonly listed: readonly FirewallWant[];
}

/** One for each port or service and each address, for each source of a zone, and for a rich rule. */
export function removableRules(want: FirewallWant): readonly Removable<Firewalls>[] {
  const { backend, zone, direction, state, protocol, richRule, sources = [] } = want;
  const item = (text: string, own: FirewallWant, id = text): Removable<Firewalls> => {
    const rule = { backend, zone, direction, state, ...own };
    const named = (what: string) =>
      `firewall ${state === 'closed' ? 'deny ' : ''}rule ${what}${zone ? ` in the zone ${zone}` : ''}`;
    const isCreated = (_: unknown, installed: Firewalls) =>
      orUndefined(() => withdrawal(installed, rule))?.edits.length === 0;
    return { type: 'firewall', names: [named(id)], label: named(text), want: rule, isCreated };
  };
  return [
    ...trafficOf(want).map((traffic) =>
      item(trafficText(traffic, direction === 'out'), {
        ...(traffic.service
          ? { service: traffic.service.name }
          : { protocol, port: traffic.ports?.join('-') }),
        [direction === 'out' ? 'to' : 'from']: traffic.from,
      }),
    ),
    ...[sources].flat().map((source) => item(`source ${source}`, { sources: source })),
    ...(richRule === undefined ? [] : [item(`'${richRule}'`, { richRule }, parseRichRule(richRule).key)]),
  ];
}

function withdrawal(installed: Firewalls, rule: FirewallWant): Plan {
  const firewall = { ...choose(installed, rule), ssh: undefined };
  return planOf([firewall], { ...rule, state: 'absent' }, rule.state !== 'closed');
}

/** Also adds the rules that the listed tasks need without this one. @throws Error if it would lock the run out */
export function removalPlan(installed: Firewalls, { rule, listed }: RuleRemoval): Plan {
  let { before, after, edits } = withdrawal(installed, rule);
  for (const want of edits.length > 0 ? listed : []) {
    // A task of a later step may not be satisfied, or not be possible, yet.
    if (orUndefined(() => planOf([before], want))?.edits.length !== 0) continue;
    const repair = planOf([after], { ...want, enabled: undefined });
    const except = (some: readonly Edit[], others: readonly Edit[]) =>
      some.filter((edit) => !others.some((other) => idOf(other) === idOf(edit)));
    const [added, removed] = [except(repair.edits, edits), except(edits, repair.edits)];
    // firewalld does not add a port while a range contains it.
    edits = after.backend === 'ufw' ? [...added, ...removed] : [...removed, ...added];
    after = repair.after;
  }
  const original = choose(installed, rule);
  const plan = { before: original, after: { ...after, ssh: original.ssh }, edits, turns: false };
  refuseLockout(plan);
  return plan;
}

const idOf = ({ rule, chain }: Edit): string => String([chain.name, chain.isPermanent, rule.words]);

/** Names the traffic that still passes through another rule for the same senders, which no task lists. */
export function remainingAccess(installed: Firewalls, { rule, listed }: RuleRemoval): readonly string[] {
  const { after } = withdrawal(installed, rule);
  const opened = listed
    .filter(({ state = 'open' }) => state === 'open')
    .flatMap((want) => trafficOf(want, after.trafficOf));
  return (rule.state === 'closed' ? [] : trafficOf(rule, after.trafficOf)).flatMap((traffic) => {
    const [chain] = chainsFor(after, traffic.from, rule);
    const from = traffic.from ?? (after.backend === 'ufw' ? chain?.sources[0] : undefined);
    const other = chain && decidingRule(chain, { ...traffic, from });
    return other?.allows && isInNetwork(other.from, from) && !opened.some((each) => isWithin(traffic, each))
      ? `${trafficText(traffic)} stays open, because a rule that no task lists allows it: remove that rule on the host`
      : [];
  });
}
