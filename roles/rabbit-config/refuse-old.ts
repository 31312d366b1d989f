import { failedError } from '../domain/errors.ts';
import { can } from '../domain/rabbitmq/capabilities.ts';
import type { Vars } from '../domain/settings/rabbitmq/config.ts';

/** @throws PlayError if the broker is too old for a wanted setting. A broker of unknown version is not checked. */
export function refuseOld(host: string, own: Vars, version: string | null | undefined): void {
  if (!version) return;
  if (own.rabbit_config_mqtt_queue_type === 'quorum' && !can(version, 'mqttQueueType')) {
    throw failedError(`RabbitMQ ${version} can't change the queue type of MQTT sessions`, {
      why: 'before 3.12, devices with an existing session could no longer subscribe',
      next: 'remove rabbit_config_mqtt_queue_type; on this version, a policy that mirrors queues also replicates the sessions',
      where: { host },
    });
  }
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major > 3 || minor >= 13) return;
  const given = Object.entries({ ...own.rabbit_config_settings, ...own.rabbit_config_secret_settings });
  const [cut] =
    given.find(([, value]) => /^'.*#/.test(typeof value === 'string' ? value : value.reveal())) ?? [];
  if (cut !== undefined) {
    throw failedError(`RabbitMQ ${version} would read the value of ${cut} only up to its #`, {
      why: 'this version has no quotes in rabbitmq.conf',
      next: 'choose a value without #, or set it in rabbit_config_advanced',
      where: { host },
    });
  }
  if (own.rabbit_config_default_queue_type === undefined) return;
  throw failedError(`RabbitMQ ${version} has no default_queue_type in rabbitmq.conf`, {
    why: 'the setting exists since 3.13, and a broker does not start with an unknown setting',
    next: 'remove rabbit_config_default_queue_type, and set default_queue_type for each virtual host (role rabbit-entities)',
    where: { host },
  });
}
