import { isDeepStrictEqual } from 'node:util';
import { type Change, defineTask, type TaskType } from '../../lib/index.ts';
import { claimOf } from '../domain/rabbitmq/entities/claim.ts';
import { askBroker, type Policy, type Snapshot } from '../domain/rabbitmq/facts/snapshot.ts';
import { ctl, literal } from '../domain/rabbitmq/scripts/commands.ts';

/** Operator policies limit what normal policies can set. */
type Kind = 'policy' | 'operator policy';

export type PolicyWant = Policy | { readonly vhost: string; readonly name: string; readonly absent: true };

/** The task type of a policy, which is either set to exactly these values or absent. */
const typeFor = (kind: Kind): TaskType<PolicyWant, Snapshot> => ({
  name: kind === 'policy' ? 'rabbit-policy' : 'rabbit-operator-policy',
  title: (want) => `${kind} ${want.name} on ${want.vhost}${'absent' in want ? ' absent' : ''}`,
  claims: (want) => ({ [claimOf(kind, want.vhost, want.name)]: JSON.stringify(want) }),
  fact: () => askBroker,
  diff({ live }, want, pending) {
    const policies = kind === 'policy' ? live?.policies : live?.operatorPolicies;
    if (live?.running !== true || !policies) throw new Error('the broker is not running');
    const isComing = pending.some(({ claims }) => `rabbitmq virtual host ${want.vhost}` in claims);
    if (!live.vhosts?.includes(want.vhost) && !isComing)
      throw new Error(`there is no virtual host ${want.vhost}`);
    const current = policies.find(({ vhost, name }) => vhost === want.vhost && name === want.name);
    if ('absent' in want) return current ? [{ what: kind, from: 'present', to: 'absent' }] : [];
    return current
      ? differences(current, want)
      : [{ what: kind, from: 'absent', to: format(want.definition) }];
  },
  apply(want) {
    const noun = kind.replace(' ', '_');
    return 'absent' in want
      ? ctl(`clear_${noun}`, '-p', want.vhost, ...literal(want.name), want.name)
      : set(`set_${noun}`, want);
  },
});

export const policyType = typeFor('policy');
export const policy = defineTask(policyType);
export const operatorPolicy = defineTask(typeFor('operator policy'));

function set(verb: string, { vhost, name, pattern, priority, applyTo, definition }: Policy) {
  const options = ['-p', vhost, '--priority', String(priority), '--apply-to', applyTo];
  return ctl(verb, ...options, ...literal(name, pattern), name, pattern, JSON.stringify(definition));
}

function differences(current: Policy, want: Policy): readonly Change[] {
  const changes: Change[] = [];
  for (const part of ['pattern', 'priority', 'applyTo'] as const) {
    if (current[part] !== want[part])
      changes.push({ what: part, from: String(current[part]), to: String(want[part]) });
  }
  if (!isDeepStrictEqual(current.definition, want.definition)) {
    changes.push({ what: 'definition', from: format(current.definition), to: format(want.definition) });
  }
  return changes;
}

function format(definition: Readonly<Record<string, unknown>>): string {
  return JSON.stringify(definition);
}
