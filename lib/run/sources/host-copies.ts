import type { Task } from '../../model/task.ts';

/**
 * A host's own copy of a task with sources. Hosts can share a task, and each host reads the sources at another time.
 * @param decorate applies the options of the task's play and blocks, also after the sources were read again
 */
export function hostCopy(task: Task, decorate: (task: Task) => Task): Task {
  const { sources } = task;
  if (!sources) return decorate(task);
  const reread = () => hostCopy({ ...task, ...sourceFields(sources.reread()) }, decorate);
  return { ...decorate(task), sources: { ...sources, reread } };
}

/** The fields of a task that depend on the content of its sources. */
export function sourceFields(task: Task): Partial<Task> {
  const { sources, probe, assess, resources, sideEffects, accounts } = task;
  const { isVerifiable = false, canAssume = false, hasUndo = false, predicts = false } = task;
  return {
    sources,
    probe,
    assess,
    resources,
    sideEffects,
    accounts,
    isVerifiable,
    canAssume,
    hasUndo,
    predicts,
    ...(task.given && { given: task.given }),
  };
}
