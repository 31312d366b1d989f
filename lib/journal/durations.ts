import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import type { TaskRef } from '../model/results/events.ts';
import { defaultRunsFolder, runFile } from './folder.ts';
import { readEventLine } from './format.ts';
import { readStart, runIds } from './read.ts';

/** Shorter tasks are over before somebody wonders how long they take. */
const LONG_MS = 5000;
/** Earlier runs that are searched, the newest first. */
const RUNS = 20;
/** A line of a task that took 1 s or more. Most lines need not be parsed. */
const SLOW_TASK = /"type":"task".*"durationMs":\d{4}/;

/** How long a change took in the newest earlier run that made it: on the same host, or else on another one. */
export type Durations = (task: Omit<TaskRef, 'id'>) => number | undefined;

/**
 * Reads how long the tasks of a playbook took in earlier runs.
 * @param playbook its path, as in the command line
 */
export async function readDurations(folder: string, playbook: string): Promise<Durations> {
  const known = new Map<string, number>();
  for (const id of (await runIds(folder)).slice(-RUNS).toReversed()) {
    for (const [task, ms] of await longTasks(runFile(folder, id), playbook).catch(() => [])) {
      known.getOrInsert(keyOf(task, task.host), ms);
      known.getOrInsert(keyOf(task), ms);
    }
  }
  return (task) => known.get(keyOf(task, task.host)) ?? known.get(keyOf(task));
}

function keyOf({ play, role, task }: Omit<TaskRef, 'id'>, host = ''): string {
  return [play, role, task, host].join('\n');
}

/** The long tasks of a run; none if it was a run of another playbook. */
async function longTasks(
  file: string,
  playbook: string,
): Promise<readonly (readonly [Omit<TaskRef, 'id'>, number])[]> {
  const found: (readonly [Omit<TaskRef, 'id'>, number])[] = [];
  const input = createReadStream(file);
  let isFirst = true;
  for await (const line of createInterface({ input })) {
    if (isFirst && readStart(line, file).playbook !== playbook) break;
    isFirst = false;
    if (!SLOW_TASK.test(line)) continue;
    const { event } = readEventLine(line);
    if (event.type === 'task' && event.status !== 'failed' && event.durationMs >= LONG_MS)
      found.push([event, event.durationMs]);
  }
  input.destroy();
  return found;
}

/**
 * How long tasks took in earlier runs of a playbook. The journals are read when the first question is asked: by then a task is
 * running for a while, so the controller has time.
 */
export function expectedDurations(journal: string | false | undefined, playbook: string): Durations {
  let known: Durations | undefined;
  return (task) => {
    if (known === undefined && journal !== false) {
      known = () => undefined;
      readDurations(journal ?? defaultRunsFolder(), playbook).then(
        (read) => {
          known = read;
        },
        // The folder can't be read. The warning about the journal of this run says so.
        () => {},
      );
    }
    return known?.(task);
  };
}
