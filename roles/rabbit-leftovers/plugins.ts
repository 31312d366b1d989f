import { defineTask, lines } from '../../lib/index.ts';
import { noteOnHost } from '../domain/made/on-host.ts';
import { askPlugins, type Plugins } from '../domain/rabbitmq/tasks/plugins.ts';
import { writer } from '../domain/rabbitmq/writer/writer.ts';

interface Want {
  readonly names: readonly string[];
  /** These keep running, also those that run only because one of `names` needs them. */
  readonly wanted: readonly string[];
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
  apply({ wanted }, changes, state) {
    const implied = wanted.filter((name) => state && name in state.running && !state.enabled.includes(name));
    return lines(
      noteOnHost(implied.map((name) => ({ what: 'plugin', name }))),
      implied.length > 0 && writer.enablePlugins(implied),
      writer.disablePlugins(changes.map(({ what }) => what)),
    );
  },
});
