import { isDeepStrictEqual } from 'node:util';
import type { Policy } from '../../rabbitmq/node/snapshot.ts';
import { patternMatches } from '../../rabbitmq/policies/pattern.ts';
import { can, reaches, takesKey } from '../../rabbitmq/versions/capabilities.ts';
import type { ClusterState, ObservedQueue, Table } from './cluster-state.ts';
import { hasNamesake, type Rewritten, type Target } from './model.ts';

/** Keys that only tell classic queues where and how to store. */
const STORAGE = ['queue-master-locator', 'queue-mode', 'queue-version'];
/** Keys with which a policy applies to no stream. */
const NOT_FOR_STREAMS =
  /^(ha-|dead-letter-|queue-(mode|master)|max-in-memory|(expires|message-ttl|max-length|overflow|delivery-limit)$)/;

const without = (table: Table, drops: (key: string) => boolean): Table =>
  Object.fromEntries(Object.entries(table).filter(([key]) => !drops(key)));
const classicName = ({ name }: Policy): string => `${name}-classic`;
const isEmpty = (table: Table) => Object.keys(table).length === 0;

/** Whether a policy can apply to queues of a type. The broker ignores all of it if the type lacks one of its keys. */
export function canApply({ applyTo, definition }: Policy, type: string, version: string): boolean {
  if (!['all', 'queues', type === 'stream' ? 'streams' : `${type}_queues`].includes(applyTo)) return false;
  return Object.keys(definition).every((key) =>
    type === 'classic' || type === 'quorum' ? reaches(version, key, type) : !NOT_FOR_STREAMS.test(key),
  );
}

/**
 * Rewrites policies so that quorum queues get the TTL, limits and dead-lettering that the classic queues had. A policy that only
 * mirrors is kept with a harmless key: without it, one of a lower priority would apply.
 */
export function rewritePolicies(
  clusterState: ClusterState,
  target: Target,
  kind: 'policy' | 'operator',
): Rewritten {
  const given = kind === 'policy' ? clusterState.policies : clusterState.operatorPolicies;
  const owned = kind === 'policy' ? (target.policies ?? []) : [];
  const leftForClassic = owned.map((policy) => ({ ...policy, name: classicName(policy) }));
  const parts = given.map((policy): Rewritten => {
    if (!(target.vhosts?.includes(policy.vhost) ?? true)) return { twins: [], final: [policy] };
    const { classic, quorum } = definitionsOf(policy, target.version, kind);
    const forClassic = { ...policy, applyTo: 'classic_queues', definition: classic };
    if (hasNamesake(owned, policy)) {
      // The inventory's policy is for quorum queues. The queues that stay classic keep the old one.
      const isNeeded = canApply(policy, 'classic', clusterState.version);
      return { twins: [], final: isNeeded ? [{ ...forClassic, name: classicName(policy) }] : [] };
    }
    // An earlier run has created this policy. A twin would compete with the inventory's policy.
    if (policy.applyTo === 'classic_queues' && hasNamesake(leftForClassic, policy))
      return { twins: [], final: [forClassic] };
    if (!canApply(policy, 'classic', clusterState.version)) {
      const definition = without(policy.definition, (key) => isGone(key, target.version));
      return { twins: [], final: [{ ...policy, definition }] };
    }
    const same = { ...policy, definition: classic };
    const fitsBoth = isDeepStrictEqual(classic, quorum) && canApply(same, 'quorum', target.version);
    if (fitsBoth && (target.way === 'blue-green' || isDeepStrictEqual(same, policy)))
      return { twins: [], final: [same] };
    const twin = { ...policy, name: `${policy.name}-quorum`, applyTo: 'quorum_queues', definition: quorum };
    // An earlier run, the inventory or the operator may already have set a policy for these quorum queues.
    const hasRival = given.some((other) => competes(other, twin) && !hasNamesake(owned, other));
    const twins = hasRival || hasNamesake(given, twin) ? [] : [twin];
    return { twins, final: [policy.applyTo === 'all' ? same : forClassic, ...twins] };
  });
  const all = (part: keyof Rewritten) =>
    parts.flatMap((each) => each[part]).filter(({ definition }) => !isEmpty(definition));
  return { twins: all('twins'), final: all('final') };
}

/** Whether two policies select the same queues with the same priority, so that the broker may apply either. */
function competes(a: Policy, b: Policy): boolean {
  return (
    a.vhost === b.vhost && a.applyTo === b.applyTo && a.pattern === b.pattern && a.priority === b.priority
  );
}

function isGone(key: string, version: string): boolean {
  return (
    key.startsWith('ha-') || !takesKey(version, key) || (!can(version, 'mirrors') && STORAGE.includes(key))
  );
}

function definitionsOf({ definition }: Policy, version: string, kind: 'policy' | 'operator') {
  const kept = without(definition, (key) => isGone(key, version));
  const shared = without(kept, (key) => STORAGE.includes(key));
  const old = definition['queue-master-locator'];
  const leaders = (table: Table): Table =>
    kind === 'policy' && (old !== undefined || isEmpty(table))
      ? { 'queue-leader-locator': old === 'client-local' ? old : 'balanced', ...table }
      : table;
  const classicOn3 = isEmpty(kept) && kind === 'policy' ? { 'queue-mode': 'default' } : kept;
  return {
    classic: can(version, 'mirrors') ? classicOn3 : leaders(kept),
    // A quorum queue would drop its oldest messages instead.
    quorum: leaders(
      shared['overflow'] === 'reject-publish-dlx' ? { ...shared, overflow: 'reject-publish' } : shared,
    ),
  };
}

/** The policies of a cluster after the migration. */
export interface Policies {
  readonly version: string;
  readonly policies: readonly Policy[];
  readonly operatorPolicies: readonly Policy[];
  /** The patterns that the broker has matched with the names of its queues, by virtual host. */
  readonly observed: readonly Policy[];
}

/** What the policies could set for a queue of this type. The broker chooses any of those with the highest priority. */
export function effectiveAfter(
  queue: ObservedQueue,
  type: string,
  after: Policies,
): readonly { readonly name: string | undefined; readonly definition: Table }[] {
  const matches = ({ vhost, pattern }: Policy) =>
    after.observed.some((each) => each.vhost === vhost && each.pattern === pattern)
      ? queue.matches.includes(pattern)
      : (patternMatches(pattern, queue.name) ?? true);
  const winners = (all: readonly Policy[]) => {
    const fit = all.filter(
      (each) => each.vhost === queue.vhost && canApply(each, type, after.version) && matches(each),
    );
    const top = Math.max(...fit.map(({ priority }) => priority));
    return fit.length === 0 ? [undefined] : fit.filter(({ priority }) => priority === top);
  };
  return winners(after.policies).flatMap((policy) =>
    winners(after.operatorPolicies).map((operator) => ({
      name: policy?.name ?? operator?.name,
      definition: limited(policy?.definition ?? {}, operator?.definition ?? {}),
    })),
  );
}

function limited(definition: Table, operator: Table): Table {
  const lower = Object.entries(operator).map(([key, value]) => {
    const own = definition[key];
    return [key, typeof own === 'number' && typeof value === 'number' ? Math.min(own, value) : value];
  });
  return { ...definition, ...Object.fromEntries(lower) };
}
