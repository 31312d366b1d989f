import { type Change, defineTask, lines, sh, type until } from '../../../lib/index.ts';
import { startApplication } from '../../domain/rabbitmq/boot/start-application.ts';
import { BROKER_SERVICE, underLock } from '../../domain/rabbitmq/node/commands.ts';
import {
  isRunning,
  parseSnapshot,
  type Snapshot,
  snapshotScript,
} from '../../domain/rabbitmq/node/snapshot.ts';
import { askBrokerNow } from '../../domain/rabbitmq/states/read.ts';
import { resource } from '../../domain/resources.ts';

const startUnit = sh`systemctl reset-failed ${BROKER_SERVICE} 2>/dev/null || :
systemctl --no-block start ${BROKER_SERVICE}
n=0
while [ "$(systemctl show -p ActiveState --value ${BROKER_SERVICE})" = inactive ] && [ "$n" -lt 50 ]; do
  sleep 0.2; n=$((n + 1))
done`;

/**
 * Starts a broker without waiting for it. Members that were stopped together wait for each other, so all have to be
 * started first.
 */
export const brokerStarting = defineTask<Record<never, never>, Snapshot>({
  name: 'rabbit-begun',
  title: () => 'start the broker',
  resources: () => [resource('rabbitmq application', 'running')],
  fact: () => askBrokerNow,
  diff(state): readonly Change[] {
    // A paused broker resumes by itself.
    if (state.unit === 'activating' || isRunning(state) || state.live?.pausedWith) return [];
    return [{ what: 'broker', from: state.live ? 'application stopped' : state.unit, to: 'started' }];
  },
  apply: (_want, _changes, state) => (state.live ? lines(underLock, startApplication(startUnit)) : startUnit),
});

/** The condition for {@link until}: the broker runs. If not, the reason includes the last relevant line of its log. */
export const runs: Pick<Parameters<typeof until>[0], 'probe' | 'holds'> = {
  probe: sh`${snapshotScript}
find_log
tail -n 400 "$log" 2>/dev/null | grep -E 'Waiting for|timeout_waiting|rror' | tail -n 1 | sed 's/^/last: /'`,
  holds(reply) {
    const state = parseSnapshot(reply);
    if (isRunning(state)) return true;
    if (state.failing) return `${state.node} can't boot. Its log says: ${state.failing}`;
    const last = /^last: (.*)$/m.exec(reply.stdout)?.[1];
    return `${state.node} is ${state.unit}${last === undefined ? '' : `, last log entry: ${last}`}`;
  },
};
