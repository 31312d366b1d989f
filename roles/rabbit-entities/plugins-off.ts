import { defineTask } from '../../lib/index.ts';
import { askPlugins, disablePlugins, type Plugins } from '../domain/rabbitmq/node/plugins.ts';
import { resource } from '../domain/resources.ts';

/** Disables plugins on a node. */
export const pluginsOff = defineTask<{ readonly names: readonly string[] }, Plugins | undefined>({
  name: 'rabbit-plugins-absent',
  title: ({ names }) => `plugins ${names.join(', ')} absent`,
  resources: ({ names }) => names.map((name) => resource(`rabbitmq plugin ${name}`, 'disabled')),
  fact: () => askPlugins.certain(),
  diff(state, { names }) {
    if (state === undefined) throw new Error('the broker is not running');
    const { enabled, running } = state;
    const gone = names.filter((name) => enabled.includes(name) || name in running);
    for (const name of gone) {
      const [dependent] = Object.keys(running).filter(
        (other) => running[other]?.includes(name) && !names.includes(other),
      );
      if (dependent !== undefined) {
        throw new Error(`${dependent} needs the plugin ${name}: disable both or neither`);
      }
    }
    return gone.map((name) => ({ what: name, from: 'enabled', to: 'disabled' }));
  },
  apply: (_want, changes, state) =>
    disablePlugins(
      state,
      changes.map(({ what }) => what),
    ),
});
