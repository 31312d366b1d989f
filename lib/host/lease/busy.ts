import { hostname } from 'node:os';
import { PlayError } from '../../util/errors.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { type Author, defineAlive, type Underway } from './apply-record.ts';
import { listReservations, NO_PROCESS, removeReservations } from './reservation.ts';

/**
 * What to do when another run is changing a host: refuse, or wait for its end. `follow` also shows the output of its changes,
 * and takes over the result of an equal one.
 */
export type Patience = 'refuse' | 'wait' | 'follow';

export function describeAuthor({ who, process, playbook, since }: Author): string {
  const where = process.includes(' ') ? process : `process ${process}`;
  return `${playbook}, run by ${who} (${where}), since ${since}`;
}

/** Describes what a run has on a host: the task, who runs it, since when, and the process. */
export function describeUnderway(other: Underway): string {
  const { task, pid } = other;
  const state = pid === NO_PROCESS ? 'it is rebooting the host' : `process ${pid} on the host`;
  return `${task === undefined ? '' : `"${task}" of `}${describeAuthor(other)}; ${state}`;
}

/** A run with many local hosts has a process for each host, which would fill the screen. */
const MAX_NAMED = 3;

/** Describes the first few processes that a run waits for, in one line. */
export function summarizeUnderway(found: readonly Underway[]): string {
  const all = worthNaming(found).map(describeUnderway);
  const rest = all.length > MAX_NAMED ? [`${all.length - MAX_NAMED} more`] : [];
  return [...all.slice(0, MAX_NAMED), ...rest].join(' and ');
}

/** What the user can do about runs that block this one. */
export function howToEnd(found: readonly Underway[]): string {
  const groups = [...new Set(found.flatMap(({ group }) => (group === NO_PROCESS ? [] : -group)))];
  const kill = groups.length > 0 ? `, or end it on the host: kill -TERM ${groups.join(' ')}` : '';
  return `wait for its end with --wait or --follow${kill}`;
}

/** Without the leases of runs that have only an abandoned apply left. */
export function worthNaming(found: readonly Underway[]): readonly Underway[] {
  const left = found.filter(({ task, isAbandoned }) => task !== undefined && isAbandoned);
  return found.filter(({ task, run }) => task !== undefined || !left.some((each) => each.run === run));
}

/** The refusals, by what this run has changed before. */
const REFUSALS = {
  nothing: 'another run is changing this host; this run has changed no host',
  'other hosts': 'another run is changing this host; this run has not changed it',
  unknown: 'another run is changing this host',
};

/** The error when another run is changing the host. */
export function stillUnderway(
  host: string,
  all: readonly Underway[],
  changed: keyof typeof REFUSALS = 'other hosts',
): PlayError {
  const found = worthNaming(all);
  return new PlayError({
    kind: 'failed',
    code: 'locked',
    what: REFUSALS[changed],
    why: found.map(describeUnderway).join('\n'),
    next: howToEnd(found),
    where: { host },
  });
}

/** The error of the later one of two runs that have changed hosts, and could wait for each other. */
export function mutualWait(host: string, found: readonly Underway[]): PlayError {
  return new PlayError({
    ...stillUnderway(host, found).toTrouble(),
    what: 'an earlier run has this host and waits for another one, so this run gives way',
    next: 'run the playbook again with --wait',
  });
}

/** Whether its run was a process of this controller that has ended. */
export function isDead({ who, process: id }: Underway): boolean {
  if (!who.endsWith(`@${hostname()}`) || !/^\d+$/.test(id)) return false;
  try {
    process.kill(Number(id), 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

/**
 * Waits on the host until these have ended, and fails if that takes longer than some seconds. The lease of a dead run
 * is ended after the last apply: nobody will use it again.
 */
export function waitScript(found: readonly Underway[], seconds: number): Script {
  const pids = (some: readonly Underway[]) => some.map(({ pid }) => pid);
  const leases = found.filter(({ task, pid }) => task === undefined && pid !== NO_PROCESS);
  const reserved = found.filter(({ pid }) => pid === NO_PROCESS);
  return sh`${defineAlive}
i=0
pause() { [ $i -lt ${seconds * 5} ] || exit 1; sleep 0.2; i=$((i + 1)); }
outlast() {
  for pid; do
    while alive "$pid"; do pause; done
  done
}
outlast ${pids(found.filter(({ task }) => task !== undefined))}
for pid in ${pids(leases.filter(isDead))}; do
  read -r name <"/proc/$pid/comm" && case $name in ts-*-"$pid") kill -KILL "$pid" ;; esac
done
${removeReservations(...reserved.filter(isDead).map(({ run }) => run))}
${lines(...reserved.map(({ run }) => sh`while line=$(${listReservations(run)}); [ -n "$line" ]; do pause; done`))}
outlast ${pids(leases)}`;
}
