import { stopAtLockOuts } from '../../../features/undo/confirmed/lock-outs.ts';
import { openRecords } from '../../../features/undo/record/open.ts';
import type { InventoryHost } from '../../../inventory/inventory.ts';
import type { LoginVars } from '../../../model/external.ts';
import type { RecordPlace } from '../../../model/resources/undo.ts';
import type { Task } from '../../../model/task.ts';
import { externalHost } from '../../../run/prepare/hosts-of.ts';
import type { PlannedPlay } from '../../../run/prepare/plan.ts';
import { hostsByName, Shells } from '../../../run/schedule/hosts/shells.ts';
import type { PlayHosts } from '../../../run/schedule/play-hosts.ts';
import type { Running } from '../../../run/schedule/running.ts';
import { taskEvents } from '../../../run/schedule/task-events.ts';
import { asPlayError } from '../../../util/errors.ts';
import { perRun } from '../../../util/run-scope.ts';
import { sh } from '../../../util/sh.ts';
import type { ExternalJob, ExternalTask } from './jobs.ts';
import { lentHost, noteChangedLogin, withLoginVars } from './lent-host.ts';
import { pendingIn, withPending } from './pending-handlers.ts';

/** Where roles or a play of another program run. */
interface ExternalPlace {
  readonly planned: PlannedPlay;
  readonly roles: readonly string[];
  /** Any of their stand-ins. */
  readonly standIn: Task;
  readonly hosts: PlayHosts;
  readonly shells: Shells;
  readonly running: Running;
}

/** What a host has done so far. */
interface Trace {
  readonly begun: Set<string>;
  readonly changed: Set<string>;
  /** The index of the role of its last task, and of the one that has failed. */
  last: number;
  failed?: number;
}

const warned = perRun(() => new Set<string>());

/** Lends hosts to another program, and turns what it tells of its tasks into events, predictions and records. */
export class ExternalTasks {
  /** The hosts that were stopped because others failed. */
  readonly halted = new Set<string>();
  readonly #place: ExternalPlace;
  readonly #hosts: ReadonlyMap<string, InventoryHost>;
  /** All logins by host and variables, and the last login of each host. */
  readonly #logins = new Map<string, InventoryHost>();
  readonly #lastLogins = new Map<string, InventoryHost>();
  readonly #traces = new Map<string, Trace>();

  constructor(place: ExternalPlace) {
    this.#place = place;
    this.#hosts = hostsByName(place.planned);
    // The program does not tell of the tasks that it leaves out.
    place.running.tags.acceptSkipTags();
  }

