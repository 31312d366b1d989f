import type { Vars } from '../domain/settings/rabbitmq/entities.ts';

interface Named {
  readonly name: string;
}

/** Virtual hosts and users that other entities need, but that neither exist nor are in the variables. */
export function missing(
  own: Vars,
  state: { readonly vhosts: readonly Named[]; readonly users: readonly Named[] },
): readonly string[] {
  // A definitions file may contain them. If not, the broker reports the error.
  if (own.rabbit_entities_definitions.length > 0) return [];
  const vhosts = new Set([...names(state.vhosts), ...names(own.rabbit_entities_vhosts)]);
  const users = new Set([...names(state.users), ...names(own.rabbit_entities_users)]);
  const reasons = new Set<string>();
  const onVhost = (what: string, vhost: string) => {
    if (!vhosts.has(vhost)) reasons.add(`${what} needs the virtual host ${vhost}, which does not exist`);
  };
  for (const { user, vhost } of [
    ...own.rabbit_entities_permissions,
    ...own.rabbit_entities_topic_permissions,
  ]) {
    onVhost(`a permission of ${user}`, vhost);
    if (!users.has(user)) reasons.add(`a permission needs the user ${user}, who does not exist`);
  }
  for (const { name, vhost } of own.rabbit_entities_queues) onVhost(`the queue ${name}`, vhost);
  for (const { name, vhost } of own.rabbit_entities_exchanges) onVhost(`the exchange ${name}`, vhost);
  for (const { name, vhost } of own.rabbit_entities_parameters) onVhost(`the parameter ${name}`, vhost);
  for (const { name, vhost } of own.rabbit_entities_policies) onVhost(`the policy ${name}`, vhost);
  for (const { source, vhost } of own.rabbit_entities_bindings) onVhost(`a binding to ${source}`, vhost);
  return [...reasons];
}

function names(items: readonly Named[]): readonly string[] {
  return items.map(({ name }) => name);
}
