import {
  type Change,
  defineFact,
  type Fact,
  type Pending,
  packageUpgrade,
  reboot,
  sh,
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

/** Why the task `reboot` would restart the host: a newer kernel, or /run/reboot-required. */
export const askRebootReasons = (pending: readonly Pending[]) => changesOf(reboot(), pending);

/** No package of dnf creates /run/reboot-required. Its exit code is the same if it lacks this command. */
export const askDnfNeedsReboot = defineFact<boolean>({
  name: 'whether dnf asks for a reboot',
  fresh: true,
  script: sh`if ! command -v apt-get >/dev/null && command -v dnf >/dev/null; then
  LC_ALL=C dnf needs-restarting -r </dev/null 2>&1 || :
fi`,
  parse: ({ stdout }) => stdout.includes('Reboot is required'),
});
