// A worker that takes over repeats no action or delegated task. If such a task was a build, that worker may have outdated output.

import { lstatSync, readdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, relative, resolve } from 'node:path';
import type { Task } from '../../../model/task.ts';
import { CONTROLLER } from '../../../run/prepare/hosts-of.ts';
import { Cause } from '../../../util/cause.ts';
import { failedError } from '../../../util/errors.ts';
import { runSources } from '../../../util/run-sources.ts';
import { digest } from '../fingerprint.ts';
import type { Checkpoint } from './attempt.ts';

/** Records which sources an attempt builds, and keeps later attempts from deploying other copies of them. */
export class BuildOutput {
  readonly #checkpoint: Checkpoint;
  readonly #checkout = digest(`${hostname()} ${process.cwd()}`);
  /** The absolute paths of the sources that were built elsewhere. */
  readonly #outdated: Set<string>;
  /** By title, the first host that has run a task. Listing all sources for every host that delegates it would be slow. */
  readonly #observedOn = new Map<string, string>();

  constructor(checkpoint: Checkpoint) {
    this.#checkpoint = checkpoint;
    // The same change time means that the workers share a file system.
    const outdated = Object.entries(checkpoint.built ?? {}).filter(
      ([path, { checkout, changedMs }]) => checkout !== this.#checkout && changedMs !== lastChange(path),
    );
    this.#outdated = new Set(outdated.map(([path]) => resolve(path)));
  }

  /**
   * Runs a task that no earlier attempt has finished.
   * @param step all tasks of its step
   * @throws PlayError if the step would deploy outdated output
   */
  async run<T>(task: Task, host: string, step: readonly Task[], work: () => Promise<T>): Promise<T> {
    // The changes of later tasks may be sent together with this task's change.
    if (this.#outdated.size > 0)
      this.#rejectOutdated(step.includes(task) ? step.slice(step.indexOf(task)) : [task], host);
    if (!isUnrepeatedBuild(task, host)) return work();
    const sharedTitle = task.title.replaceAll(host, '');
    if (this.#observedOn.getOrInsertComputed(sharedTitle, () => host) !== host) return work();
    const before = [...runSources()].map((path) => [path, lastChange(path)] as const);
    const outcome = await work();
    for (const [path, earlier] of before) {
      const changedMs = lastChange(path);
      if (changedMs === earlier) continue;
      this.#checkpoint.built ??= {};
      this.#checkpoint.built[relative('.', path)] = { checkout: this.#checkout, changedMs };
      this.#outdated.delete(path);
    }
    return outcome;
  }

  #rejectOutdated(tasks: readonly Task[], host: string): void {
    for (const task of tasks) {
      if (isUnrepeatedBuild(task, host)) return;
      const path = task.sources?.paths.find((each) => this.#outdated.has(each));
      if (path === undefined) continue;
      throw failedError(`${relative('.', path)} was built on a worker that has left the run`, {
        cause: new Cause('worker'),
        why: "this worker's copy may be outdated, and an action or a delegated task never runs twice",
        next: 'run the playbook again',
      });
    }
  }
}

function isUnrepeatedBuild({ always, options: { on } }: Task, host: string): boolean {
  return on === CONTROLLER.name || (on === undefined && host === CONTROLLER.name && Boolean(always));
}

/** The latest change time at or below a path, in milliseconds; 0 if it can't be read. */
function lastChange(path: string): number {
  // A path in bytes is not redirected to the run's snapshot.
  const live = Buffer.from(path);
  try {
    const stats = lstatSync(live);
    const names = stats.isDirectory() ? readdirSync(live) : [];
    return names.reduce((last, name) => Math.max(last, lastChange(join(path, name))), stats.ctimeMs);
  } catch {
    return 0;
  }
}
