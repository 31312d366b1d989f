import { check, type NoVars, type StepContext, sh, type Task } from '../../../lib/index.ts';
import { brokerNamed } from '../../domain/haproxy/facts/servers.ts';
import { serverReady } from '../../domain/haproxy/tasks/server-drained.ts';
import { drainStates } from '../../domain/markers/drained.ts';
import { isRunning } from '../../domain/rabbitmq/facts/snapshot.ts';
import type { Reasons } from '../../domain/rabbitmq/rules/safety.ts';
import { hasMaintenance } from '../../domain/rabbitmq/scripts/maintenance.ts';
import { maintenanceEnded } from '../../domain/rabbitmq/tasks/maintenance.ts';
import { proxyStates } from '../../domain/rolling/brokers/proxies.ts';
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
  return check({
    that: `${host} can still leave the cluster without a loss`,
    // All facts were read before.
    probe: sh`:`,
    holds: () => reasons.join('\n') || true,
    next: `${host} ${state}: fix the problem, then run this again`,
  });
}
