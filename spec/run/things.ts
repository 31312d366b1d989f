import { guardHooks } from '../../lib/features/guards/index.ts';
import { changeChecks } from '../../lib/features/mistakes/changes.ts';
import { Turns } from '../../lib/features/turns/turns.ts';
import { HostSession } from '../../lib/host/session.ts';
import { defineTask } from '../../lib/model/define-task.ts';
import { defineFact, type Fact, type Joint } from '../../lib/model/fact.ts';
import { withHandlers } from '../../lib/model/handler.ts';
import type { Task, TaskType } from '../../lib/model/task.ts';
import { converge } from '../../lib/run/converge/converge.ts';
import type { TaskOutcome } from '../../lib/run/converge/outcome.ts';
import { EXCLUDED } from '../../lib/run/converge/outcome.ts';
import { SharedSteps } from '../../lib/run/converge/shared-steps.ts';
import { combineHooks } from '../../lib/run/converge/step-hooks.ts';
import { TaskList } from '../../lib/run/converge/task-list.ts';
import { PendingChanges } from '../../lib/run/predict/pending-changes.ts';
import type { ScriptAnswer } from '../../lib/testing/scripted-host.ts';
import { ScriptedHost } from '../../lib/testing/scripted-host.ts';
import type { SentPart } from '../../lib/testing/sent-payload.ts';
import { Redactor } from '../../lib/util/secrets/redact.ts';
import { type Script, sh } from '../../lib/util/sh.ts';

export interface ThingWant {
  readonly name: string;
  readonly value: string;
}

/** The value of a thing, which this script prints. */
export function thingValue(name: string, script: Script, joint?: Joint): Fact<string> {
  return defineFact({
    name: `value of ${name}`,
    script,
    joint,
    parse({ code, stdout, stderr }) {
      if (code !== 0) throw new Error(`can't be parsed: ${stderr}`);
      return stdout;
    },
  });
}

/** A thing that has a value: the simplest possible task type. */
export const thingType: TaskType<ThingWant, string> = {
  name: 'thing',
  title: ({ name }) => name,
  resources: ({ name, value }) => [{ kind: 'thing', id: name, state: value }],
  fact: ({ name }) => thingValue(name, sh`get ${name}`),
  diff: (state, { value }) => (state === value ? [] : [{ what: 'value', from: state, to: value }]),
  apply: ({ name, value }) => sh`put ${name} ${value}`,
};

export const thing = defineTask(thingType);

/** An action, which has no state of its own. */
export const action = defineTask<{ readonly name: string }, null>({
  name: 'action',
  always: true,
  title: ({ name }) => name,
  fact: () => ({ name: 'nothing', script: sh`:`, parse: () => null }),
  diff: () => [{ what: 'run' }],
  apply: ({ name }) => sh`do ${name}`,
});

/** `count` tasks `t1…` with the wanted value `new`. */
export function things(count: number): readonly Task[] {
  return Array.from({ length: count }, (_, i) => thing({ name: `t${i + 1}`, value: 'new' }));
}

/** A simulated host with things and markers of pending handlers. `override` can replace its answers. */
export class ThingHost extends ScriptedHost {
  readonly values: Map<string, string>;
  readonly pending: Set<string>;
  readonly done: string[];

  constructor(
    values: Readonly<Record<string, string>> = {},
    override: (
      part: SentPart,
      host: ThingHost,
    ) => ScriptAnswer | undefined | Promise<ScriptAnswer | undefined> = () => undefined,
  ) {
    super(async (part) => (await override(part, this)) ?? this.#answer(part.code));
    this.values = new Map(Object.entries(values));
    this.pending = new Set();
    this.done = [];
  }

  #onMarkers(line: string): readonly string[] {
    const [verb] = line.split(' ');
    const names = [...line.matchAll(/\/([^/ *]+--[^/ *]+)/g)].map(([, name = '']) => name);
    const [first] = names;
    if (verb === 'ls') return [...this.pending];
    if (first === undefined) return [];
    if (verb === 'echo') this.pending.add(first);
    if (verb === 'rm') for (const name of names) this.pending.delete(name);
    if (verb === 'for')
      return [...this.pending].filter((name) => name.startsWith(first)).map((name) => `/owed/${name} `);
    return verb === 'if' && this.pending.has(first) ? ['pending'] : [];
  }

  #answer(code: string): ScriptAnswer {
    const output: string[] = [];
    for (const line of code.split('\n')) {
      const [verb, name = '', value = ''] = line.trim().split(' ');
      if (verb === 'get') output.push(this.values.get(name) ?? 'old');
      else if (verb === 'put') this.values.set(name, value);
      else if (verb === 'do') this.done.push(name);
      else output.push(...this.#onMarkers(line.trim()));
    }
    return output.map((text) => `${text}\n`).join('');
  }
}

export interface TaskResult extends TaskOutcome {
  readonly task: string;
}

export interface Converged {
  readonly ok: boolean;
  readonly results: readonly TaskResult[];
  readonly applying: readonly string[];
  readonly warnings: readonly string[];
  readonly lines: readonly string[];
  readonly session: HostSession;
  /** `task status` for each task. */
  readonly summary: readonly string[];
}

export interface ConvergeSetup {
  readonly role?: string;
  readonly check?: boolean;
  readonly turns?: Turns;
  readonly selected?: (task: Task) => boolean;
  readonly epoch?: { value: number };
  readonly name?: string;
  /** Receives `task status` of each task immediately, for runs that throw. */
  readonly onResult?: (line: string) => void;
}

/** The hosts that take turns belong to one run. */
const sharedOf = new WeakMap<Turns, SharedSteps>();

/** Runs tasks and their handlers on a host, and records everything that was reported. */
export async function convergeOn(
  host: ScriptedHost,
  tasks: readonly Task[],
  setup: ConvergeSetup = {},
): Promise<Converged> {
  const {
    role = 'r',
    check = false,
    turns = new Turns(),
    selected = () => true,
    epoch = { value: 0 },
  } = setup;
  const pendingChanges = new PendingChanges();
  const session = new HostSession(setup.name ?? 'h', host, new Redactor(), { epoch });
  const all = withHandlers(role, tasks);
  const results: TaskResult[] = [];
  const applying: string[] = [];
  const warnings: string[] = [];
  const lines: string[] = [];
  try {
    const ok = await converge(
      all,
      {
        host: setup.name ?? 'h',
        hosts: { shell: () => session, changes: () => session.changes },
        check,
        shared: sharedOf.getOrInsertComputed(turns, () => new SharedSteps()),
        pendingChanges: () => pendingChanges,
        whySkipped: (task) => (selected(task) ? undefined : EXCLUDED),
        isFatal: () => true,
        warn: (text) => void warnings.push(text),
        progressOf: ({ title }) => ({
          applying: () => void applying.push(title),
          applied: () => void applying.push(`${title} over`),
          line: (_stream, line) => void lines.push(`${title}: ${line}`),
          done: (outcome) => {
            results.push({ ...outcome, task: title });
            setup.onResult?.(`${title} ${outcome.status}`);
          },
        }),
      },
      combineHooks([turns.hooks(), changeChecks, guardHooks()]),
    );
    const summary = results.map(({ task, status }) => `${task} ${status}`);
    return { ok, results, applying, warnings, lines, session, summary };
  } finally {
    await session.close();
  }
}

/** A host's list of these tasks, whose progress is discarded. */
export function listOf(tasks: readonly Task[], selected: (task: Task) => boolean = () => true): TaskList {
  return new TaskList(tasks, {
    selected,
    progressOf: () => ({ applying() {}, applied() {}, line() {}, done() {} }),
  });
}
