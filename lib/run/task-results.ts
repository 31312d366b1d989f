import { OutputCap } from '../journal/output-cap.ts';
import type { RunEvent } from '../model/results/events.ts';

/** The `task` event of one task on one host, with what its script printed. After a retry, that of the last attempt. */
export type TaskResult = Extract<RunEvent, { type: 'task' }> & {
  /** Without secrets, and without the last newline. Missing, like `stderr`, if the task printed nothing on either. */
  readonly stdout?: string | undefined;
  readonly stderr?: string | undefined;
  /** True if the output is past a limit of recorded output: a note in it replaces what is left out. */
  readonly truncated?: boolean | undefined;
};

/** Joins the events of tasks with their output. */
export class TaskResults {
  readonly all: TaskResult[] = [];
  readonly #lines = new Map<string, Record<'stdout' | 'stderr', string[]>>();
  readonly #cap = new OutputCap(({ event }) => {
    if (event.type !== 'output') return;
    const lines = this.#lines.getOrInsertComputed(event.id, () => ({ stdout: [], stderr: [] }));
    lines[event.stream].push(event.line);
  });

  take(event: RunEvent): void {
    if (event.type === 'output') this.#cap.take({ at: 0, event });
    if (event.type !== 'applying' && event.type !== 'task') return;
    const truncated = this.#cap.close(event.id);
    const lines = this.#lines.get(event.id);
    this.#lines.delete(event.id);
    if (event.type === 'applying') return;
    const output = lines && { stdout: lines.stdout.join('\n'), stderr: lines.stderr.join('\n') };
    this.all.push(output ? { ...event, ...output, ...(truncated && { truncated }) } : event);
  }
}
