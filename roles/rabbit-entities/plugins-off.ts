import { defineTask } from '../../lib/index.ts';
import { brokerReader } from '../domain/rabbitmq/erlang/reader.ts';
import { writer } from '../domain/rabbitmq/writer/writer.ts';

/** The plugins of a node. */
interface Plugins {
  readonly enabled: readonly string[];
  /** The running applications, each with its dependencies. */
  readonly running: Readonly<Record<string, readonly string[]>>;
}

const pluginsOf = brokerReader<[], Plugins>('plugins:state', { name: 'plugins of the node' });

/** Disables plugins on a node. */
export const pluginsOff = defineTask<{ readonly names: readonly string[] }, Plugins | undefined>({
  name: 'rabbit-plugins-absent',
  title: ({ names }) => `plugins ${names.join(', ')} absent`,
  claims: ({ names }) => Object.fromEntries(names.map((name) => [`rabbitmq plugin ${name}`, 'disabled'])),
  fact: () => pluginsOf.certain(),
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
  apply: (_want, changes) => writer.disablePlugins(changes.map(({ what }) => what)),
});
