import { isPromise } from 'node:util/types';
import { callerPlace } from '../util/caller.ts';
import { inputError } from '../util/errors.ts';
import type { AllowOption } from '../validation/rules/strict.ts';
import type { Fact } from './fact.ts';
import type { HandoffContext } from './flow/handoff.ts';
import type { OptionalTasks, TaskFunction, TaskList } from './flow/task-list.ts';
import type { HostView, RoleHost } from './host-view.ts';
import type { HostVars } from './role-types.ts';
import type { Pending, Task } from './task.ts';

/** What a step can see and do before it returns tasks. */
export interface StepContext<V, Hosts = readonly HostView[]> extends HandoffContext {
  /** The play's hosts, in its order, without those that have failed. */
  readonly hosts: readonly RoleHost<V>[];
  /** All hosts that the play's pattern matches, in the inventory's order, also those that a limit, a batch or a failure excludes. */
  readonly playHosts: Hosts;
  readonly check: boolean;
  /** The earlier tasks that check mode did not apply on a host. In a run there are none. */
  pending(host: string): readonly Pending[];
  /** Whether this run has started a change on any host so far. Always false in check mode. Missing if no host is contacted. */
  readonly hasChanged?: (() => boolean) | undefined;
  /**
   * @internal Returns the tasks that the tags select and that are not in their desired state on the host now. Missing in the prefetch
   * and if no host is contacted.
   */
  readonly differing?: ((host: string, tasks: readonly Task[]) => Promise<readonly Task[]>) | undefined;
  /** @internal Missing in check mode, in the prefetch and if no host is contacted. Both throw if another run has a host, unless the run may wait. */
  readonly admission?:
    | {
        /** Returns when no other run has the hosts, with whether earlier readings are outdated. */
        awaitOthers(hosts: readonly { readonly name: string }[]): Promise<boolean>;
        /** Claims all hosts of the run, and returns one that another run has changed since it was read. */
        claim(): Promise<string | undefined>;
      }
    | undefined;
  /** @internal By host, the tasks of an earlier call of this step that read exactly what this call has read so far. */
  readonly earlierTasks?:
    | (() => ReadonlyMap<string, { readonly given: readonly Task[] }> | undefined)
    | undefined;
  /** All hosts of a group, also those outside the play. An unknown group breaks the rule `unknown-group`, or is empty if that is allowed. */
  group(name: string): Hosts;
  /**
   * Reads a fact from hosts in parallel, also from those outside the play. The result maps host names to values, in the order of
   * `hosts`. If a host can't be read, that breaks the rule `incomplete-query`. If the rule is allowed, the host is missing from the
   * result. A host of the play is also removed from the play. `allow` applies to this query only.
   */
  query<T>(
    hosts: readonly { readonly name: string }[],
    fact: Fact<T>,
    options?: AllowOption,
  ): Promise<ReadonlyMap<string, T>>;
  /** Copies a file from a host to the controller and returns its hex sha256. An interrupted copy leaves no partial file. */
  download(host: { readonly name: string }, path: string, to: string): Promise<string>;
  /** A directory on the controller that is kept between runs. */
  readonly cacheDir: string;
  /** Shows a warning: one sentence without a full stop. It does not change the exit code. */
  warn(text: string): void;
  /** Shows a report: text for people, data for programs. */
  report(report: Report): void;
}

/** Information that a role shows. Must not contain secrets. */
export interface Report {
  readonly title: string;
  /** Shown as it is, with lines of any length. */
  readonly text: string;
  /** The same as plain JSON data. */
  readonly data: unknown;
  /**
   * The text states the role's result, including why its tasks fail. If a run has only this role and changes nothing, the text
   * output then omits the failed tasks and the recap, except with `-v`.
   */
  readonly isOutcome?: boolean;
}

/** Returns the tasks of one host. */
export type Layout<V> = (host: RoleHost<V>) => readonly Task[];

/**
 * One step of a role: it queries facts, then returns a function that gives the tasks of each host. All hosts of the play
 * finish a step before the next one starts, so a step can rely on the changes of the step before it on all hosts.
 */
export type Step<V> = (context: StepContext<V>) => Layout<V> | Promise<Layout<V>>;

/** A step as it is written. If it returns nothing, no host gets tasks. */
export type StepBody<V, Hosts = readonly HostView[], Tasks = TaskList> = (
  context: StepContext<V, Hosts>,
) => Returned<V, Tasks> | Promise<Returned<V, Tasks>>;

/**
 * A step as a role takes it. In `group()` and `playHosts`, `vars` has a host's variables from the inventory and `-e`, like
 * Ansible's `hostvars`. The second list type lets methods such as `includes` accept any host.
 */
export type WrittenStep<V> = StepBody<V, readonly RoleHost<HostVars>[] & readonly HostView[], OptionalTasks>;

// biome-ignore lint/suspicious/noConfusingVoidType: a function without `return` has this type
type Returned<V, Tasks> = TaskFunction<RoleHost<V>, Tasks> | void;

/** A name must fit into a line beside those of its host and its role. */
const LONGEST_NAME = 60;

/**
 * Gives a step a name that appears in the output, in errors and in `--list-tasks`: `step('join the cluster', async
 * (context) => …)`.
 * @throws PlayError `input` if the name is not one short line, or the body is not a function
 */
export function step<V>(name: string, body: WrittenStep<V>): Step<V> {
  const fault = faultOf(name, body);
  if (fault !== undefined)
    throw inputError(fault, {
      where: callerPlace(step),
      next: "write step('start the service', (context) => (host) => [ … tasks … ])",
    });
  const named: Step<V> = (context) => {
    // The engine gives every host its variables.
    const layout = body(context as Parameters<typeof body>[0]);
    return isPromise(layout) ? layout.then(orNoTasks) : orNoTasks(layout);
  };
  // The length tells the engine whether the step looks at its context.
  return Object.defineProperties(named, { length: { value: body.length }, stepName: { value: name } });
}

/** Returns the name of a step. The {@link step} may come from another copy of the library. */
export function nameOfStep(given: object): string | undefined {
  return 'stepName' in given && typeof given.stepName === 'string' ? given.stepName : undefined;
}

/** What a step has returned, with nothing as no tasks. */
export function orNoTasks<V>(layout: Awaited<ReturnType<WrittenStep<V>>>): Layout<V> {
  // The engine awaits and flattens what the function returns.
  return layout === undefined ? () => [] : (layout as Layout<V>);
}

function faultOf(name: unknown, body: unknown): string | undefined {
  if (typeof name !== 'string') return 'the first argument of step() is not its name';
  if (name.trim() === '') return 'the name of a step is empty';
  if (/[\p{Cc}\p{Zl}\p{Zp}]/u.test(name))
    return `the name of the step ${JSON.stringify(name)} has a line break or a control character`;
  if ([...name].length > LONGEST_NAME)
    return `the name of the step "${name}" has more than ${LONGEST_NAME} characters`;
  return typeof body === 'function' ? undefined : `the step "${name}" has no function`;
}
