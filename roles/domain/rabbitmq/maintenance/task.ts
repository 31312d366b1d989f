import { defineFact, defineTask, lines, type TaskType } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { writer } from '../erlang/writer.ts';
import type { NodeWant } from '../membership/forgotten.ts';
import { underLock } from '../node/commands.ts';
import { leaveMaintenance, maintenanceMode } from './mode.ts';

/** Whether the node is in maintenance mode. */
const inMaintenance = defineFact({
  name: 'maintenance mode',
  script: maintenanceMode,
  parse({ stdout }) {
    if (stdout !== 'on' && stdout !== 'off')
      throw new Error('the broker did not report whether it is in maintenance mode');
    return stdout === 'on';
  },
});

/**
 * Puts a node into maintenance mode: it accepts no clients, closes their connections and transfers its queue leaders.
 */
export const maintenanceType: TaskType<NodeWant, boolean> = {
  name: 'rabbit-maintenance',
  title: ({ node }) => `${node} in maintenance mode`,
  resources: ({ node }) => [resource(`rabbitmq maintenance of ${node}`, 'on')],
  fact: () => inMaintenance,
  diff: (on) => (on ? [] : [{ what: 'maintenance mode', from: 'off', to: 'on' }]),
  apply: () => lines(underLock, writer.drain()),
};

export const maintenance = defineTask(maintenanceType);

/** Ends a node's maintenance mode: it accepts clients again. Without resources, since {@link maintenance} may precede it. */
export const maintenanceEnded = defineTask<NodeWant, boolean>({
  name: 'rabbit-maintenance-ended',
  title: ({ node }) => `${node} back in service`,
  fact: () => inMaintenance,
  diff: (on) => (on ? [{ what: 'maintenance mode', from: 'on', to: 'off' }] : []),
  apply: () => lines(underLock, leaveMaintenance),
});
