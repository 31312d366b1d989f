import type { InventoryHost } from '../../inventory/inventory.ts';
import { CONTROLLER } from '../../run/prepare/hosts-of.ts';
import { inputError } from '../../util/errors.ts';
import { isQueueName, QUEUE_NAME } from './options.ts';
import { QUEUE_VARIABLE } from './protocol.ts';

/** Whether this is the `localhost` that no inventory has: any worker stands for it. */
export function isController(host: InventoryHost): boolean {
  return host.name === CONTROLLER.name && host.groups.length === 0;
}

/** The task queue that serves a host. @throws PlayError `input` for a variable that is no name */
export function queueOf(host: InventoryHost, otherwise: string): string {
  const value = host.vars[QUEUE_VARIABLE] ?? otherwise;
  const name = typeof value === 'number' ? String(value) : value;
  if (typeof name === 'string' && isQueueName(name)) return name;
  throw inputError(`${QUEUE_VARIABLE} must be ${QUEUE_NAME}`, {
    where: { host: host.name, ...host.place(QUEUE_VARIABLE) },
    next: `write the name that a worker has after --queue: ${QUEUE_VARIABLE}: dmz`,
  });
}
