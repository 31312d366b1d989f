import type { Task } from '../../../lib/index.ts';
import { brokerJob } from '../../domain/migration/move/job.ts';
import { CONTINUE_IN_PLACE } from '../../domain/migration/progress/unfinished.ts';
import type { Conversion } from './plan.ts';

/**
 * Closes the virtual host, replaces its queues and opens it again. The broker finishes this even if the run is killed.
 * @param id names the migration, for its counts
 */
export function convert(id: string, conversion: Conversion): readonly Task[] {
  const { vhost, queues, policies, classicByDefault } = conversion;
  const data = { id, vhost, plan: JSON.stringify({ queues, policies, classicByDefault }), onlyOpen: false };
  return brokerJob({
    title: `migrate the virtual host ${vhost}`,
    start: 'convert:start',
    data,
    next: CONTINUE_IN_PLACE,
  });
}

/**
 * Continues with the plan in the record of the virtual host.
 * @param onlyOpen declares the missing queues, opens it, and then moves its messages back, so that consumers can make room for them
 */
export function resume(id: string, vhost: string, onlyOpen: boolean): readonly Task[] {
  return brokerJob({
    title: `${onlyOpen ? 'open' : 'finish'} the virtual host ${vhost}`,
    start: 'convert:start',
    data: { id, vhost, onlyOpen },
    next: onlyOpen ? 'remove the cause and run this again; the messages wait meanwhile' : CONTINUE_IN_PLACE,
    interrupts: onlyOpen,
  });
}
