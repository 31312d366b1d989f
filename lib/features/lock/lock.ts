import { setTimeout as sleep } from 'node:timers/promises';
import PQueue from 'p-queue';
import type { Held } from '../../host/commands.ts';
import { holderIn, holdScript, RECORD_END } from '../../host/lease/lock-script.ts';
import type { HostSession } from '../../host/session.ts';
import type { InventoryHost } from '../../inventory/inventory.ts';
import { isInProcessPlay } from '../../model/in-process.ts';
import { failed } from '../../run/converge/failures.ts';
import { becomeUser } from '../../run/prepare/become.ts';
import { taskCache } from '../../run/prepare/steps/task-cache.ts';
import { connectingAhead } from '../../run/schedule/hosts/connect-ahead.ts';
import type { OnOpening } from '../../run/schedule/hosts/pool.ts';
import { FORKS } from '../../run/schedule/play-hosts.ts';
import type { LoginTarget, Running } from '../../run/schedule/running.ts';
import { allEnded } from '../../util/all-ended.ts';
import { attempts } from '../../util/attempts.ts';
import { asPlayError, type PlayError } from '../../util/errors.ts';
import { awaitOthers, followOthers, othersIn, othersOn } from './other-runs.ts';

/** The time between two attempts to take a lock that another run holds. */
const RETRY_SECONDS = 2;
/** The same while that run is probably giving up. */
const RIVAL_SECONDS = 0.3;

/** A run whose playbook has a lock. */
type Locking = Running & { readonly lockName: string };
type Release = () => void;

/**
 * Calls `work` while the lock is held on its hosts. On each host a process holds it, and that process ends with our
 * connection. So there are no stale locks: after a crash the lock is free as soon as the last script of that run has ended.
 * If another run holds the lock, or a script of an earlier run with this lock is still running on a host of this run, `work`
 * is not called. A `gate` event has the reason: who, from where and since when.
 * @throws PlayError `aborted`
 */
export async function withLock(run: Running, work: () => Promise<unknown>): Promise<void> {
  const { playbook, plays, locked, options } = run;
  // Check mode changes nothing, so it needs no lock.
  if (playbook.lock === undefined || options.check) return void (await work());
  const running = { ...run, lockName: playbook.lock.name };
  const releases: Release[] = [];
  try {
    const { forks = FORKS, wait, follow } = options;
    // A script can continue after its run has ended, on any host of the run's plays.
    const others = plays
      .filter(({ play }) => !isInProcessPlay(play))
      .flatMap(({ hosts, play }) => hosts.map((host) => ({ host, become: play.become })));
    const otherHosts = new Map(others.map((other) => [other.host.name, other]));
    for (const { name } of locked) otherHosts.delete(name);
    const queue = new PQueue({ concurrency: forks });
    // Runs that wait take the hosts one by one, all in the same order. Otherwise each could hold one and wait for the other's.
    const order = new PQueue({ concurrency: wait || follow ? 1 : forks });
    const sorted = locked.toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const take = (host: InventoryHost) => queue.add(() => lockHost(host, order, running));
    const taken = new Map(sorted.map((host) => [host, take(host)]));
    const locking = Promise.allSettled([
      ...[...taken].map(([host, first]) => withRetries(first, [...taken.values()], () => take(host))),
      ...[...otherHosts.values()].map((other) => queue.add(() => checkHost(other, running))),
    ]);
    const hosts = [...locked, ...[...otherHosts.values()].map(({ host }) => host)];
    const results = await connectingAhead(hosts, running.pool, forks, locking);
    for (const result of results)
      if (result.status === 'fulfilled' && result.value) releases.push(result.value);
    const refused = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
    if (refused.length > 0) return refuse(refused, running);
    // The previous holder may have changed local files after the tasks were built.
    taskCache().hasUntrackedState = true;
    await work();
  } finally {
    for (const release of releases) release();
  }
}

/**
 * Runs that start together may each get some of the hosts. The run with the first reachable host tries the others again,
 * while its rivals give up.
 */
async function withRetries(
  first: Promise<Release | undefined>,
  all: readonly Promise<Release | undefined>[],
  again: () => Promise<Release | undefined>,
): Promise<Release | undefined> {
  let taking = first;
  for await (const attempt of attempts({ within: RETRY_SECONDS, pause: RIVAL_SECONDS })) {
    if (attempt > 1) taking = again();
    const [own] = await Promise.allSettled([taking]);
    if (own.status === 'fulfilled' || asPlayError(own.reason, 'failed').code !== 'locked') break;
    const leader = (await Promise.allSettled(all)).find((each) => each.status === 'rejected' || each.value);
    if (leader?.status === 'rejected') break;
  }
  return taking;
}

function refuse(refused: readonly unknown[], { lockName: name, emit }: Locking): void {
  const errors = refused.map((reason) => asPlayError(reason, 'failed'));
  const aborted = errors.find(({ kind }) => kind === 'aborted');
  if (aborted) throw aborted;
  const reasons = [...new Set(errors.map(({ what, why }) => [what, why].filter(Boolean).join(': ')))];
  const code = errors.find((error) => error.code === 'locked')?.code;
  emit({
    type: 'gate',
    play: 'all',
    gate: `the lock "${name}"`,
    moment: 'before',
    reasons,
    durationMs: 0,
    ...(code && { code }),
  });
}

