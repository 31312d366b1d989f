import type { EventError, HostRecap, RunEvent, TaskCounts, TaskRef } from '../model/results/events.ts';
import { countTask } from '../model/results/events.ts';

export type TaskEvent = Extract<RunEvent, { type: 'task' }>;
export type RecapEvent = Extract<RunEvent, { type: 'recap' }>;

/** One role on one host. Times are milliseconds of the reporter's clock. */
export interface RoleState {
  readonly role: string;
  /** The name of the step that has begun last. */
  step?: string | undefined;
  /** How many tasks the role's steps have returned so far. */
  planned: number;
  readonly since: number;
  ended: { readonly at: number; readonly ok: boolean } | undefined;
  readonly tasks: TaskEvent[];
}

/** One host in one play. */
export interface HostState {
  readonly host: string;
  readonly roles: RoleState[];
  /** Tasks that are being applied, oldest first. */
  readonly applying: Map<string, { readonly ref: TaskRef; readonly since: number }>;
  /** The last lines of output of the running apply. */
  tail: string[];
  /** Why the host left the play, unless it is the error of a task. */
  error: EventError | undefined;
  unreachable: boolean;
}

export interface PlayState {
  readonly play: string;
  readonly hosts: Map<string, HostState>;
  since: number | undefined;
  ended: number | undefined;
}

export function isRunning({ since, ended }: PlayState): boolean {
  return since !== undefined && ended === undefined;
}

/** The first error of a host, for the recap. */
export interface FirstError {
  readonly role: string | undefined;
  readonly task: string | undefined;
  readonly error: EventError;
}

export function countTasks(tasks: readonly TaskEvent[]): TaskCounts {
  const counts = { ok: 0, changed: 0, unknown: 0, failed: 0, ignored: 0, rescued: 0, skipped: 0 };
  for (const task of tasks) countTask(counts, task);
  return counts;
}

/** Why a failed task failed. */
export function taskError({ error, reason = 'failed' }: TaskEvent): EventError {
  return error ?? { kind: 'failed', what: reason };
}

/** Where an error happened, with the line that built its task. Empty if that is unknown. */
export function errorPlace({ where, builtAt }: EventError): string {
  return [where, builtAt].filter(Boolean).join(', ');
}

export function hostTasks(host: HostState): TaskEvent[] {
  return host.roles.flatMap(({ tasks }) => tasks);
}

export function hasFailed(host: HostState): boolean {
  if (host.error !== undefined) return true;
  return host.roles.some(({ tasks }) => tasks.some(({ status }) => status === 'failed'));
}

/** The role that runs on the host, if any. Of roles that run side by side, the one whose change has begun first. */
export function openRole({ roles, applying }: HostState): RoleState | undefined {
  const open = roles.filter(({ ended }) => ended === undefined);
  const [oldest] = applying.values();
  return open.find(({ role }) => role === oldest?.ref.role) ?? open.at(-1);
}

/** How many hosts have failed, and how many were not reached. A host with both counts as unreachable. */
export function countTroubled(hosts: readonly HostRecap[]): Record<'failed' | 'unreachable', number> {
  return {
    failed: hosts.filter((host) => host.failed > 0 && host.unreachable === 0).length,
    unreachable: hosts.filter((host) => host.unreachable > 0).length,
  };
}

/** How many tasks check mode could not predict. Every headline has this number: they may change something. */
export function countUnknown(hosts: readonly HostRecap[]): number {
  return hosts.reduce((sum, { unknown }) => sum + unknown, 0);
}

/** Whether text output lists the task only with `-v`. */
export function isQuiet({ status, auxiliary, preview }: TaskEvent): boolean {
  return !preview && (status === 'ok' || status === 'skipped' || auxiliary === true);
}

/** What `--diff` shows of a task. */
export function shownDiff({ preview, diff }: TaskEvent): string {
  return [preview, diff].filter(Boolean).join('\n');
}
