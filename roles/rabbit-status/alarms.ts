import { formatSize } from '../../lib/index.ts';
import type { Checklist } from '../domain/rabbitmq/health/checklist.ts';
import type { Health } from '../domain/rabbitmq/health/health.ts';
import { type Problem, withStep } from './causes.ts';
import type { Seen } from './seen.ts';

/** The alarms of the cluster, each with its figures and what ends it. */
export function alarmsOf(view: Health | undefined, { health, checklists }: Seen): readonly Problem[] {
  return (view?.alarms ?? []).map(({ what, node }) => {
    const [host = ''] = [...health].find(([, each]) => each.node === node) ?? [];
    const { text, next } = alarmProblem(
      `${node ?? 'the cluster'} has an alarm: ${what}`,
      what,
      checklists.get(host),
    );
    const isAlone =
      host !== '' &&
      view?.alarms.every((each) => each.node === node) &&
      view.up.filter((each) => each === node || !view.draining.includes(each)).length > 2;
    const drain = isAlone
      ? `. To unblock the publishers meanwhile, run ts-play drain.ts --node ${host}, which stops that broker`
      : '';
    return { text: text + drain, next: next + drain };
  });
}

function alarmProblem(text: string, what: string, figures: Checklist | undefined): Problem {
  const size = (bytes: number | null = null) =>
    bytes === null ? 'an unknown amount' : formatSize(bytes, 1000);
  if (what === 'disk')
    return withStep(
      `${text}, with ${size(figures?.diskFree)} free and a limit of ${size(figures?.diskLimit)}. All publishers are blocked`,
      'free disk space there, consume or purge long queues, or lower the limit with rabbitmqctl set_disk_free_limit',
    );
  if (what === 'memory')
    return withStep(
      `${text}, with ${size(figures?.memoryUsed)} in use and a limit of ${size(figures?.memoryLimit)}. All publishers are blocked`,
      'consume or purge long queues, close connections, or add memory; rabbitmq-diagnostics memory_breakdown shows what uses it',
    );
  return { text, next: "see rabbitmq-diagnostics alarms and the broker's log" };
}
