// Collects the review of a dry run from the state of the run.
import type { EventError } from '../../model/results/events.ts';
import { describePlace } from '../../util/errors.ts';
import { hostTasks, type PlayState, type TaskEvent, taskError } from '../state.ts';
import { causesOf, type Failure } from '../text/alike.ts';
import { labelOf } from '../text/describe.ts';
import { oneLine } from '../text/text.ts';
import type { Tracker } from '../track.ts';
import { type Finding, findingsOf, type Kind } from './finding.ts';
import { type Entry, entriesOf, type HostFinding, inOrder, type Section } from './group.ts';

/** The role of a play's own tasks. */
const OWN_TASKS = 'tasks';
/** No role has more tasks on a host, so a position can hold both the role and the task. */
const ROLE_SIZE = 1e7;

interface Placed extends Pick<HostFinding, 'position' | 'heading'> {
  readonly task: TaskEvent;
}

/** A section for each play with something to say. */
export function playSections({ plays }: Tracker, verbosity: number): readonly Section[] {
  return plays
    .map((play) => ({
      title: oneLine(play.play),
      hosts: [...play.hosts.keys()],
      entries: entriesOfPlay(play, verbosity),
    }))
    .filter(({ entries }) => entries.length > 0);
}

/** The hosts that were lost or never read. Each play reports a lost host again, so they have one section for the run. */
export function hostSection({ plays, firstErrors, recap }: Tracker): Section {
  const errors = [
    ...plays.flatMap(({ hosts }) => [...hosts.values()]),
    ...[...firstErrors].flatMap(([host, { task, error }]) => (task === undefined ? { host, error } : [])),
  ].flatMap(({ host, error }) => (error ? { host, place: '', error } : []));
  const kindOf = ({ kind }: EventError) => (kind === 'unreachable' ? kind : 'failed');
  const entries = causesOf(errors).map((cause) => errorEntry(kindOf(cause.error), cause, 0));
  const unread = Object.entries(recap?.exitCode ? recap.hosts : {}).flatMap(([host, { outcome }]) =>
    outcome === 'not started' || outcome === 'unfinished' ? host : [],
  );
  const text = 'the run stopped before it had read everything';
  if (unread.length > 0) entries.push({ kind: 'unchecked', text, hosts: unread, position: 0, variants: [] });
  return { hosts: [], entries };
}

/** Whether a change only serves another one, and is too harmless to be listed without `-v`. */
export function isMinor({ auxiliary, preview }: TaskEvent, { kind }: Finding): boolean {
  return auxiliary === true && !preview && ['add', 'change', 'run', 'ok', 'skipped'].includes(kind);
}

function entriesOfPlay({ hosts }: PlayState, verbosity: number): readonly Entry[] {
  const roles = new Map<string, number>();
  const placed = [...hosts.values()].flatMap((host) =>
    [...Map.groupBy(hostTasks(host), ({ role }) => role)].flatMap(([role, tasks]) => {
      const start = roles.getOrInsert(role, roles.size) * ROLE_SIZE;
      return tasks.map((task, at): Placed => ({ task, position: start + at, heading: headingOf(task) }));
    }),
  );
  const { failed = [], others = [] } = Object.groupBy(placed, ({ task }) =>
    task.error || task.status === 'failed' ? 'failed' : 'others',
  );
  const subjects = new Map<string, Set<string | undefined>>();
  for (const { task } of others)
    if (task.review?.subject) subjects.getOrInsert(task.task, new Set()).add(task.review.subject);
  const findings = others.flatMap(({ task, ...place }) =>
    findingsOf(task, verbosity, (subjects.get(task.task)?.size ?? 0) > 1)
      .filter((finding) => verbosity > 0 || !isMinor(task, finding))
      .map((finding) => ({ ...finding, ...place, host: task.host })),
  );
  return inOrder([...entriesOf(findings), ...failureEntries(failed)]);
}

function headingOf({ role, step }: TaskEvent): string | undefined {
  return [role !== OWN_TASKS && role, step && oneLine(step)].filter(Boolean).join(': ') || undefined;
}

function failureEntries(failed: readonly Placed[]): readonly Entry[] {
  const groups = Map.groupBy(failed, ({ task, heading }) => `${task.status} ${heading}`);
  return [...groups.values()].flatMap((group) => {
    const byHost = new Map(group.toReversed().map((each) => [each.task.host, each]));
    return causesOf(group.map(({ task }) => failureOf(task))).flatMap((cause) => {
      const first = byHost.get(cause.hosts[0] ?? '');
      if (!first) return [];
      const { status } = first.task;
      const kind = status === 'ignored' || status === 'rescued' ? status : 'failed';
      return { ...errorEntry(kind, cause, first.position), heading: first.heading };
    });
  });
}

function failureOf(task: TaskEvent): Failure {
  const error = taskError(task);
  // Such a place only repeats the task.
  const where = error.where === describePlace({ task: task.task }) ? undefined : error.where;
  return { host: task.host, place: labelOf(task), error: { ...error, where } };
}

function errorEntry(
  kind: Kind,
  { hosts, place, error }: ReturnType<typeof causesOf>[number],
  position: number,
): Entry {
  const text = [place, oneLine(error.what)].filter(Boolean).join(' — ');
  return { kind, text, hosts, error, position, variants: [] };
}
