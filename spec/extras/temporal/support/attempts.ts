import PQueue from 'p-queue';
import type { CodeTraits } from '../../../../lib/extras/temporal/protocol.ts';
import { Attempt } from '../../../../lib/extras/temporal/worker/attempt.ts';
import { attemptPart } from '../../../../lib/extras/temporal/worker/attempt-part.ts';
import { KeptFiles } from '../../../../lib/extras/temporal/worker/kept/files.ts';
import type { Services } from '../../../../lib/extras/temporal/worker/process/messages.ts';
import { prepareRun } from '../../../../lib/features/run.ts';
import type { Playbook, RunEvent, RunOptions } from '../../../../lib/index.ts';
import { asRun } from '../../../../lib/util/as-run.ts';

interface Given {
  /** A folder that is the run's own. */
  readonly folder: string;
  /** The checkpoint of the attempt before. */
  readonly left?: string | undefined;
  /** The worker leaves after so many changes. */
  readonly changes?: number;
  readonly code?: CodeTraits;
  /** Whether the server no longer answers. */
  readonly isAway?: () => boolean;
}

/** One attempt of a whole playbook, without a server. `ending` is the exit code, or the text of what has ended it. */
export async function attempted(
  playbook: Playbook,
  options: RunOptions,
  { folder, left, changes, code = {}, isAway }: Given,
) {
  let stored = left;
  const events: RunEvent[] = [];
  const applied = new Set<string>();
  let made = 0;
  const save = async (packed: string) => {
    if (isAway?.()) return false;
    stored = packed;
    return true;
  };
  const worker = {
    save,
    fence: async () => !isAway?.() && (changes === undefined || made < changes),
  } as Services;
  const attempt = new Attempt({ run: folder, activityId: 'a', queue: 'q', attempt: 1, left }, worker);
  const end = playbook.plays.length;
  const work = { kind: 'span', play: 0, end, removed: [], reached: [], isOver: false } as const;
  const ending = await asRun(async () =>
    attemptPart(
      { prepared: await prepareRun(playbook, options), forks: new PQueue(), ticket: { queue: '', code } },
      { work, drifted: [] },
      {
        attempt,
        files: new KeptFiles(folder),
        name: 1,
        late: async () => undefined,
        listener(event) {
          events.push(event);
          if (event.type === 'applying') applied.add(event.id);
          if (event.type === 'task' && applied.has(event.id)) made += 1;
        },
      },
    ),
  ).then(({ exitCode }) => exitCode, String);
  await attempt.save();
  const errors = events.flatMap((event) => ('error' in event && event.error ? event.error.what : []));
  return { stored, ending, errors };
}
