import { defineTask, sh } from '../../../../lib/index.ts';
import { askBroker, isRunning, type Snapshot } from '../facts/snapshot.ts';
import { writer } from '../writer/writer.ts';

/** Enables plugins on this node, and starts them if the broker is running. */
export const plugins = defineTask<{ readonly names: readonly string[] }, Snapshot>({
  name: 'rabbit-plugins',
  title: ({ names }) => `plugins ${names.join(', ')}`,
  claims: ({ names }) => Object.fromEntries(names.map((name) => [`rabbitmq plugin ${name}`, 'enabled'])),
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

function missing(names: readonly string[], state: Snapshot): readonly string[] {
  const active = isRunning(state) ? (state.live?.applications ?? []) : state.disk.plugins;
  return names.filter((name) => !active.includes(name));
}
