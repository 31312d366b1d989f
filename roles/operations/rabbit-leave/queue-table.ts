import { defineHandoff, type RoleUse, type StepContext, step } from '../../../lib/index.ts';
import { askHealth, type QueueHealth, queueTitle } from '../../domain/rabbitmq/health/health.ts';
import { selfContainedSteps } from '../../domain/self-contained-steps.ts';

/** The queues of a cluster by title, without exclusive ones, which are deleted with their connection. */
type Queues = ReadonlyMap<string, QueueHealth>;

const queuesBefore = defineHandoff<Queues | undefined>({
  name: 'queues before',
  from: 'the role queues-before',
  scope: 'run',
});

/**
 * Reports how queues changed during a run. `before` stores the state of the queues, `after` shows those that changed
 * and counts the others.
 */
export function queueTable(): { readonly before: RoleUse; readonly after: RoleUse } {
  return {
    before: selfContainedSteps('queues-before', [
      step('note the queues', async (context) => {
        context.handOff(queuesBefore, await queuesOf(context));
      }),
    ]),
    after: selfContainedSteps('queues-after', [
      step('compare the queues', async (context) => {
        const first = await context.received(queuesBefore, () => undefined);
        const now = await queuesOf(context);
        if (first === undefined || now === undefined || context.check) return;
        const rows = tableRows(first, now);
        const moved = rows.filter(({ before, after }) => before !== after);
        if (moved.length === 0) return;
        const same = rows.length - moved.length;
        context.report({
          title: 'queues before and after',
          text: tableText(moved, same),
          data: { moved, same },
        });
      }),
    ]),
  };
}

export interface TableRow {
  readonly queue: string;
  readonly type: string;
  readonly before: string;
  readonly after: string;
}

/**
 * The nodes of each queue before and after. The leader is before the colon. Replicas that don't run or are not
 * synchronised are in parentheses.
 */
export function tableRows(before: Queues, after: Queues): readonly TableRow[] {
  return [...new Map([...before, ...after])]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([title, { type }]) => ({
      queue: title,
      type,
      before: placeOf(before.get(title)),
      after: placeOf(after.get(title)),
    }));
}

function placeOf(queue: QueueHealth | undefined): string {
  if (queue === undefined) return 'absent';
  const { leader, members, online } = queue;
  const label = (node: string) => (online.includes(node) ? shortName(node) : `(${shortName(node)})`);
  const others = members.filter((node) => node !== leader).sort();
  return `${leader === null ? 'no leader' : label(leader)}: ${others.map(label).join(' ')}`.replace(
    /: $/,
    '',
  );
}

/** Without the usual prefix `rabbit@`. */
function shortName(node: string): string {
  return node.replace(/^rabbit@/, '');
}

/** A table with a header, and a last line with the number of unchanged queues. */
export function tableText(rows: readonly TableRow[], same: number): string {
  const all = [{ queue: 'queue', type: 'type', before: 'before', after: 'after' }, ...rows];
  const width = (key: keyof TableRow) => Math.max(...all.map((row) => row[key].length));
  const text = all.map(({ queue, type, before, after }) =>
    `${queue.padEnd(width('queue'))}  ${type.padEnd(width('type'))}  ${before.padEnd(width('before'))}  ${after}`.trimEnd(),
  );
  return [...text, ...(same > 0 ? [`${same} more are unchanged`] : [])].join('\n');
}

async function queuesOf({ hosts, query }: StepContext<unknown>): Promise<Queues | undefined> {
  const views = [...(await query(hosts, askHealth)).values()];
  const view = views.find((each) => each?.running && each.queues !== null);
  const queues = view?.queues?.filter(({ exclusive }) => !exclusive);
  return queues && new Map(queues.map((queue) => [queueTitle(queue), queue]));
}