  get job(): Omit<ExternalJob, 'removedHosts' | 'hasStartTask'> {
    const { planned, shells, running } = this.#place;
    const { check = false, drift = false, signal } = running.options;
    return {
      ...{ check, drift, signal, pendingHandlers: pendingIn(planned.name) },
      verifyLogins: (logins, allowed) => {
        const used = logins.filter(([name]) => this.#lastLogins.has(name) && running.pool.roundTrips(name));
        const targets = used.map(([name, vars]) => ({ host: this.#login(name, vars), become: false }));
        return stopAtLockOuts(targets, planned.play.allow?.includes('lock-out') || allowed, running);
      },
      host: (name, login) => lentHost(this.#login(name, login), shells, running),
      resetConnection: (host) => running.pool.reset(host),
      noteSettings: (name, settings) => noteChangedLogin(this.#host(name), settings, running),
      expectRestart: (host) => running.pool.expectRestart(host),
      begin: (task) => this.#begin(task),
      drop: (host, error) => this.#place.hosts.drop(host, error),
      halt: (hosts) => {
        for (const host of hosts) this.halted.add(host);
      },
      warn(text, host) {
        if (!warned().has(`${host} ${text}`))
          running.emit({ type: 'warning', code: 'ansible', text, ...(host && { host }) });
        warned().add(`${host} ${text}`);
      },
    };
  }

  /** For `--step`. The changes are not known in advance, so each host gets one question. @returns the confirmed hosts */
  async confirm(hosts: readonly string[], subject: string): Promise<readonly string[]> {
    const { planned, roles, running } = this.#place;
    const { confirm, check } = running.options;
    if (confirm === undefined || check) return hosts;
    const title = `all tasks of ${subject}`;
    const proposal = {
      play: planned.name,
      role: roles[0] ?? '',
      task: title,
      changes: [{ what: 'run' }],
      isRescue: false,
    };
    const confirmed: string[] = [];
    for (const host of hosts) {
      const answer = await confirm({ ...proposal, host }).catch((thrown: unknown) =>
        asPlayError(thrown, 'failed'),
      );
      if (answer === true) confirmed.push(host);
      else if (answer && answer.kind === 'aborted') throw answer;
      else {
        const outcome = answer
          ? { status: 'failed' as const, error: answer }
          : { status: 'skipped' as const };
        await this.#begin({ host, role: 0, title, tags: [] }).end({ ...outcome, changes: [] });
      }
    }
    return confirmed;
  }

  #host(name: string): InventoryHost {
    return this.#hosts.get(name) ?? externalHost(name, this.#place.running.options.inventory);
  }

  #login(name: string, vars: LoginVars): InventoryHost {
    const key = JSON.stringify([name, vars]);
    const host = this.#logins.get(key) ?? withLoginVars(this.#host(name), vars, this.#place.running);
    this.#logins.set(key, host);
    this.#lastLogins.set(name, host);
    return host;
  }

  #begin({ host: name, role: at, title, tags }: Parameters<ExternalJob['begin']>[0]): ExternalTask {
    const { planned, roles, standIn, shells, running } = this.#place;
    const host = this.#host(name);
    const role = roles[at] ?? '';
    const trace = this.#enter(host.name, role);
    trace.last = at;
    running.tags.merge({ known: tags, hasSeenTasks: true });
    const task = { ...standIn, title };
    // The program says itself what would change: a task may opt out of check mode.
    const events = { ...running, emit: withPending(running), options: { ...running.options, check: false } };
    const progress = taskEvents(task, { play: planned.name, role, host: host.name }, events, () =>
      shells.canBecome(host),
    );
    const started = performance.now();
    if (!running.options.check) progress.applying();
    return {
      show: (text) => progress.show?.(text),
      lose: (error) => {
        // Nothing can be half done on a host that was never reached.
        if (!running.options.check && running.pool.roundTrips(name) === 0) progress.applied();
        this.#place.hosts.drop(name, error);
      },
      end: async (outcome) => {
        const { status } = outcome;
        const durationMs = Math.round(performance.now() - started);
        if (status === 'failed') trace.failed ??= at;
        const mayChange = status === 'would change' || status === 'unknown';
        if (mayChange) running.pendingChanges(name).record(task, false);
        // A host that the program has not contacted, or that `ts-play undo` can't find, gets no record.
        const login =
          (this.#hosts.has(name) || running.options.inventory.hosts.has(name)) && this.#lastLogins.get(name);
        if (status === 'changed' && !running.options.check && login && !trace.changed.has(role)) {
          trace.changed.add(role);
          // A record must not fail a run. The next command reports a lost host.
          const record = await this.#record(login, role).catch(() => undefined);
          if (record) progress.applying(record);
        }
        progress.done({ ...outcome, durationMs, ...(mayChange && { review: { irreversible: true } }) });
      },
    };
  }

  /** Ends the roles on a host. Until then each may still get a handler. */
  finish(host: string): void {
    const { planned, roles, hosts, running } = this.#place;
    const { begun, last, failed } = this.#traceOf(host);
    const reached = failed ?? (hosts.has(host) && !this.halted.has(host) ? roles.length : last);
    for (const role of new Set(roles)) {
      // A play's own tasks can fail before its roles have begun.
      const ok = roles.lastIndexOf(role) < reached && (roles[reached] !== 'tasks' || begun.has(role));
      if (ok) this.#enter(host, role);
      if (begun.has(role)) withPending(running)({ type: 'role-end', play: planned.name, role, host, ok });
    }
    if (failed !== undefined) hosts.leave(host);
  }

  #enter(host: string, role: string): Trace {
    const { planned, running } = this.#place;
    const trace = this.#traceOf(host);
    if (!trace.begun.has(role)) running.emit({ type: 'role', play: planned.name, role, host, tasks: [] });
    trace.begun.add(role);
    return trace;
  }

  #traceOf(host: string): Trace {
    return this.#traces.getOrInsertComputed(host, () => ({ begun: new Set(), changed: new Set(), last: 0 }));
  }

  /** Lets `ts-play undo` name the role among the things that it can't take back. */
  async #record(host: InventoryHost, role: string): Promise<RecordPlace | undefined> {
    const { standIn, planned, running } = this.#place;
    const task = { ...standIn, title: role === 'tasks' ? `play ${planned.name}` : `role ${role}` };
    const shells = new Shells({ ...planned, hosts: [host] }, running);
    const shell = await shells.of(host.name);
    const records = await openRecords(
      { host: host.name, play: planned.play, tasks: [], selected: [], shells, shell: () => shell },
      running,
    );
    const place = records.placeOf(task);
    if (place === undefined) return undefined;
    const apply = { script: sh`:` };
    const assessment = { state: undefined, changes: [], apply: () => apply };
    const options = { title: task.title, apply };
    await shell.apply(records.around([{ task, assessment, apply }], options), []);
    return place;
  }
}
