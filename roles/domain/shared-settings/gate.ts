import { defineHandoff, type Gate, type GateContext, type HostView } from '../../../lib/index.ts';
import { few } from '../few.ts';
import { uniqueHosts } from '../per-host.ts';
import { statusOf } from '../role-parts.ts';
import { workingCommand } from './advice.ts';
import { Comparison, type Conflict, type Selection } from './compare.ts';
import { siteOf } from './relations.ts';
import { SHARED_SETTINGS } from './table.ts';

const isCompared = defineHandoff<boolean>({
  name: 'comparison of shared settings',
  from: 'the preflight of the first play',
  scope: 'run',
});

/** Rejects a run that would change only one side of a shared setting. Every role that writes such a setting has this gate. */
export const sharedSettings: Gate = {
  name: 'all hosts and roles agree on their shared settings',
  at: ['preflight'],
  check: compare,
};

async function compare(context: GateContext): Promise<readonly string[]> {
  // One comparison covers all plays. Their preflights start together, so the mark is set before anything is awaited.
  const isDone = context.received(isCompared, () => false);
  context.handOff(isCompared, true);
  if (await isDone) return [];
  const site = siteOf(context);
  const hosts = uniqueHosts([...site.brokers, ...site.proxies]);
  const comparison = new Comparison(SHARED_SETTINGS, site, context);
  const conflicts = await comparison.conflicts(currentSelection(hosts));
  const reasons = [...new Set(conflicts.flatMap((conflict) => reasonsFor(conflict, conflicts)))];
  if (conflicts.length === 0 || conflicts.some(({ cause }) => cause !== 'partial')) return reasons;
  const command = await workingCommand(comparison, hosts, conflicts);
  return [...reasons, `to change both sides together, run this with the same -i and -e options: ${command}`];
}

function currentSelection(hosts: readonly HostView[]): Selection {
  const isLimited = hosts.some((host) => host.selection?.().isOutsideLimit);
  return (host, part) => (part.needsAllHosts && isLimited ? 'excluded' : statusOf(host, part));
}

/** One message for all conflicts with the same setting and cause, followed by advice. */
function reasonsFor({ setting, cause }: Conflict, all: readonly Conflict[]): readonly string[] {
  const alike = all.filter((each) => each.setting === setting && each.cause === cause);
  const [first, second] = ([0, 1] as const).map(
    (index) =>
      `${setting.sides[index].program} on ${few([...new Set(alike.map(({ pair }) => pair[index].name))])}`,
  );
  const advice = {
    partial: [],
    inventory: ['their variables disagree too: correct the inventory'],
    unreachable: [
      'one of these hosts does not answer: run ts-play site.ts without --limit, preferably when that host is back',
    ],
  }[cause];
  return [`${first} would disagree with ${second} about ${setting.name}, so ${setting.otherwise}`, ...advice];
}
