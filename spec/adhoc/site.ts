import { connectLocal } from '../../lib/connection/local.ts';
import { HostSession } from '../../lib/host/session.ts';
import type { Inventory } from '../../lib/inventory/inventory.ts';
import { parseInventory } from '../../lib/inventory/load.ts';
import { run } from '../../lib/job/run.ts';
import type { RunEvent } from '../../lib/model/results/events.ts';
import type { RunOptions } from '../../lib/run/options.ts';
import type { HostWork, WorkPlay } from '../../lib/run/prepare/work.ts';
import type { RunResult } from '../../lib/run/run.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';

/** An inventory with these hosts in the group `web`. */
export function inventoryOf(names: readonly string[]): Inventory {
  return parseInventory(`web:\n  hosts:\n${names.map((name) => `    ${name}:\n`).join('')}`, 'hosts.yml');
}

/** This machine as a host. Call `close` at the end. */
export function localSession(): HostSession {
  return new HostSession('h1', connectLocal(), new Redactor());
}

export interface WorkRun {
  readonly result: RunResult;
  readonly events: readonly RunEvent[];
  /** The lines of output, as `HOST LINE`. */
  readonly lines: readonly string[];
}

/** Does ad hoc work on the hosts of an inventory. */
export async function runWork(
  work: HostWork,
  options: Partial<RunOptions> & Pick<RunOptions, 'inventory'>,
): Promise<WorkRun> {
  const events: RunEvent[] = [];
  const play: WorkPlay = { name: 'exec', hosts: 'all', work };
  const { onEvent } = options;
  const result = await run(
    { plays: [play] },
    {
      ...options,
      onEvent: (event) => {
        events.push(event);
        onEvent?.(event);
      },
    },
  );
  const lines = events.flatMap((event) => (event.type === 'output' ? [`${event.host} ${event.line}`] : []));
  return { result, events, lines };
}
