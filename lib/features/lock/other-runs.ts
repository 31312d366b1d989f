import { askUnderway, readUnderway, type Underway } from '../../host/lease/apply-record.ts';
import { describeUnderway, howToEnd, worthNaming } from '../../host/lease/busy.ts';
import type { HostSession } from '../../host/session.ts';
import { failed } from '../../run/converge/failures.ts';
import type { Running } from '../../run/schedule/running.ts';

/** What other runs with this run's lock have on a host. @param printed the output of {@link askUnderway} */
export function othersIn(printed: string, { author }: Running): readonly Underway[] {
  return readUnderway(printed).filter(({ lock, run }) => lock === author.lock && run !== author.run);
}

/** The same, read from the host now. */
export async function othersOn(session: HostSession, running: Running): Promise<readonly Underway[]> {
  const [answer] = await session.ask([{ script: askUnderway() }], { fresh: true });
  return typeof answer === 'object' ? othersIn(answer.stdout, running) : [];
}

/** Waits for their end with `--wait` or `--follow`. @throws PlayError `failed` if they still run */
export async function awaitOthers(
  session: HostSession,
  found: readonly Underway[],
  running: Running,
): Promise<void> {
  if (found.length === 0) return;
  if (running.options.follow) await followOthers(session, found, running);
  if (await session.outlast(found)) return;
  const named = worthNaming(found);
  throw failed(`${session.name}: an earlier run with this lock is still changing the host`, {
    why: `${named.map(describeUnderway).join(' and ')}; ${howToEnd(named)}`,
  });
}

/** Shows their running tasks until they end. No play of this run has begun yet, so they appear in a play of their own. */
export async function followOthers(
  session: HostSession,
  found: readonly Underway[],
  { emit, ids }: Running,
): Promise<void> {
  const { name: host } = session;
  const play = `other run on ${host}`;
  for (const other of found) {
    const { task } = other;
    if (task === undefined) continue;
    const of = { play, host, role: 'follow' };
    const ref = { ...of, id: `${play}/${++ids.last}`, task };
    emit({ type: 'play', play, hosts: [host] });
    emit({ type: 'role', ...of, tasks: [task] });
    emit({ type: 'applying', ...ref });
    try {
      await session.follow(other, (stream, line) => emit({ type: 'output', stream, line, ...ref }));
    } finally {
      emit({ type: 'applied', ...ref });
      emit({ type: 'role-end', ...of, ok: true });
      emit({ type: 'play-end', play });
    }
  }
}
