import { setTimeout as sleep } from 'node:timers/promises';
import { orAborted } from '../../connection/abort.ts';
import { listPending, parsePending } from '../../model/handler-marker.ts';
import type { Change, Wait } from '../../model/task.ts';
import type { Shell } from '../schedule/hosts/shells.ts';
import { failed } from './failures.ts';
import { describeChange } from './outcome.ts';

const RUN_ROLE =
  'if the task waits for a pending handler, run its role too, or move the task after those that notify the handler';

interface Waiting {
  /** Reads the state again. @returns what still differs */
  readonly look: () => Promise<readonly Change[]>;
  /** The shell of the task's own host. */
  readonly shell: Shell;
  readonly signals: readonly (AbortSignal | undefined)[];
}

/** Repeats the look until nothing differs. @throws PlayError `failed` after the time limit */
export async function waitUntilNothingDiffers(
  { within, every, next }: Wait,
  { look, shell, signals }: Waiting,
): Promise<void> {
  const until = performance.now() + within * 1000;
  for (;;) {
    const pause = new AbortController();
    // The timer would keep the process alive.
    await orAborted(sleep(every * 1000, undefined, { signal: pause.signal }), ...signals).finally(() =>
      pause.abort(),
    );
    const changes = await look();
    if (changes.length === 0) return;
    if (performance.now() < until) continue;
    const pending = await pendingOn(shell);
    throw failed(`timed out after ${within} s`, {
      why: [...changes.map(describeChange), ...pending.map((each) => `pending handler: ${each}`)].join('\n'),
      next: next ?? (pending.length > 0 ? RUN_ROLE : undefined),
    });
  }
}

/** The pending handlers of all roles on the host. The wait may depend on them. */
async function pendingOn(shell: Shell): Promise<readonly string[]> {
  const [answer] = await shell.ask([{ script: listPending }], { fresh: true });
  return answer === undefined || typeof answer === 'string' ? [] : parsePending(answer);
}
