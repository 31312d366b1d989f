// The firewall tasks of a step share one list of rules. Only the host knows the ports of a service, so they are compared here.
import { choose, planOf, serviceOf } from './plan.ts';
import { hasOverlap, isSame, isWithin, type Traffic } from './rules.ts';
import type { Firewall } from './state.ts';
import { type FirewallWant, portsOf, trafficOf } from './want.ts';

type Firewalls = readonly Firewall[];

/**
 * The firewalls, with what this task must know about the others.
 * @param all the tasks of the step in order, with their titles
 * @throws Error before a change, if the tasks would change a rule in every run
 */
export function together(
  installed: Firewalls,
  want: FirewallWant,
  all: ReadonlyMap<FirewallWant, string>,
): Firewalls {
  const wants = [...all.keys()];
  if (wants.length < 2 || !wants.some(({ state, exclusive }) => state === 'closed' || exclusive))
    return installed;
  const own = informed(installed, want, wants);
  if (planOf(own, want).edits.length === 0) return own;
  const first = pass(installed, wants);
  // A task that is impossible says so in its turn.
  const restless = first.isPossible ? pass(first.after, wants).restless : [];
  if (restless.length === 0) return own;
  const titles = restless.map((each) => `"${all.get(each)}"`).join(' and ');
  throw new Error(
    `the firewall tasks contradict each other, so every run would change the rules of ${titles} again: open and close the same traffic only once, and make an exception narrower than the rule`,
  );
}

/** Makes all changes in memory. */
function pass(before: Firewalls, wants: readonly FirewallWant[]) {
  let [after, isPossible] = [before, true];
  const restless = wants.filter((want) => {
    try {
      const plan = planOf(informed(after, want, wants), want);
      after = after.map((each) => (each.backend === plan.after.backend ? plan.after : each));
      return plan.edits.length > 0;
    } catch {
      isPossible = false;
      return true;
    }
  });
  return { after, isPossible, restless };
}

function informed(installed: Firewalls, want: FirewallWant, wants: readonly FirewallWant[]): Firewalls {
  const firewall = choose(installed, want);
  const { backend } = firewall;
  const others = wants.filter(
    (each) =>
      each !== want &&
      (each.backend ?? backend) === backend &&
      (each.direction ?? 'in') === (want.direction ?? 'in') &&
      each.zone === want.zone,
  );
  const opened = (each: FirewallWant) =>
    (each.state ?? 'open') === 'open' ? trafficOf(each, firewall.trafficOf) : [];
  const closed = (each: FirewallWant) => {
    if (each.exclusive) return portsOf(each, firewall.trafficOf);
    return each.state === 'closed' ? trafficOf(each, firewall.trafficOf) : [];
  };
  const own = trafficOf(want, (name) => serviceOf(firewall, name));
  const isInside = (inner: Traffic) =>
    own.some((outer) => isWithin(inner, outer)) && !own.some((outer) => isSame(inner, outer));
  const exceptions = others.flatMap(want.state === 'closed' ? opened : closed).filter(isInside);
  const wider = others.flatMap(opened).filter((each) => (want.exclusive ? !each.from : !isInside(each)));
  const needsRule = closed(want).some(
    (traffic) =>
      others.some(({ policy }) => policy === 'open') || wider.some((each) => hasOverlap(each, traffic)),
  );
  if (exceptions.length === 0 && !needsRule) return installed;
  return installed.map((each) => (each === firewall ? { ...each, beside: { exceptions, needsRule } } : each));
}