/** Takes the lock on one host. @returns a function that releases it; undefined for an unreachable host */
async function lockHost(host: InventoryHost, order: PQueue, running: Locking): Promise<Release | undefined> {
  let first: Promise<Held> | undefined;
  const opening = sessionOn({ host, become: true }, running, (session) => {
    if (order.concurrency > 1) first = session.hold(holdScript(running.lockName, host.name, running.author));
    // If the shell does not open, that error counts.
    first?.catch(() => {});
  });
  const [session, taken] = await Promise.all([
    opening,
    order.add(() => opening.then((opened) => opened && takeOn(opened, running, first))),
  ]);
  if (session === undefined || taken === undefined) return undefined;
  const { line: said, release } = taken;
  if (said.startsWith('held ')) return keep(session, taken, running);
  release();
  const busy = holderIn(said);
  if (busy) throw failed(`${busy}; the lock is released when that run ends`, { code: 'locked' });
  throw failed(`${host.name}: ${said || 'the host gave no answer'}`);
}

/**
 * Takes the lock again when its connection was lost. If another run has it then, this run is stopped.
 * @returns a function that releases it
 */
function keep(session: HostSession, taken: Held, running: Locking): Release {
  let current = taken;
  let isReleased = false;
  const watch = async () => {
    for (let refusals = 0; !isReleased;) {
      const lost = await current.ended;
      // If the host restarts as planned, its task connects again first, and gives it more time.
      await sleep(RETRY_SECONDS * 1000, undefined, { ref: false });
      if (isReleased) return;
      if (lost !== undefined) await session.recover(lost);
      current = await session.hold(holdScript(running.lockName, session.name, running.author));
      if (isReleased) return current.release();
      const holder = holderIn(current.line);
      // A run that finds the lease of this one gives the lock back at once.
      refusals = holder === undefined ? 0 : refusals + 1;
      if (holder !== undefined && refusals > 1) throw lockLost(session.name, running.lockName, holder);
    }
  };
  watch().catch((thrown: unknown) => {
    const error = asPlayError(thrown, 'failed');
    // Nobody can take a lock on an unreachable host. The play that needs the host reports the error.
    if (error.kind === 'failed') running.stop(error);
  });
  return () => {
    isReleased = true;
    current.release();
  };
}

function lockLost(host: string, name: string, holder: string): PlayError {
  return failed(`another run has taken the lock "${name}" while the connection was lost`, {
    code: 'locked',
    why: holder,
    next: 'run the playbook again when that run has ended, or with --wait',
    where: { host },
  });
}

/** Tries to take the lock, again and again if this run may wait for another one. */
async function takeOn(session: HostSession, running: Locking, first?: Promise<Held>): Promise<Held> {
  const { wait, follow, signal } = running.options;
  const hold = async (sent?: Promise<Held>): Promise<Held> => {
    const held = await (sent ?? session.hold(holdScript(running.lockName, session.name, running.author)));
    // What earlier runs with this lock still have on the host.
    const others = othersIn(/^held (.*)$/s.exec(held.line)?.[1]?.replaceAll(RECORD_END, '\n') ?? '', running);
    if (others.length === 0) return held;
    // Their run needs the lock if it connects again.
    held.release();
    await awaitOthers(session, others, running);
    return hold();
  };
  let taken = await hold(first);
  const pause = () => RETRY_SECONDS * (0.5 + Math.random());
  for await (const attempt of attempts({ pause, signals: [signal] })) {
    if (attempt > 1) taken = await hold();
    const holder = holderIn(taken.line);
    if (!(wait || follow) || holder === undefined) break;
    taken.release();
    if (attempt === 1)
      running.emit({
        type: 'warning',
        code: 'waiting-for-lock',
        host: session.name,
        text: `waiting: ${holder}`,
      });
    if (follow) await followHolder(running);
  }
  return taken;
}

/** Shows what the holder of the lock is doing now, on the hosts that this run has contacted. */
async function followHolder(running: Running): Promise<void> {
  const contacted = running.locked.filter((host) => running.pool.isContacted(host));
  await allEnded(
    contacted.map(async (host) => {
      const session = await sessionOn({ host, become: true }, running);
      if (session !== undefined) await followOthers(session, await othersOn(session, running), running);
    }),
  );
}

/** Checks a host without the lock for running scripts of earlier runs with this lock. @throws PlayError `failed` for one */
async function checkHost(target: LoginTarget, running: Running): Promise<undefined> {
  const session = await sessionOn(target, running);
  if (session !== undefined) await awaitOthers(session, await othersOn(session, running), running);
}

/** Undefined for an unreachable host. The play that needs the host reports the error. */
async function sessionOn(
  { host, become }: LoginTarget,
  running: Running,
  onOpening?: OnOpening,
): Promise<HostSession | undefined> {
  try {
    return await running.pool.session(host, becomeUser(host, become, running), '', onOpening);
  } catch (thrown) {
    const error = asPlayError(thrown, 'failed');
    if (error.kind === 'aborted') throw error;
    return undefined;
  }
}
