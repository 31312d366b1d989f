import type { HostView } from '../../../lib/index.ts';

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
export function extraVarWarnings(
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
