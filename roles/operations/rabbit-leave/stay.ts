import type { NoVars, StepContext, Task } from '../../../lib/index.ts';
import { brokerNamed } from '../../domain/haproxy/facts/servers.ts';
import { serverReady } from '../../domain/haproxy/tasks/server-drained.ts';
import { drainStates } from '../../domain/markers/drained.ts';
import type { Reasons } from '../../domain/rabbitmq/health/safety.ts';
import { hasMaintenance, maintenanceEnded } from '../../domain/rabbitmq/maintenance/task.ts';
import { isRunning } from '../../domain/rabbitmq/node/snapshot.ts';
import { proxyStates } from '../../domain/rolling/brokers/proxies.ts';
import { verdict } from '../../domain/verdict.ts';
import type { LeavingNode } from './leaver.ts';

/** Puts the node back into service unless drain.ts has drained it, then fails with the reasons why it can't leave. */
export async function stay(
  context: StepContext<NoVars>,
  { host, node, snapshot }: LeavingNode,
  reasons: Reasons,
  proxyGroup: string,
): Promise<readonly Task[]> {
  if ((await drainStates(context, [{ name: host }])).get(host))
    return [rejection(host, reasons, 'stays drained')];
  const broker = brokerNamed(context, host);
  const proxies = [...(await proxyStates(context, proxyGroup)).keys()];
  const drained = snapshot && isRunning(snapshot) && hasMaintenance(snapshot.live?.version);
  return [
    ...(drained && node !== undefined ? [maintenanceEnded({ node }, { on: host })] : []),
    ...proxies.map((on) => serverReady(broker, { on, title: `new clients for ${host} again on ${on}` })),
    rejection(host, reasons, 'is in service again'),
  ];
}

function rejection(host: string, reasons: Reasons, state: string): Task {
  const next = `${host} ${state}: fix the problem, then run this again`;
  return verdict({ that: `${host} can still leave the cluster without a loss`, next }, reasons);
}
