import type { StepContext } from '../../lib/index.ts';
import type { Checklist } from '../domain/rabbitmq/health/checklist.ts';
import { pluginsFor } from '../domain/routes/wanted-plugins.ts';

type Checklists = ReadonlyMap<string, Checklist | undefined>;

/** The plugins that the inventory wants on each broker. */
export function wantedPlugins(
  context: Pick<StepContext<unknown>, 'playHosts' | 'group'>,
): ReadonlyMap<string, readonly string[]> {
  return new Map(context.playHosts.map((host) => [host.name, pluginsFor(host, context)]));
}

/**
 * How the running brokers differ from each other, one sentence each: a client notices that when it connects to another one. A plugin
 * that a broker lacks is a problem if the inventory names it for that broker. The rest may be intended.
 */
export function unlikeBrokers(
  checklists: Checklists,
  wanted: ReadonlyMap<string, readonly string[]> = new Map(),
): { readonly problems: readonly string[]; readonly notes: readonly string[] } {
  const setups = [...checklists]
    .flatMap(([host, checklist]) => (checklist?.setup ? [{ host, ...checklist.setup }] : []))
    .sort((a, b) => a.host.localeCompare(b.host));
  const problems: string[] = [];
  const notes: string[] = [];
  for (const plugin of new Set(setups.flatMap(({ enabled }) => enabled))) {
    const having = setups.filter(({ running }) => running.includes(plugin)).map(({ host }) => host);
    if (having.length === 0) continue;
    for (const { host } of setups.filter((each) => !having.includes(each.host))) {
      const text = `the plugin ${plugin} runs on ${having.join(', ')}, but not on ${host}`;
      if (wanted.get(host)?.includes(plugin)) problems.push(text);
      else notes.push(`${text}: add it to rabbit_entities_plugins, or to rabbit_entities_plugins_absent`);
    }
  }
  for (const key of new Set(setups.flatMap(({ settings }) => Object.keys(settings)))) {
    const byValue = Map.groupBy(setups, ({ settings }) => settings[key] ?? 'unset');
    const each = [...byValue].map(
      ([value, same]) => `${value} on ${same.map(({ host }) => host).join(', ')}`,
    );
    if (each.length > 1) notes.push(`the brokers differ in ${key}: ${each.join('; ')}`);
  }
  return { problems, notes };
}
