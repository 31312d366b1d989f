import { few } from '../domain/few.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import { type Health, queueTitle } from '../domain/rabbitmq/health/health.ts';
import { can } from '../domain/rabbitmq/versions/capabilities.ts';

/** The end of the advice for unreplicated queues. */
export const MQTT_ADVICE = '; for MQTT sessions, set rabbit_config_mqtt_queue_type: quorum';

/** Whether the MQTT plugin has named this queue, for the subscriptions of a session. */
export function isMqttSession({ name }: Named): boolean {
  return /^mqtt-subscription-.*qos[01]$/s.test(name);
}

/** MQTT clients cannot choose the type of their queues, so the usual advice for unreplicated queues does not help. */
export function mqttNotes(view: Health | undefined): readonly string[] {
  if (!view?.version || view.members.length < 2 || !can(view.version, 'mqttQueueType')) return [];
  const single = (view.queues ?? []).filter(
    (queue) =>
      isMqttSession(queue) &&
      queue.name.endsWith('qos1') &&
      queue.type === 'classic' &&
      !queue.exclusive &&
      queue.members.length < 2,
  );
  if (single.length === 0) return [];
  return [
    `persistent MQTT sessions have only one copy: ${few(single.map(queueTitle))}; set rabbit_config_mqtt_queue_type: quorum and run site.ts, then let each device connect once with a clean session. Each session is then a quorum queue, which suits at most a few thousand devices`,
  ];
}
