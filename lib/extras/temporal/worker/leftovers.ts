// Each part notes what it has found and seen. The last parts read the hosts with open notes again, and judge as a local run does.
import { blocksOf } from '../../../features/pruning/leftovers.ts';
import { noteExcludedBlocks } from '../../../features/pruning/other-tasks.ts';
import type { HostSession } from '../../../host/session.ts';
import { eventError } from '../../../run/emit.ts';
import type { RunOptions } from '../../../run/options.ts';
import { type HasNote, NOTE, type Note } from '../../../run/schedule/hosts/leftover-notes.ts';
import { hostsByName, Shells } from '../../../run/schedule/hosts/shells.ts';
import type { Running } from '../../../run/schedule/running.ts';
import { asPlayError } from '../../../util/errors.ts';
import { sh } from '../../../util/sh.ts';
import { digest } from '../fingerprint.ts';
import type { HostNotes, LeftoverWork, SliceWork, SpanWork } from '../protocol.ts';

/** Subjects have titles and paths, which Temporal must not store. */
const stored = (...[kind, subject]: Note) => NOTE[kind] + digest(subject).slice(0, 12);

/** The markers and the records arrive with the first answer of a shell. */
const readNotices = (session: HostSession) => session.ask([{ script: sh`:` }]);

/** In a run that omits tasks, a part may send nothing to a host, and must still compare its steps with the host's leftovers. */
export class EarlyNotices {
  readonly #roundTrips = new Map<string, number>();
  readonly isNeeded: boolean;

  constructor({ tags, skipTags, finished }: RunOptions) {
    this.isNeeded = Boolean(tags?.length || skipTags?.length || finished);
  }

  async read(session: HostSession, host: string): Promise<void> {
    if (session.roundTrips > 0) return;
    await readNotices(session);
    this.#roundTrips.set(host, this.roundTrips(host) + session.roundTrips);
  }

  roundTrips(host: string): number {
    return this.#roundTrips.get(host) ?? 0;
  }
}

/** The notes of a part. An open note comes with the plays whose users can read its subject. */
export function notesOf(
  work: SliceWork | SpanWork,
  running: Running,
  early: EarlyNotices,
): readonly HostNotes[] {
  const { pool, plays } = running;
  const own = [...plays.entries()].slice(work.play, work.kind === 'span' ? work.end : work.play + 1);
  const byHost = Map.groupBy(
    [...pool.orphans.notes(), ...blocksOf(running).notes(running)],
    ([host]) => host,
  );
  const texts = [...byHost].map(([host, all]) => {
    const notes = all.map(([, ...note]) => stored(...note));
    if (pool.roundTrips(host) > early.roundTrips(host)) notes.push(stored('seen', 'answer'));
    const withHost = own.filter(([, planned]) => hostsByName(planned).has(host));
    if (all.some(([, kind]) => kind === 'open'))
      notes.push(...(withHost.length > 0 ? withHost : own).map(([at]) => stored('seen', `play ${at}`)));
    return { host, text: [...new Set(notes)].sort().join(' ') };
  });
  return [...Map.groupBy(texts, ({ text }) => text)].map(([text, some]) => ({
    notes: text.split(' '),
    hosts: some.map(({ host }) => host),
  }));
}

/** Gives the run the state that it would have after all its plays. */
export async function readLeftovers(
  { notes: groups, isComplete }: LeftoverWork,
  running: Running,
): Promise<void> {
  const { pool, plays, forks, emit } = running;
  const read = async (host: string, has: HasNote) => {
    // A local run reads nothing from a host on which it selects no task.
    if (!has('seen', 'answer')) return;
    const sessions = plays
      .filter((_, at) => has('seen', `play ${at}`))
      .flatMap((planned) =>
        [false, true].map((isLogin) => new Shells(planned, running).commonSession(host, isLogin)),
      );
    const answers = await Promise.allSettled(sessions.map((session) => session.then(readNotices)));
    const failure = answers.find((answer) => answer.status === 'rejected');
    // Otherwise the run has failed anyway.
    if (failure && isComplete && !running.options.signal?.aborted) {
      const error = asPlayError(failure.reason, 'failed', { host });
      emit({ type: 'unreachable', host, error: eventError(error) });
    }
    await noteExcludedBlocks(host, running);
    pool.orphans.restore(host, has);
    blocksOf(running).restore(host, has);
  };
  const reads = groups.flatMap(({ notes, hosts }) => {
    const known = new Set(notes);
    return hosts.map((host) => forks.add(() => read(host, (...note) => known.has(stored(...note)))));
  });
  await Promise.all(reads);
}
