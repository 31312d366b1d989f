import {
  type Change,
  defineFact,
  type Fact,
  type Pending,
  packageUpgrade,
  reboot,
  type Task,
} from '../../../lib/index.ts';

/** A new version of these must take the way of upgrade-rolling.ts. */
const OF_THE_BROKER = ['rabbitmq-server*', 'erlang*', 'esl-erlang*'];

/** Installs the system's updates. */
export function systemUpdates(): Task {
  return packageUpgrade({ except: OF_THE_BROKER });
}

/** What a task would change now. @param pending the earlier tasks that check mode did not apply */
function changesOf(task: Task, pending: readonly Pending[] = []): Fact<readonly Change[]> {
  return defineFact({
    name: task.title,
    fresh: true,
    timeLimit: 600,
    script: task.probe.script,
    parse: (reply) => task.assess(reply, pending).changes,
  });
}

/** By the package lists that the host has. */
export const askUpdates = () => changesOf(systemUpdates());

/** Why the task `reboot` would restart the host. */
export const askRebootReasons = (pending: readonly Pending[]) => changesOf(reboot(), pending);
