import { defineTask } from '../../model/define-task.ts';
import type { Resource } from '../../model/resources/resource.ts';
import type { Restorable, Undo } from '../../model/resources/undo.ts';
import type { BuiltInType, Change, TaskType } from '../../model/task.ts';
import { lines, sh } from '../../util/sh.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { pathResource } from '../support/path-resource.ts';
import { activity, enablement } from '../support/undo/service.ts';
import { firewalld } from './firewall/firewalld.ts';
import { jointPlan, testOf } from './firewall/joint.ts';
import { type Plan, planOf } from './firewall/plan.ts';
import { type RuleRemoval, remainingAccess, removableRules, removalPlan } from './firewall/removal.ts';
import { parseRichRule } from './firewall/rich-rule.ts';
import { type Edit, trafficText } from './firewall/rules.ts';
import { BACKENDS, type Firewall, firewallsFact } from './firewall/state.ts';
import { together } from './firewall/together.ts';
import { type FirewallWant, portsOf, trafficOf, validate } from './firewall/want.ts';

const UFW_FILES = ['/etc/ufw/user.rules', '/etc/ufw/user6.rules', '/etc/ufw/ufw.conf', '/etc/default/ufw'];

/** ufw's rules are its files. They are back when this loads them. So `read` asks only the kernel: the files may be back already. */
const ufwRules: Restorable = {
  name: 'rules of ufw',
  read: sh`if iptables -S ufw-user-input >/dev/null 2>&1 && iptables -S INPUT | grep -qv '^-P INPUT ACCEPT'
then echo on; iptables -S | grep -e '^-P' -e '^-A ufw-user'; ip6tables -S | grep -e '^-A ufw6-user'
else echo off; fi; :`,
  restore: sh`read -r old
if [ "$old" = on ]; then ufw --force enable; ufw reload; else ufw disable; fi`,
};

export { closedPorts } from './firewall/closed.ts';
export type { FirewallWant };

/** The task of a resource. */
const wants = new WeakMap<Resource, FirewallWant>();

/** The part of a task type that carries out a plan. */
const planned = <Want>(
  plan: (installed: readonly Firewall[], want: Want) => Plan,
): Omit<TaskType<Want, readonly Firewall[]>, 'title'> => ({
  name: 'firewall',
  undo: (want, installed) => undoOf(plan(installed, want)),
  fact: () => firewallsFact,
  diff: (installed, want) => changesOf(plan(installed, want)),
  after(installed, want) {
    const { before, after } = plan(installed, want);
    return installed.map((each) => (each === before ? after : each));
  },
  apply(want, _changes, installed) {
    const made = plan(installed, want);
    const { before, after, edits, turns } = made;
    const backend = BACKENDS[before.backend];
    const script = lines(backend.edit(edits, before.isRunning), turns && backend.turn(after.isRunning));
    return { script, joint: jointPlan(made) };
  },
  expects: (want) => (installed) => {
    const test = testOf(plan(installed, want));
    return test && { test };
  },
  // No output of the probe can be predicted, so a task follows another one only in a joint script.
  assumes(want, installed) {
    const joint = jointPlan(plan(installed, want));
    return joint && { test: sh`false`, joint };
  },
});

export const firewallType: BuiltInType<FirewallWant, readonly Firewall[]> = {
  ...planned(planOf),
  argumentShape: SHAPES.FirewallWant,
  title,
  resources,
  beside(installed, want, step) {
    const all = step().flatMap((each) => wants.get(each) ?? []);
    return together(installed, want, new Map(all.map((each) => [each, title(each)])));
  },
  validate,
  builtInRemoval: removableRules,
};

/** Removes a rule that has left a `pruned` block. */
export const ruleRemovalType: TaskType<RuleRemoval, readonly Firewall[]> = {
  ...planned(removalPlan),
  title: ({ label }) => `${label} absent`,
  warnings: remainingAccess,
};

/**
 * Opens or closes ports in firewalld or ufw. It rejects a change that would close the run's SSH port.
 * @example
 * firewall({ port: [22, 80, 443], enabled: true })
 */
export const firewall = defineTask(firewallType);

function title(want: FirewallWant): string {
  const { from = want.to, state = 'open', exclusive, enabled, zone, policy, richRule, sources } = want;
  const ports = portsOf(want)
    .map((each) => trafficText(each))
    .join(', ');
  return [
    'firewall',
    enabled !== undefined && `${enabled ? 'on' : 'off'}${ports && ','}`,
    want.direction === 'out' && 'outgoing',
    policy && `${policy} by default${ports && ','}`,
    ports && `${ports} ${state}`,
    sources && `sources ${[sources].flat().join(', ')}`,
    richRule,
    !ports && state === 'absent' && state,
    from && `${exclusive && from.length > 0 ? 'only ' : ''}to ${[from].flat().join(', ') || 'nobody'}`,
    zone && `in the zone ${zone}`,
  ]
    .filter(Boolean)
    .join(' ');
}

