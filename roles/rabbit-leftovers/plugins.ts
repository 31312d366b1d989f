import { defineTask, type HostView, lines } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { noteOnHost } from '../domain/ownership/on-host.ts';
import type { ManagedItem } from '../domain/rabbitmq/entities/edits.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { askPlugins, disablePlugins, type Plugins } from '../domain/rabbitmq/node/plugins.ts';
import { deletedBefore } from './deleted.ts';
import type { Context } from './scope.ts';

interface Want {
  readonly names: readonly string[];
  /** These keep running, also those that run only because one of `names` needs them. */
  readonly wanted: readonly string[];
  /** The name of the inventory in the record. */
  readonly owner?: string;
}

/** An exchange or a parameter, such as a shovel, that needs a plugin. */
interface Dependent {
  readonly plugin: string;
  readonly item: ManagedItem & { readonly vhost: string; readonly name: string };
}

const askDependents = brokerReader<[names: Want['names'], wanted: Want['wanted']], readonly Dependent[]>(
  'plugins:dependents',
  { name: 'dependents of plugins' },
);

/** Those of the plugins that something in the cluster still needs. Warnings name them. */
export async function pluginsInUse(
  context: Context,
  host: HostView,
  { names, wanted }: Want,
): Promise<readonly string[]> {
  if (names.length === 0) return [];
  const all = (await context.query([host], askDependents.certain(names, wanted))).get(host.name) ?? [];
  const isGoing = deletedBefore(context, host);
  return names.filter((name) => {
    const items = all.flatMap(({ plugin, item }) => (plugin === name && !isGoing(item) ? item : []));
    if (items.length > 0)
      context.warn(
        `the plugin ${name} stays enabled, although the inventory no longer lists it, for ${few(items.map((each) => `the ${each.what} ${each.name} on ${each.vhost}`))}: delete what needs it, or add it to rabbit_entities_plugins`,
      );
    return items.length > 0;
  });
}

/** Plugins that are no longer enabled by name. One that another plugin needs keeps running. */
export const withoutPlugins = defineTask<Want, Plugins | undefined>({
  name: 'rabbit-plugins-left',
  title: ({ names }) => `plugins ${names.join(', ')} absent`,
  fact: () => askPlugins.certain(),
  diff(state, { names }) {
    if (state === undefined) throw new Error('the broker is not running');
    return names
      .filter((name) => state.enabled.includes(name))
      .map((name) => ({ what: name, from: 'enabled', to: 'disabled' }));
  },
  apply({ wanted, owner }, changes, state) {
    const implied = wanted.filter((name) => state && name in state.running && !state.enabled.includes(name));
    return lines(
      noteOnHost(implied.map((name) => ({ what: 'plugin', name, ...(owner && { owner }) }))),
      disablePlugins(
        state,
        changes.map(({ what }) => what),
        implied,
      ),
    );
  },
});
