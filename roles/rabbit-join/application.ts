import { defineTask, lines } from '../../lib/index.ts';
import { BROKER_CHAIN } from '../domain/certificates/renewal.ts';
import { startApplication } from '../domain/rabbitmq/boot/start-application.ts';
import { writer } from '../domain/rabbitmq/erlang/writer.ts';
import { BROKER_HOME, BROKER_SERVICE, underLock } from '../domain/rabbitmq/node/commands.ts';
import { askBroker, isRunning, type Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { silentText } from '../domain/rabbitmq/node/unpackaged.ts';
import { hasResource, resource } from '../domain/resources.ts';

export interface ApplicationWant {
  /** Check mode: a broker that doesn't answer may be one that an earlier task would have started, or given its cookie or certificate. */
  readonly predicting: boolean;
}

/**
 * The broker's application runs in its VM. `rabbitmqctl stop_app` stops it, and so does a join that was interrupted.
 */
export const application = defineTask<ApplicationWant, Snapshot>({
  name: 'rabbit-application',
  title: () => 'broker application running',
  resources: () => [resource('rabbitmq application', 'running')],
  fact: () => askBroker,
  diff(state, { predicting }, pending) {
    if (isRunning(state)) return [];
    if (state.live)
      return [{ what: 'application', from: state.live.pausedWith ? 'paused' : 'stopped', to: 'running' }];
    if (state.foreign) throw new Error(`${state.node} ${silentText(state.foreign)}`);
    const getsAccess = pending.some(
      (each) =>
        each.type === 'erlang-cookie' || BROKER_CHAIN.some((path) => hasResource(each, `file ${path}`)),
    );
    if (predicting && (state.silent === undefined || getsAccess)) return [];
    throw new Error(
      `${state.node} does not answer, although its unit is ${state.unit}: if it is frozen or overloaded, wait, or run on its host: systemctl stop ${BROKER_SERVICE}. If it was started with a different cookie than the one in ${BROKER_HOME}/.erlang.cookie, run this on every host with this error, without waiting in between: systemctl restart --no-block ${BROKER_SERVICE}`,
    );
  },
  apply: () => lines(underLock, startApplication(), writer.awaitStartup(120)),
});
