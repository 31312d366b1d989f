import { defineHandoff, type Gate, type GivenTaskOptions, type Task } from '../../lib/index.ts';
import { brokerNamed } from '../domain/haproxy/facts/servers.ts';
import { serverDrained as drained } from '../domain/haproxy/tasks/server-drained.ts';
import * as operation from '../operations/rabbit-leave/index.ts';
import { asRole } from './as-role.ts';

export { inventoryPlay, queueTable } from '../operations/rabbit-leave/index.ts';

/** Only the gate was told which queues may be lost. The operation checks them again. */
const mayBeLost = defineHandoff<readonly string[]>({
  name: 'queues that may be lost',
  from: 'the gate mayLeave',
  scope: 'run',
});

const { definition, params } = operation.rabbitLeave;

/** @deprecated Use `mayLeave` of `ts-play/operations/rabbit-leave`. */
export function mayLeave(host: string, lose: readonly string[] = []): Gate {
  const gate = operation.mayLeave(host, lose);
  return {
    ...gate,
    check(context) {
      context.handOff(mayBeLost, lose);
      return gate.check(context);
    },
  };
}

/** @deprecated Use `rabbitLeave` of `ts-play/operations/rabbit-leave`. */
export const rabbitLeave = asRole(
  'rabbit_leave_',
  { definition, params: { ...params, required: ['host'], properties: { host: params.properties.node } } },
  {
    params: ({ host }) => ({ node: host, lose: [], proxy_group: params.properties.proxy_group.default }),
    later: async ({ received }) => ({ lose: await received(mayBeLost, () => []) }),
  },
);

/** @deprecated Use `noNewClients` of `ts-play/operations/rabbit-leave`. */
export function serverDrained({ host }: { readonly host: string }, options?: GivenTaskOptions): Task {
  return drained(brokerNamed({ group: () => [] }, host), options);
}
