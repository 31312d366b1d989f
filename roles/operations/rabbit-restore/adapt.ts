// Adapts saved definitions to a newer series, which would reject or silently skip some of them.
import { few } from '../../domain/few.ts';
import { fromPairs } from '../../domain/rabbitmq/entities/parameter.ts';
import { parseExact } from '../../domain/rabbitmq/erlang/large-integers.ts';
import { brokerReader } from '../../domain/rabbitmq/erlang/reader.ts';
import {
  type Feature,
  isRejected,
  type Runtime,
  rejectedArgument,
  rejectedPolicyKey,
  rejectionOf,
  remedyOf,
} from '../../domain/rabbitmq/versions/rejections.ts';

type Item = Readonly<Record<string, unknown>>;
type Sections = Readonly<
  Partial<Record<'policies' | 'parameters' | 'queues' | 'bindings', readonly Item[]>>
> & {
  readonly rabbit_version?: string;
};
/** Records what happens to an item that uses a rejected feature. */
type Note = (feature: Feature, kind: string, item: Item) => void;

export const askRuntime = brokerReader<[], Runtime>('rejections:runtime', {
  name: 'versions and deprecated features',
});

const OUTCOMES: Readonly<Partial<Record<Feature, string>>> = {
  transient_nonexcl_queues: 'are not restored',
  unverified_tls: 'may fail to connect',
};

/** Removes what the broker rejects from a valid definitions file, with one warning for each rejected feature. */
export function adaptDefinitions(
  document: string,
  runtime: Runtime,
): { readonly document: string; readonly warnings: readonly string[] } {
  const affected = new Map<Feature, Set<string>>();
  const note: Note = (feature, kind, { name, vhost }) =>
    void affected.set(
      feature,
      (affected.get(feature) ?? new Set<string>()).add(`${kind} ${name} on ${vhost}`),
    );
  const sections = parseExact(document) as Sections;
  const adapted = {
    ...sections,
    policies: sections.policies?.map((policy) => adaptPolicy(policy, runtime, note)),
    parameters: sections.parameters?.flatMap((each) => adaptOperatorPolicy(each, runtime, note)),
    ...adaptQueues(sections, runtime, note),
  };
  const saved = { version: sections.rabbit_version ?? runtime.version };
  if (
    saved.version !== runtime.version &&
    isRejected('unverified_tls', runtime) &&
    !isRejected('unverified_tls', saved)
  )
    for (const each of sections.parameters ?? [])
      if (/"amqps:\/\/(?![^"]*[?&]verify=)/.test(JSON.stringify(each['value'])))
        note('unverified_tls', String(each['component']), each);
  return {
    document: affected.size === 0 ? document : JSON.stringify(adapted),
    warnings: [...affected].map(
      ([feature, titles]) =>
        `${rejectionOf(feature, runtime)}, so these definitions ${OUTCOMES[feature] ?? 'are restored without that setting'}: ${few([...titles])}; ${remedyOf(feature)}`,
    ),
  };
}

/** The entries of a table that the broker accepts; undefined if it accepts all. */
function accepted(
  table: unknown,
  featureOf: (key: string, value: unknown) => Feature | undefined,
  onRejected: (feature: Feature) => void,
): Item | undefined {
  const entries = Object.entries(Object(fromPairs(table)));
  const rejected = entries.map(([key, value]) => featureOf(key, value));
  for (const feature of rejected) if (feature) onRejected(feature);
  return rejected.some(Boolean) ? Object.fromEntries(entries.filter((_, at) => !rejected[at])) : undefined;
}

/** A policy with no key left gets a harmless key. Without the policy, its queues would get the limits of a lower priority. */
function adaptPolicy(policy: Item, runtime: Runtime, note: Note): Item {
  const kept = accepted(
    policy['definition'],
    (key) => rejectedPolicyKey(key, runtime),
    (feature) => note(feature, 'policy', policy),
  );
  if (kept === undefined) return policy;
  return {
    ...policy,
    definition: Object.keys(kept).length > 0 ? kept : { 'queue-leader-locator': 'balanced' },
  };
}

function adaptOperatorPolicy(parameter: Item, runtime: Runtime, note: Note): readonly Item[] {
  if (parameter['component'] !== 'operator_policy') return [parameter];
  const value: Item = Object(fromPairs(parameter['value']));
  const definition = accepted(
    value['definition'],
    (key) => rejectedPolicyKey(key, runtime),
    (feature) => note(feature, 'operator policy', parameter),
  );
  if (definition === undefined) return [parameter];
  return Object.keys(definition).length > 0 ? [{ ...parameter, value: { ...value, definition } }] : [];
}

function adaptQueues({ queues, bindings }: Sections, runtime: Runtime, note: Note) {
  const omitted = new Set<string>();
  const kept = queues?.flatMap((queue) => {
    if (String(queue['durable']) === 'false' && isRejected('transient_nonexcl_queues', runtime)) {
      note('transient_nonexcl_queues', 'queue', queue);
      omitted.add(JSON.stringify([queue['vhost'], queue['name']]));
      return [];
    }
    const table = accepted(
      queue['arguments'],
      (name, value) => rejectedArgument(name, value, runtime),
      (feature) => note(feature, 'queue', queue),
    );
    return table === undefined ? queue : { ...queue, arguments: table };
  });
  const isKept = ({ vhost, destination, destination_type: type }: Item) =>
    type === 'exchange' || !omitted.has(JSON.stringify([vhost, destination]));
  return { queues: kept, bindings: bindings?.filter(isKept) };
}
