// Only the worker that ran a build has its output, so the output must not be part of a fingerprint.

import { resolve } from 'node:path';
import type { Task } from '../../model/task.ts';
import type { PreparedRun } from '../../run/prepare/check-input.ts';
import { plannedStepsOf } from '../../run/prepare/steps/planned-step.ts';
import { previewOf } from '../../run/prepare/steps/preview.ts';
import { runSources } from '../../util/run-sources.ts';

/** The selected tasks that may write sources on the worker. Only the first host of each step is inspected. */
export async function buildsOf({ plays, options }: PreparedRun): Promise<readonly Task[]> {
  const builds: Task[] = [];
  if (runSources().size === 0) return builds;
  // A drift check omits actions, but the output of their earlier runs is still on the worker.
  for (const plannedStep of plays.flatMap((play) =>
    plannedStepsOf(play, { options: { ...options, drift: false } }),
  )) {
    await previewOf(
      plannedStep,
      plannedStep.planned.hosts.filter(plannedStep.includes).slice(0, 1),
      'files',
      {
        onHost({ host, tasks = [] }) {
          const isLocal = (task: Task) => task.download || (task.options.on ?? host.name) === 'localhost';
          builds.push(...tasks.filter(isLocal).filter(plannedStep.selected));
        },
      },
    );
  }
  return builds;
}

/** Removes the paths that a build declares with `creates`, and the paths below them. */
export function withoutOutput(paths: readonly string[], builds: readonly Task[]): readonly string[] {
  const outputs = builds.flatMap((task) => {
    const given = task.given?.();
    const { creates, cwd = '/' } = (Array.isArray(given) && given[0]) || {};
    return typeof creates === 'string' && typeof cwd === 'string' ? resolve(cwd, creates) : [];
  });
  return paths.filter((path) => !outputs.some((output) => `${resolve(path)}/`.startsWith(`${output}/`)));
}
