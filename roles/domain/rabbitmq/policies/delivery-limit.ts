import type { Vars } from '../../settings/rabbitmq/policy.ts';
import { can } from '../versions/capabilities.ts';

/** The default of RabbitMQ 4. */
export const DELIVERY_LIMIT = 20;

/** A limit that no message reaches. status_details.erl has the same number. */
export const UNREACHABLE_LIMIT = 1_000_000_000;

/** Whether a quorum queue with this delivery limit gives up messages. */
export function isReachable(limit: unknown): boolean {
  return Number(limit) >= 0 && Number(limit) < UNREACHABLE_LIMIT;
}

/** The `delivery-limit` that the inventory asks for. Before 4.0, a queue without the key has no limit. */
export function deliveryLimitOf(vars: Vars, version: string): number | undefined {
  const limit = vars.ha_policy_delivery_limit;
  if (limit !== -1) return limit;
  if (can(version, 'reappliesNoLimit')) return UNREACHABLE_LIMIT;
  return can(version, 'noDeliveryLimit') ? limit : undefined;
}
