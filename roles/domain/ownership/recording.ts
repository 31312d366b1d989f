import { type Assessment, type HostView, lines, type Script, type Task } from '../../../lib/index.ts';
import { readDefinitions } from '../rabbitmq/entities/definitions.ts';
import type { ManagedItem } from '../rabbitmq/entities/edits.ts';
import { entityName } from '../rabbitmq/entities/entities.ts';
import { presentKinds, topicKinds } from '../rabbitmq/entities/kinds.ts';
import { leftoversSettings } from '../settings/leftovers.ts';
import { entitiesSettings, type Vars } from '../settings/rabbitmq/entities.ts';
import { varsOf } from '../vars-of.ts';

/** The version of both records of what ts-play made: that of a cluster, and that of a host. */
export const FORMAT = 1;

/** An item as an entry of a record. Equal items have equal entries. */
export function entryOf(item: object): string {
  // Most items have only strings, and a list of keys is much faster than a replacer function.
  if (Object.values(item).every((value) => typeof value !== 'object'))
    return JSON.stringify(item, Object.keys(item).sort());
  return JSON.stringify(item, (_, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
}

/** The variables of the shipped roles that describe a state. */
const STATE =
  /^(rabbit_(?!allow_|config_proxy_group)|ha_policy_|erlang_|haproxy_|keepalived_(?!vips_in_use))/;

/**
 * Whether the inventory alone decides about a host. A playbook that gives these roles variables of its own neither records nor removes:
 * two such playbooks would undo each other's work.
 */
function followsInventory({ givenByPlaybook }: HostView): boolean {
  return !givenByPlaybook?.().some((name) => STATE.test(name));
}

/** The name of a host's inventory in the records. Inventories without a name share their entries. */
export function ownerOf({ setting }: HostView): string | undefined {
  return setting(leftoversSettings, 'rabbit_leftovers_owner');
}

/** Whether what the record has and the variables don't is removed. */
export function removesLeftovers(host: HostView): boolean {
  return followsInventory(host) && !host.setting(leftoversSettings, 'rabbit_leftovers_keep');
}

/** The changes of a record around a change of a host. What is made is recorded first, so that an interrupted run loses no entry. */
export interface Around {
  /** The resources that the change creates. */
  readonly made?: readonly { readonly what: string }[];
  readonly before: Script | false;
  readonly after?: Script | false;
}

/** The same task, which keeps a record up to date when it changes something. Without a change nothing is recorded. */
export function recording(host: HostView, task: Task, around: (assessment: Assessment) => Around): Task {
  if (!followsInventory(host)) return task;
  return {
    ...task,
    assess(...args) {
      const assessment = task.assess(...args);
      const warnings =
        assessment.changes.length > 0 && removesLeftovers(host)
          ? extraVarWarnings(host, () => around(assessment).made ?? [])
          : [];
      return {
        ...assessment,
        ...(warnings.length > 0 && { warnings: [...(assessment.warnings ?? []), ...warnings] }),
        apply() {
          const [made, { before, after = false }] = [assessment.apply(), around(assessment)];
          return before || after
            ? { ...made, script: lines(before, made.script, after), joint: undefined }
            : made;
        },
      };
    },
  };
}

/** The variables that create each kind of resource that rabbit-leftovers removes. */
const CREATED_BY: Readonly<Record<string, RegExp>> = {
  policy: /^(rabbit_entities_(policies|definitions)|ha_policy_(name|vhost))$/,
  permission: /^rabbit_entities_(permissions|definitions)$/,
  topic_permission: /^rabbit_entities_(topic_permissions|definitions)$/,
  parameter: /^(rabbit_entities_(parameters|definitions)|ha_policy_operator)$/,
  global_parameter: /^rabbit_entities_(global_parameters|definitions)$/,
  exchange: /^rabbit_entities_(exchanges|definitions)$/,
  binding: /^rabbit_entities_(bindings|definitions)$/,
  user_limit: /^rabbit_entities_users$/,
  vhost_limit: /^rabbit_entities_vhosts$/,
  plugin: /^rabbit_(entities_)?plugins$/,
};

/** A warning for each variable of `-e` that creates one of these resources. */
function extraVarWarnings(
  host: HostView,
  made: () => readonly { readonly what: string }[],
): readonly string[] {
  return (host.extraVarNames?.() ?? [])
    .filter(
      (name) => /^(rabbit|ha_policy)_/.test(name) && made().some(({ what }) => CREATED_BY[what]?.test(name)),
    )
    .map(
      (name) =>
        `${name} is set with -e, so the next run without it removes the resources that it creates: to keep them, add them to the inventory`,
    );
}

/** Everything that the rabbit_entities variables list. @throws PlayError `input` for a missing file, which must not count as an empty one */
export function entityItems(host: HostView): readonly ManagedItem[] {
  const own = varsOf<Vars>(host, entitiesSettings);
  return [
    ...[
      ...Object.values({ ...presentKinds(own), ...topicKinds(own) }).flat(),
      ...own.rabbit_entities_definitions.flatMap(readDefinitions),
    ].flatMap(({ things: items }) => items?.() ?? []),
    ...own.rabbit_entities_feature_flags.map((name) => ({ what: 'feature_flag', name }) as const),
  ];
}

/** The queues in the inventory that are the destination of a binding among these items. */
export function listedDestinations(host: HostView, items: readonly ManagedItem[]): readonly ManagedItem[] {
  const destinations = new Set(
    items.flatMap((item) =>
      item.what === 'binding' ? entityName(item.destination_type, item.vhost, item.destination) : [],
    ),
  );
  if (destinations.size === 0) return [];
  return entityItems(host).filter(
    (item) => item.what === 'queue' && destinations.has(entityName('queue', item.vhost, item.name)),
  );
}
