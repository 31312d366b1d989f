import type { HostView, Task } from '../../../lib/index.ts';
import { plugins } from '../rabbitmq/node/plugins.ts';
import { madeOnHost } from './on-host.ts';

/** Enables plugins and records them, so that they are disabled when they leave the inventory. */
export function recordedPlugins(host: HostView, names: readonly string[]): Task {
  return madeOnHost(host, plugins({ names }), ({ what: name }) => ({ what: 'plugin', name }));
}
