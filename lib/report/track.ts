import type { GateMoment } from '../model/flow/gate.ts';
import { type EventError, isRestart, type RunEvent, type TaskRef } from '../model/results/events.ts';
import { counted } from '../util/counted.ts';
import { predictionNotes, unlistedNote } from './notes.ts';
import {
  type FirstError,
  type HostState,
  hostTasks,
  isRunning,
  type PlayState,
  type RecapEvent,
  type RoleState,
  type TaskEvent,
  taskError,
} from './state.ts';
import { oneLine, outputLine } from './text/text.ts';

/** How many lines of a running apply's output are kept per host. */
const TAIL_LINES = 4;

type EventOf<Type extends RunEvent['type']> = Extract<RunEvent, { type: Type }>;

/** The state of a run, collected from its events. Reporters draw only from this state. */
export class Tracker {
  check = false;
  readonly plays: PlayState[] = [];
  /** Hosts that are being connected to, and when that began (milliseconds). */
  readonly connecting = new Map<string, number>();
  readonly firstErrors = new Map<string, FirstError>();
  readonly warnings: EventOf<'warning'>[] = [];
  /** How many warnings have each text. */
  readonly warningCounts = new Map<string, number>();
  /** The gates that did not hold. */
  readonly stops: EventOf<'gate'>[] = [];
  /** The last warning of each host that has not continued since then, such as why it waits. */
  readonly notices = new Map<string, string>();
  /** The slow queries that have not ended, with their start times (milliseconds). The key is the text for the user. */
  readonly slowQueries = new Map<string, number>();
  /** The reports of roles and the reasons of failed gates, in order. */
  readonly reports: { readonly title: string; readonly text: string }[] = [];
  recap: RecapEvent | undefined;
  /** The role whose report states its result. */
  #reportingRole: string | undefined;
  #planned: EventOf<'run'>['plays'] = [];

  /** Several plays can check the same gate in the preflight. Omits the reasons that another play has already given. */
  newReasons({ play, gate, moment, reasons }: EventOf<'gate'>): readonly string[] {
    const known = this.stops.flatMap((stop) =>
      stop.gate === gate && stop.play !== play ? stop.reasons : [],
    );
    return reasons.filter((reason) => moment !== 'preflight' || !known.includes(reason));
  }

  /** Processes an event that happens at `now` (milliseconds). Accepts events in any order. */
  take(event: RunEvent, now: number): void {
    switch (event.type) {
      case 'run':
        this.check = event.check;
        this.#planned = event.plays;
        for (const { play, hosts } of event.plays) this.plays.push(newPlay(play, hosts));
        return;
      case 'play':
        this.#startPlay(event, now);
        return;
      case 'connecting':
        this.connecting.set(event.host, now);
        return;
      case 'connected':
        this.connecting.delete(event.host);
        return;
      case 'unreachable':
        this.#markUnreachable(event);
        return;
      case 'warning':
        if (isRestart(event)) this.#restart();
        this.warnings.push(event);
        counted(this.warningCounts, event.text);
        if (event.host !== undefined) this.notices.set(event.host, event.text);
        return;
      case 'slow-query':
        this.#trackQuery(event, now);
        return;
      case 'report':
        this.reports.push(event);
        if (event.isOutcome) this.#reportingRole = event.role;
        return;
      case 'gate': {
        const reasons = this.newReasons(event);
        if (reasons.length === 0) return;
        this.stops.push({ ...event, reasons });
        this.reports.push({
          title: `${stoppedAt(event.moment, event.play)}: gate "${event.gate}" does not hold`,
          text: reasons.join('\n'),
        });
        return;
      }
      case 'role':
        this.connecting.delete(event.host);
        this.#planTasks(event, now);
        return;
      case 'applying': {
        const host = this.#host(event, now);
        host.applying.set(event.id, { ref: event, since: now });
        host.tail = [];
        return;
      }
      case 'applied': {
        const host = this.#host(event, now);
        host.applying.delete(event.id);
        host.tail = [];
        return;
      }
      case 'output': {
        const host = this.#host(event, now);
        const line = outputLine(event.line);
        if (event.transfer) host.tail = [line];
        else if (line !== '') host.tail = [...host.tail, line].slice(-TAIL_LINES);
        return;
      }
      case 'task':
        this.#endTask(event, now);
        return;
      case 'role-end': {
        const host = this.#host(event, now);
        this.#role(host, event.role, now).ended = { at: now, ok: event.ok };
        for (const [id, { ref }] of host.applying) if (ref.role === event.role) host.applying.delete(id);
        return;
      }
      case 'host-failed':
        this.#host(event, now).error ??= event.error;
        this.#recordError(event.host, event.error);
        return;
      case 'play-end':
        this.#play(event.play, now).ended = now;
        return;
      case 'recap':
        this.recap = event;
    }
  }

  /** The notes above the recap. */
  notes(verbosity: number): readonly string[] {
    return [...this.predictionNotes, ...(verbosity > 0 ? [] : unlistedNote(this.tasks))];
  }

