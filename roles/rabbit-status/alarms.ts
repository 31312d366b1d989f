import { formatSize } from '../../lib/index.ts';
import type { Checklist } from '../domain/rabbitmq/facts/checklist.ts';
import type { Health } from '../domain/rabbitmq/facts/health.ts';
import type { Seen } from './seen.ts';

export const ALARM_ADVICE =
  'follow the advice for each problem: site.ts does not clear alarms, and does not restart brokers during an alarm';

/** The alarms of the cluster, each with its figures and what ends it. */
export function alarmsOf(view: Health | undefined, { health, checklists }: Seen): readonly string[] {
  return (view?.alarms ?? []).map(({ what, node }) => {
    const [host = ''] = [...health].find(([, each]) => each.node === node) ?? [];
    return `${node ?? 'the cluster'} has an alarm: ${what}${detailsOf(what, checklists.get(host))}`;
  });
}

function detailsOf(what: string, figures: Checklist | undefined): string {
  const size = (bytes: number | null = null) =>
    bytes === null ? 'an unknown amount' : formatSize(bytes, 1000);
  if (what === 'disk')
    return `, with ${size(figures?.diskFree)} free and a limit of ${size(figures?.diskLimit)}. All publishers are blocked: free disk space there, consume or purge long queues, or lower disk_free_limit`;
  if (what === 'memory')
    return `, with ${size(figures?.memoryUsed)} in use and a limit of ${size(figures?.memoryLimit)}. All publishers are blocked: consume or purge long queues, close connections, or add memory; rabbitmq-diagnostics memory_breakdown shows what uses it`;
  return '';
}
