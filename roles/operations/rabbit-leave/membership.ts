import { defineTask, lines, sh, type TaskType } from '../../../lib/index.ts';
import { writer } from '../../domain/rabbitmq/erlang/writer.ts';
import type { NodeWant } from '../../domain/rabbitmq/membership/forgotten.ts';
import { underLock } from '../../domain/rabbitmq/node/commands.ts';
import { putAside } from '../../domain/rabbitmq/node/data-folder.ts';
import { refuseSilent } from '../../domain/rabbitmq/node/running.ts';
import { askBroker, isRunning, knownMembers, type Snapshot } from '../../domain/rabbitmq/node/snapshot.ts';
import { resource } from '../../domain/resources.ts';

/** The broker's application is stopped. Its VM may still run. */
export const appStoppedType: TaskType<NodeWant, Snapshot> = {
  name: 'rabbit-app-stopped',
  title: ({ node }) => `application of ${node} stopped`,
  resources: () => [resource('rabbitmq application', 'stopped')],
  fact: () => askBroker,
  diff(state) {
    refuseSilent(state);
    return isRunning(state) ? [{ what: 'application', from: 'running', to: 'stopped' }] : [];
  },
  apply: () => lines(underLock, writer.stopApp()),
};

export const appStopped = defineTask(appStoppedType);

/**
 * The node has no cluster and no data. If its broker can't start any more and so can't reset itself, its data folder is
 * moved aside, not deleted.
 */
export const resetType: TaskType<NodeWant, Snapshot> = {
  name: 'rabbit-reset',
  title: ({ node }) => `${node} reset`,
  resources: () => [resource('rabbitmq data', 'none')],
  fact: () => askBroker,
  diff(state) {
    const others = knownMembers(state).filter((name) => name !== state.node);
    return others.length === 0
      ? []
      : [{ what: 'data', from: `of a member with ${others.join(', ')}`, to: 'none' }];
  },
  apply: (_want, _changes, { live, unit }) =>
    lines(
      underLock,
      // The others have forgotten this node already, so a normal reset, which contacts them, may fail.
      // A node that comes back after it was forgotten boots without end, and a reset would wait for that.
      live === undefined || unit === 'activating'
        ? putAside
        : sh`${writer.reset()} 2>/dev/null || ${writer.forceReset()} || {
${putAside}
}`,
    ),
};

export const reset = defineTask(resetType);
