import { defineTask, lines, type Script, sh } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { brokerReader } from '../erlang/reader.ts';
import { writer } from '../erlang/writer.ts';
import { askBroker, isRunning, type Snapshot } from './snapshot.ts';

/** The plugins of a node. */
export interface Plugins {
  readonly enabled: readonly string[];
  /** The running applications, each with its dependencies. */
  readonly running: Readonly<Record<string, readonly string[]>>;
}

export const askPlugins = brokerReader<[], Plugins>('plugins:state', { name: 'plugins of the node' });

/** Enables plugins on this node, and starts them if the broker is running. */
export const plugins = defineTask<{ readonly names: readonly string[] }, Snapshot>({
  name: 'rabbit-plugins',
  title: ({ names }) => `plugins ${names.join(', ')}`,
  resources: ({ names }) => names.map((name) => resource(`rabbitmq plugin ${name}`, 'enabled')),
  fact: () => askBroker,
  diff: (state, { names }) =>
    missing(names, state).map((name) => ({ what: name, from: 'disabled', to: 'enabled' })),
  apply: ({ names }, _changes, state) => {
    const wanted = missing(names, state);
    const byTool = writer.enablePluginsByTool(wanted, state.foreign !== undefined);
    // The running broker saves the tool's Erlang VM. If it fails, the tool says why.
    return isRunning(state) ? sh`( ${writer.enablePlugins(wanted)} ) 2>/dev/null || ${byTool}` : byTool;
  },
});

/**
 * Disables plugins on a running node. Falls back to the tool, because RabbitMQ's own packages don't let the broker write to
 * /etc/rabbitmq.
 * @param kept plugins that run only as dependencies and must keep running
 */
export function disablePlugins(
  state: Plugins | undefined,
  names: readonly string[],
  kept: readonly string[] = [],
): Script {
  if (state === undefined) throw new Error('the broker is not running');
  const byBroker = lines(kept.length > 0 && writer.enablePlugins(kept), writer.disablePlugins(names));
  const remaining = [...state.enabled, ...kept].filter((name) => !names.includes(name));
  return sh`( ${byBroker} ) 2>/dev/null || ${writer.setPluginsByTool(remaining)}`;
}

function missing(names: readonly string[], state: Snapshot): readonly string[] {
  const active = isRunning(state) ? (state.live?.applications ?? []) : state.disk.plugins;
  return names.filter((name) => !active.includes(name));
}
