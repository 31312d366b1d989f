import { type Apply, type Assessment, type HostView, sh, type Task } from '../../lib/index.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import { JOIN, statusOf } from '../domain/role-parts.ts';
import { configSettings } from '../domain/settings/rabbitmq/config.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';

/** Whether the first start is left to the role rabbit-join of this run. */
export function isStartDeferred(host: HostView): boolean {
  return host.setting(joinSettings, 'rabbit_service') === 'started' && statusOf(host, JOIN) === 'selected';
}

/** Whether the package is kept from starting the broker. Only a running broker can reject invalid lines before they are written. */
export function isStartSkipped(host: HostView): boolean {
  const lines = {
    ...host.setting(configSettings, 'rabbit_config_settings'),
    ...host.setting(configSettings, 'rabbit_config_secret_settings'),
  };
  return isStartDeferred(host) && Object.keys(lines).length === 0;
}

/** The same installation tasks, during which the package does not start the broker if its start is deferred. */
export function withoutStart(host: HostView, tasks: readonly Task[]): readonly Task[] {
  if (!isStartSkipped(host)) return tasks;
  const wrapped = (found: Assessment): Assessment => ({
    ...found,
    apply: () => skippingStart(found.apply()),
    consequences() {
      const fact = found.consequences?.();
      return fact && { ...fact, parse: (reply) => wrapped(fact.parse(reply)) };
    },
  });
  return tasks.map((task) => ({ ...task, assess: (...args) => wrapped(task.assess(...args)) }));
}

/** The condition refers to a descriptor of this script's process, so a killed script leaves nothing that prevents a start. */
function skippingStart(apply: Apply): Apply {
  const script = sh`hold=${`/run/systemd/system/${BROKER_SERVICE}.service.d`}
mkdir -p "$hold"
exec 7<"$hold"
read -r holder _ </proc/self/stat
trap 'rm -f "$hold/ts-play-install.conf"; systemctl daemon-reload' EXIT
printf '[Unit]\nConditionPathExists=!/proc/%s/fd/7/ts-play-install.conf\n' "$holder" >"$hold/ts-play-install.conf"
( ${apply.script}
) 7<&-`;
  return { ...apply, script };
}