  get predictionNotes(): readonly string[] {
    return predictionNotes(this.tasks);
  }

  get tasks(): readonly TaskEvent[] {
    return this.plays.flatMap(({ hosts }) => [...hosts.values()].flatMap(hostTasks));
  }

  /** Whether a report states the result of the whole run, so that failed tasks and a recap would only repeat it. */
  get isReported(): boolean {
    if (this.#reportingRole === undefined || this.plays.length > 1 || this.recap?.interrupted) return false;
    return this.plays
      .flatMap(({ hosts }) => [...hosts.values()].flatMap(({ roles }) => roles))
      .every(
        ({ role, tasks }) =>
          role === this.#reportingRole && tasks.every(({ status }) => status === 'ok' || status === 'failed'),
      );
  }

  /** The names of the plays that are running. */
  get running(): readonly string[] {
    return this.plays.filter(isRunning).map(({ play }) => play);
  }

  #restart(): void {
    this.plays.splice(0, Infinity, ...this.#planned.map(({ play, hosts }) => newPlay(play, hosts)));
    this.firstErrors.clear();
    this.stops.length = 0;
    this.reports.length = 0;
  }

  #trackQuery({ host, fact, durationMs, hasEnded }: EventOf<'slow-query'>, now: number): void {
    const text = `${host} | ${oneLine(fact)}`;
    if (hasEnded) this.slowQueries.delete(text);
    else this.slowQueries.set(text, now - durationMs);
  }

  #startPlay({ play: name, hosts }: EventOf<'play'>, now: number): void {
    const waiting = this.plays.find((play) => play.play === name && play.since === undefined);
    // The hosts of a started play replace the planned ones: some may have failed before. Later batches only add hosts.
    if (waiting) {
      waiting.hosts.clear();
      this.notices.clear();
    }
    const play = waiting ?? this.#play(name, now);
    play.since ??= now;
    play.ended = undefined;
    for (const host of hosts) if (!play.hosts.has(host)) play.hosts.set(host, newHost(host));
  }

  /** A role of several steps emits one event per step; all of them belong to one role. */
  #planTasks({ role, step, tasks, ...event }: EventOf<'role'>, now: number): void {
    const host = this.#host(event, now);
    const open = host.roles.find((each) => each.role === role && each.ended === undefined);
    if (open) Object.assign(open, { step, planned: open.planned + tasks.length });
    else host.roles.push({ ...newRole(role, tasks.length, now), step });
  }

  #endTask(event: EventOf<'task'>, now: number): void {
    const host = this.#host(event, now);
    host.applying.delete(event.id);
    host.tail = [];
    this.notices.delete(event.host);
    this.#role(host, event.role, now).tasks.push(event);
    if (event.status === 'failed') {
      this.#recordError(event.host, taskError(event), event);
    }
  }

  #markUnreachable({ host: name, error }: EventOf<'unreachable'>): void {
    this.connecting.delete(name);
    this.#recordError(name, error);
    // Each play that runs reports the host once.
    const play = this.plays.find(
      ({ ended, hosts }) => ended === undefined && hosts.get(name)?.unreachable === false,
    );
    const host = play?.hosts.get(name);
    if (host === undefined) return;
    host.error ??= error;
    host.unreachable = true;
    host.applying.clear();
  }

  #recordError(host: string, error: EventError, ref?: TaskRef): void {
    if (this.firstErrors.has(host)) return;
    this.firstErrors.set(host, { role: ref?.role, task: ref?.label ?? ref?.task, error });
  }

  #play(name: string, now: number): PlayState {
    const known = this.plays.findLast((play) => play.play === name && play.since !== undefined);
    if (known) return known;
    const play = this.plays.find((each) => each.play === name) ?? newPlay(name, []);
    if (!this.plays.includes(play)) this.plays.push(play);
    play.since = now;
    return play;
  }

  #host(event: { readonly play: string; readonly host: string }, now: number): HostState {
    const { hosts } = this.#play(event.play, now);
    return hosts.getOrInsertComputed(event.host, () => newHost(event.host));
  }

  #role(host: HostState, name: string, now: number): RoleState {
    const known = host.roles.findLast(({ role }) => role === name);
    if (known) return known;
    const role = newRole(name, 0, now);
    host.roles.push(role);
    return role;
  }
}

function newPlay(play: string, hosts: readonly string[]): PlayState {
  const states = new Map(hosts.map((host) => [host, newHost(host)]));
  return { play, hosts: states, since: undefined, ended: undefined };
}

function newHost(host: string): HostState {
  return { host, roles: [], applying: new Map(), tail: [], error: undefined, unreachable: false };
}

function newRole(role: string, planned: number, since: number): RoleState {
  return { role, planned, since, ended: undefined, tasks: [] };
}

function stoppedAt(moment: GateMoment, play: string): string {
  if (moment === 'preflight') return 'refused before the first change';
  return moment === 'after' ? `stopped after ${play}` : `stopped in ${play}`;
}
