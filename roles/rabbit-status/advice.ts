import { few } from '../domain/few.ts';
import { describeUnderway } from '../domain/migration/progress/unfinished.ts';
import { can } from '../domain/rabbitmq/capabilities.ts';
import { unknownHealth } from '../domain/rabbitmq/rules/safety.ts';
import { refusals } from './admission.ts';
import { ALARM_ADVICE } from './alarms.ts';
import { fullFrontends } from './limits.ts';
import { lossProblems } from './losses.ts';
import { outOfServiceAdvice } from './out-of-service.ts';
import { partitionOf } from './partitions.ts';
import type { Risk, Seen } from './seen.ts';
import { type Status, unknownMembers } from './status.ts';

const REDUNDANCY: Readonly<Record<Risk, string>> = {
  cluster: 'add brokers with ts-play scale-out.ts until there are at least three, two of them disc nodes',
  queues: 'replicate the named queues: use quorum queues with three members',
  address: 'add a second proxy to the inventory as a standby',
};

const MIRRORS =
  '; or add ha-mode to the matching policy with the highest priority, which is the only one that applies';

/**
 * What to do first. It is site.ts only if a problem is a deviation from the inventory. Causes that site.ts can't remove take
 * precedence, because other problems follow from them.
 */
export function adviceFor(seen: Seen, { wrong, losses }: Status): string {
  const partition = partitionOf(seen.health);
  if (partition) return partition.next;
  if ([...seen.health.values()].some(({ alarms }) => alarms.length > 0)) return ALARM_ADVICE;
  if (fullFrontends(seen).length > 0)
    return 'close connections or raise the named limit of HAProxy, then check the status again';
  const [disk] = seen.unmounted ?? [];
  if (disk) return `mount ${disk[1]} on ${disk[0]}, then run ts-play site.ts`;
  const unfinished = outOfServiceAdvice(seen.outOfService);
  if (unfinished) return unfinished;
  const unreachable = [
    ...seen.brokers.filter((host) => !seen.hosts.has(host)),
    ...seen.proxies.filter((host) => !seen.fronts.has(host)),
  ];
  if (unreachable.length > 0)
    return `start ${few([...new Set(unreachable)])} or restore SSH access; to replace a dead host, install a new one with the same name and run ts-play site.ts`;
  const [risky, manual] = [lossProblems(losses, seen.accepted).map(({ text }) => text), manualProblems(seen)];
  const problems = wrong.filter((text) => !risky.includes(text));
  if (problems.some((text) => !manual.includes(text)))
    return 'run ts-play site.ts, which repairs what it can and reports the rest';
  if (problems.length > 0)
    return 'these problems need manual action: resolve each one, then check the status again';
  const risks = new Set(losses.flatMap(({ costs }) => costs.map(({ risk }) => risk)));
  const hasMirrors = [...seen.health.values()].some(({ version }) => version && can(version, 'mirrors'));
  return [...risks]
    .filter((risk) => !seen.accepted.includes(risk))
    .map((risk) => REDUNDANCY[risk] + (risk === 'queues' && hasMirrors ? MIRRORS : ''))
    .join('; ');
}

/** The problems that site.ts can't repair. */
function manualProblems(seen: Seen): readonly string[] {
  const views = [...seen.health.values()];
  return [
    ...(seen.migration ? describeUnderway(seen.migration) : []),
    ...unknownHealth(views),
    ...unknownMembers(seen, views),
    ...refusals(seen.admissions),
    ...seen.connections,
  ];
}
