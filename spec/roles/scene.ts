// Simulated hosts and assertions for the specs of steps, gates and linters.
import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import { mock } from 'node:test';
import timers from 'node:timers/promises';
import type {
  Fact,
  Finding,
  GateContext,
  HostView,
  LintContext,
  LintUse,
  Reply,
  RoleHost,
  StepContext,
  Task,
} from '../../lib/index.ts';
import { varsOf } from '../../roles/domain/vars-of.ts';
import { context, known } from './domain/rabbitmq/nodes.ts';

/** The answer of a host that cannot be reached. */
export const UNREACHABLE = Symbol('unreachable');

/** A string is the output of the fact's script. Any other value is the parsed result. */
type Answer = string | boolean | object | undefined | symbol;
/** The answers of the hosts by the name of a fact. Other facts get empty output. */
export type Facts = Readonly<Record<string, Answer | ((host: string, fact: Fact<unknown>) => Answer)>>;

export const reply = (stdout: string, code = 0, stderr = ''): Reply => ({ code, stdout, stderr });

/** The output of `ip -o -4 addr show`. */
export const ipOutput = (...addresses: readonly string[]): string =>
  addresses.map((address) => `2: eth0    inet ${address}/24 scope global eth0`).join('\n');

/** Makes the hosts a, b, c … at 192.0.2.11, .12, .13 …, one for each set of inventory variables. */
export function hostsWith<V>(
  settings: Parameters<typeof varsOf>[1],
  inventory: readonly object[],
): RoleHost<V>[] {
  return inventory.map((vars, index) => {
    const host = known('abcdefg'.charAt(index), `192.0.2.${11 + index}`, vars);
    return { ...host, vars: varsOf<V>(host, settings) };
  });
}

/** The context of a step and of a gate, with simulated hosts. Every group contains all hosts. */
export function scene<V>(
  hosts: readonly RoleHost<V>[],
  facts: Facts = {},
  rest: Partial<StepContext<V>> = {},
) {
  let queryCount = 0;
  async function query<T>(asked: readonly { readonly name: string }[], fact: Fact<T>) {
    assert.ok(++queryCount < 2000, 'the queries do not end');
    const given = fact.name in facts ? facts[fact.name] : '';
    const answers = new Map<string, T>();
    for (const { name } of asked) {
      const answer: unknown = await (typeof given === 'function' ? given(name, fact) : given);
      if (answer !== UNREACHABLE)
        answers.set(name, typeof answer === 'string' ? fact.parse(reply(answer)) : (answer as T));
    }
    return answers;
  }
  const made = context(hosts, {}, { query, ...rest });
  const gate: GateContext = { ...made.context, moment: 'preflight', roles: [], next: made.context.hosts };
  /** Runs a step, and returns the tasks of one host. */
  async function tasksOf(
    step: ((context: StepContext<V>) => unknown) | undefined,
    name = 'a',
  ): Promise<readonly Task[]> {
    const layout = await (step ?? assert.fail('there is no such step'))(made.context);
    return typeof layout === 'function' ? layout(hosts.find((host) => host.name === name)) : [];
  }
  return { ...made, gate, tasksOf };
}

export function first<T>(items: readonly T[] | undefined): T {
  return items?.[0] ?? assert.fail('the list is empty');
}

export const titlesOf = (tasks: readonly Task[] = []): string[] => tasks.map(({ title }) => title);

/** Compares each string with one pattern. */
export function assertMatches(actual: readonly string[], ...patterns: readonly RegExp[]): void {
  assert.equal(actual.length, patterns.length, `unexpected number of items:\n${actual.join('\n')}`);
  for (const [index, pattern] of patterns.entries()) assert.match(actual[index] ?? '', pattern);
}

/** The first task whose title contains the words. */
export function taskNamed(tasks: readonly Task[] | undefined, words: string): Task {
  return (
    tasks?.find(({ title }) => title.includes(words)) ?? assert.fail(`no "${words}" in: ${titlesOf(tasks)}`)
  );
}

/** The arguments with which a task was created. */
export function argumentsOf<T = Readonly<Record<string, unknown>>>(task: Task): T {
  return first(task.given?.() as readonly T[]);
}

/** Why a wait goes on after this output of its probe. The result is empty if the wait ends. */
export function waitReason(task: Task, ...output: Parameters<typeof reply>): string {
  return task
    .assess(reply(...output), [])
    .changes.map(({ what }) => what)
    .join();
}

/** The arguments of a role's linter for these plays. */
export function lintInput<V>(...plays: readonly (readonly RoleHost<V>[])[]): [LintUse<V>[], LintContext] {
  const at = (host: string, variable: string) => ({ hosts: [host], where: {}, variable });
  const group = (): readonly HostView[] => plays.flat().map((host) => ({ ...host, vars: {} }));
  return [
    plays.map((hosts) => ({ play: 'play', hosts, at })),
    { at, group, uses: () => [] } as unknown as LintContext,
  ];
}

/** Describes the findings whose rule matches, as in `warning ram-node rabbit_node_type a,b`. */
export function summarize(findings: readonly Finding[], rules = /./): string[] {
  return findings
    .filter(({ rule }) => rules.test(rule))
    .map(({ severity, rule, variable, hosts }) => `${severity} ${rule} ${variable} ${hosts}`);
}

/** Gives each test of the suite a clock that starts at zero, and advances only while the code sleeps. */
export function useSimulatedClock(): void {
  beforeEach(() => {
    let now = 0;
    mock.method(performance, 'now', () => now);
    mock.method(timers, 'setTimeout', async (milliseconds: number) => {
      now += milliseconds;
      assert.ok(now < 600_000, 'the wait does not end');
    });
    syncBuiltinESMExports();
  });
  afterEach(() => {
    mock.reset();
    syncBuiltinESMExports();
  });
}
