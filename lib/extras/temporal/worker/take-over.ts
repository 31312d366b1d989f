// All parts of a run are one run for the hosts, so that two names of one machine don't refuse each other. The name of the
// playbook in a lease tells the attempts apart.

import {
  type Author,
  askUnderway,
  defineAlive,
  makeAuthor,
  readUnderway,
} from '../../../host/lease/apply-record.ts';
import type { HostSession } from '../../../host/session.ts';
import { runName } from '../../../run/open-running.ts';
import type { PreparedRun } from '../../../run/prepare/check-input.ts';
import { sh } from '../../../util/sh.ts';
import { digest } from '../fingerprint.ts';
import type { Identity } from './attempt.ts';
import { releaseEarlier } from './delegates.ts';

/** How long one script waits on the host for a change of an earlier attempt, in seconds. */
const WAIT_SECONDS = 20;

export function authorOf(prepared: PreparedRun, { run, part, attempt }: Identity): Author {
  const name = `${runName(prepared)} (part ${part}, attempt ${attempt})`;
  return { ...makeAuthor(name, prepared.playbook.lock?.name), run: runOnHosts(run) };
}

/** The id of a run on its hosts. */
export function runOnHosts(run: string): string {
  return digest(run).slice(0, 12);
}

/**
 * Waits until the changes of earlier attempts have ended on a host, and ends the shells that have their leases. A frozen worker
 * keeps its connections; when it continues, it has no shell for a change that it was about to send.
 */
export async function takeOver(session: HostSession, host: string, own: Identity): Promise<void> {
  const ask = async (script: ReturnType<typeof sh>) =>
    (await session.ask([{ script }], { fresh: true, seconds: 3 * WAIT_SECONDS }))[0];
  for (let hasEnded = false; ;) {
    const answer = await ask(askUnderway());
    if (typeof answer !== 'object') throw new Error("can't list the changes that the lost worker has begun");
    const earlier = readUnderway(answer.stdout).filter(({ run, playbook }) => {
      const [, part, attempt] = /\(part (\S+), attempt (\d+)\)$/.exec(playbook) ?? [];
      return run === runOnHosts(own.run) && part === String(own.part) && Number(attempt) < own.attempt;
    });
    const changes = earlier.filter(({ task }) => task !== undefined).map(({ pid }) => pid);
    if (changes.length > 0)
      await ask(sh`${defineAlive}
i=0
for pid in ${changes}; do
  while alive "$pid" && [ $i -lt ${WAIT_SECONDS * 5} ]; do sleep 0.2; i=$((i + 1)); done
done`);
    // The lease of another user stays until a session of that user is opened.
    else if (earlier.length === 0 || hasEnded) break;
    else {
      await ask(sh`for pid in ${earlier.map(({ pid }) => pid)}; do
  for status in $(grep -ls "^PPid:.$pid$" /proc/[0-9]*/status); do
    child=\${status%/status}; kill -KILL "\${child#/proc/}" || :
  done
  kill -KILL "$pid" || :
done 2>/dev/null`);
      hasEnded = true;
    }
  }
  await ask(releaseEarlier(own, host));
  session.outdate();
}
