import { defineFact, defineTask, lines, type Script, sh, type TaskType } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import { compareVersions } from '../../versions.ts';
import { brokerWord, brokerWriter } from '../erlang/call.ts';
import { writer } from '../erlang/writer.ts';
import type { NodeWant } from '../membership/forgotten.ts';
import { underLock } from '../node/commands.ts';

/** Prints whether the broker is in maintenance mode: `on` or `off`; `none` if it has no such mode or does not answer. */
export const maintenanceMode: Script = sh`${brokerWord<[]>('words:maintenance')()}
case $answer in true) echo on ;; false) echo off ;; *) echo none ;; esac`;

/** Starts maintenance mode. If the direct call fails, RabbitMQ's slower tool repeats it, and explains a second failure. */
export const enterMaintenance: Script = sh`( ${brokerWriter<[]>('maintenance:drain')()} ) || ${writer.drain()}`;

/** Ends maintenance mode if the broker is in it. */
export const leaveMaintenance: Script = sh`if [ "$( ${maintenanceMode} )" = on ]; then
  ${writer.revive()}
fi`;

/** Whether this version has a working maintenance mode: from 3.8.8 on, except 3.11.17. */
export function hasMaintenance(version: string | null | undefined): boolean {
  return !!version && version !== '3.11.17' && compareVersions(version, '3.8.8') >= 0;
}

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
