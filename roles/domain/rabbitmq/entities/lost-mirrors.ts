import { isDeepStrictEqual } from 'node:util';
import { defineHandoff, type HostView, type StepContext } from '../../../../lib/index.ts';
import { resourceNames } from '../../resources.ts';
import { brokerReader } from '../erlang/reader.ts';
import type { Cluster } from '../membership/cluster-step.ts';
import { kindsOf } from '../policies/apply-to.ts';
import { reaches } from '../versions/capabilities.ts';
import type { MetadataEdit } from './edits.ts';
import { type Entities, entityName, type Named, type Policy } from './entities.ts';
import type { Entity } from './entity.ts';

/** A policy to set, or the name of a policy to remove. */
export type PolicyChange = Policy | Named;

/** A policy that can apply to classic queues. */
interface Candidate extends Named {
  readonly pattern: string;
  readonly priority: number;
  readonly mirrors: boolean;
}

interface Losses {
  readonly total: number;
  /** The policies that take mirrored queues over from another policy. */
  readonly takers: readonly Named[];
  /** The first queues, each with the policy that will apply to it. */
  readonly queues: readonly (Named & { readonly policy: string | null })[];
}

const MAX_LISTED = 5;
const ONE_POLICY = 'only the matching policy with the highest priority applies to a queue';

const askLosses = brokerReader<
  [before: readonly Candidate[], after: readonly Candidate[], shown: number],
  Losses
>('replication:losing_mirrors', { name: 'queues that would lose their mirrors' });

/** Check mode has not applied these changes, so the broker does not report them. */
const predicted = defineHandoff<readonly (PolicyChange & { readonly cluster: string })[]>({
  name: 'predicted policy changes',
  from: 'the roles that set policies',
  scope: 'run',
});

/** The policies of a cluster, followed by the changes that check mode has predicted. */
export async function policiesSoFar(
  { received }: Pick<StepContext<unknown>, 'received'>,
  live: Cluster<HostView>['live'],
): Promise<readonly PolicyChange[]> {
  const earlier = await received(predicted, () => []);
  return [
    ...(live?.policies ?? []),
    ...earlier.filter(({ cluster }) => cluster === String(live?.members?.toSorted())),
  ];
}

/**
 * Warns if these changes end the mirroring of existing queues. The broker is queried only if the policies really change.
 * @param undeclared the policies whose inventory entry does not say whether they mirror
 */
export async function warnOfLostMirrors(
  context: Pick<StepContext<unknown>, 'check' | 'query' | 'warn' | 'handOff' | 'received'>,
  { host, live }: Cluster<HostView>,
  changes: readonly PolicyChange[],
  undeclared: readonly Named[] = [],
): Promise<void> {
  if (changes.length === 0 || !live?.version || !live.policies || (live.members?.length ?? 0) < 2) return;
  const cluster = String(live.members?.toSorted());
  const earlier = await context.received(predicted, () => []);
  const current = await policiesSoFar(context, live);
  const before = candidatesOf(current, live.version);
  const after = candidatesOf([...current, ...changes], live.version);
  if (isDeepStrictEqual(before, after)) return;
  if (context.check)
    context.handOff(predicted, [...earlier, ...changes.map((each) => ({ ...each, cluster }))]);
  if (!before.some(({ mirrors }) => mirrors)) return;
  const losses = (await context.query([host], askLosses.certain(before, after, MAX_LISTED))).get(host.name);
  if (losses === undefined || losses.total === 0) return;
  const unintended = undeclared.filter(({ vhost, name }) =>
    losses.takers.some((each) => each.vhost === vhost && each.name === name),
  );
  const advice =
    unintended.length > 0
      ? `To keep the mirrors, add mirror: true to ${unintended.map(({ name }) => name).join(', ')} in rabbit_entities_policies`
      : 'To keep the mirrors, that policy needs ha-mode: all and ha-sync-mode: automatic';
  context.warn(`${describeLosses(losses)}: ${ONE_POLICY}. ${advice}`);
}

/** The policies that these entities would set or remove. */
export function policyChangesOf(entities: readonly Entity[], state: Entities): readonly PolicyChange[] {
  const prefix = entityName('policy');
  return entities
    .filter((each) => resourceNames(each).some((name) => name.startsWith(prefix)))
    .flatMap((entity) => {
      const changes = entity.differences(state);
      return changes.length === 0 ? [] : entity.edits(state, changes).flatMap(changesIn);
    });
}

function changesIn(edit: MetadataEdit): readonly PolicyChange[] {
  if (edit.do === 'remove' && edit.what === 'policy') return [{ vhost: edit.vhost, name: edit.name }];
  if (edit.do !== 'import') return [];
  return (edit.definitions['policies'] ?? []).map((policy) => ({
    vhost: String(policy['vhost']),
    name: String(policy['name']),
    pattern: String(policy['pattern']),
    applyTo: String(policy['apply-to']),
    priority: Number(policy['priority']),
    definition: Object(policy['definition']),
  }));
}

/** The resulting policies, highest priority first. The broker breaks ties arbitrarily, so this assumes the worse outcome. */
function candidatesOf(changes: readonly PolicyChange[], version: string): readonly Candidate[] {
  const latest = new Map(changes.map((each) => [entityName('policy', each.vhost, each.name), each]));
  return [...latest.values()]
    .filter((each): each is Policy => 'definition' in each)
    .filter(({ applyTo }) => kindsOf(applyTo).includes('classic_queues'))
    .filter(({ definition }) => Object.keys(definition).every((key) => reaches(version, key, 'classic')))
    .map(({ vhost, name, pattern, priority, definition }) => ({
      vhost,
      name,
      pattern,
      priority,
      mirrors: hasMirrors(definition),
    }))
    .sort((a, b) => b.priority - a.priority || Number(a.mirrors) - Number(b.mirrors));
}

function hasMirrors({ 'ha-mode': mode, 'ha-params': params }: Policy['definition']): boolean {
  return (
    mode === 'all' || (mode !== undefined && (Array.isArray(params) ? params.length : Number(params)) > 1)
  );
}

function describeLosses({ total, queues }: Losses): string {
  const names = queues.map(
    ({ vhost, name, policy }) =>
      `${name} on ${vhost} (${policy === null ? 'no policy' : `policy ${policy}`})`,
  );
  const more = total > queues.length ? ` and ${total - queues.length} more` : '';
  return `the changed policies end the replication of ${total === 1 ? 'a mirrored queue' : `${total} mirrored queues`}: ${names.join(', ')}${more}`;
}