function resources(want: FirewallWant): readonly Resource[] {
  const { from, state = 'open', exclusive, enabled, zone, backend = 'firewall', policy, comment } = want;
  const name = `${zone ? `zone ${zone} ` : ''}${want.direction === 'out' ? 'outgoing ' : ''}`;
  const entries = [want.sources ?? [], want.richRule === undefined ? [] : parseRichRule(want.richRule).key];
  const whole = exclusive ? `open only to ${[from].flat().sort().join(', ')}` : state;
  const words = new Map<string, string>();
  for (const traffic of trafficOf(want)) words.set(name + trafficText(traffic), state);
  // A task that closes the port to all senders would remove the rules of this one.
  if (state === 'open') for (const ports of portsOf(want)) words.set(name + trafficText(ports), whole);
  if (comment)
    for (const each of trafficOf(want)) words.set(`${name}comment of ${trafficText(each)}`, comment);
  for (const entry of entries.flat()) words.set(name + entry, want.state ?? 'present');
  if (policy) words.set(`${name}policy`, policy);
  if (enabled !== undefined) words.set('state', enabled ? 'on' : 'off');
  const all = [...words].map(([id, value]) => ({ kind: backend, id, state: { value } }));
  for (const each of all) wants.set(each, want);
  return all;
}

/** One change for each rule, although it is in two chains. */
function changesOf({ before, after, edits, turns }: Plan): readonly Change[] {
  const rules = new Map<string, Change>();
  const stored = after.isRunning ? '' : ` (${after.backend} is off)`;
  for (const edit of edits) {
    const [subject, from, to] = described(edit);
    const what = `${subject}${before.backend === 'ufw' ? '' : ` in the zone ${edit.chain.name}`}`;
    rules.set(what, { what, from: rules.get(what)?.from ?? from, to: `${to}${stored}` });
  }
  return [
    ...rules.values(),
    ...(turns ? [{ what: before.backend, from: stateOf(before), to: stateOf(after) }] : []),
  ];
}

function described({
  how,
  rule,
  chain,
}: Edit): readonly [what: string, from: string | undefined, to: string] {
  const traffic = trafficText(rule, chain.isOutgoing);
  const action = (allows: boolean) => (allows ? 'allow' : 'deny');
  if (how === 'comment') return [`comment of ${traffic}`, undefined, rule.comment ?? ''];
  if (how === 'policy')
    return [
      `${chain.isOutgoing ? 'outgoing' : 'incoming'} policy`,
      action(chain.allows),
      action(rule.allows),
    ];
  const [what, absent, present] = rule.isEntry
    ? [rule.words?.join(' ').replace(/^rich-rule /, '') ?? '', 'absent', 'present']
    : [traffic, 'no rule', `${action(rule.allows)}${how === 'prepend' ? ' first' : ''}`];
  return how === 'remove' ? [what, present, absent] : [what, absent, present];
}

function stateOf({ isRunning, isEnabled }: Firewall): string {
  return `${isRunning ? 'on' : 'off'}${isRunning === isEnabled ? '' : ' until the next boot'}`;
}

/** firewalld gets the opposite edits: a reload would drop the running rules of others. */
function undoOf({ before, edits, turns }: Plan): Undo {
  if (before.backend === 'ufw')
    return { files: UFW_FILES.map((path) => pathResource(path, { type: 'file' })), values: [ufwRules] };
  const opposite = edits.map((edit): Edit => ({ ...edit, how: edit.how === 'remove' ? 'append' : 'remove' }));
  const zones = [...new Set(edits.map(({ chain }) => chain.name))].sort();
  const list = (zone: string) => sh`if systemctl -q is-active firewalld
then firewall-cmd --zone=${zone} --list-all | sorted running; firewall-cmd --permanent --zone=${zone} --list-all
else firewall-offline-cmd --zone=${zone} --list-all; fi | sorted ${zone}`;
  const rules: Restorable = {
    name: `rules of firewalld in ${zones.join(', ')}`,
    read: lines(
      sh`sorted() { sed -nE '/^[[:space:]]*rule /p; /^ +(services|ports|protocols|sources):/{s/ +/\n/g;p;}' | sort; echo "$1"; }`,
      ...zones.map(list),
    ),
    restore: firewalld.edit(opposite.toReversed(), before.isRunning),
  };
  const unit = 'firewalld.service';
  return {
    values: [...(turns ? [enablement(unit), activity(unit)] : []), ...(edits.length > 0 ? [rules] : [])],
  };
}
