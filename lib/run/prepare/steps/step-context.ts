import type { RoleHost } from '../../../model/host-view.ts';
import type { StepContext } from '../../../model/step.ts';
import type { CheckedVars } from '../../../validation/schema/schema.ts';

type Visible = 'check' | 'cacheDir' | 'playHosts' | 'pending' | 'group' | 'hasChanged';

/** What a step can see. It is the same in all modes. */
export interface StepView extends Pick<StepContext<unknown>, Visible> {
  /** The play's hosts that have not failed. A function, because a host can fail while the step runs. */
  readonly hosts: () => readonly RoleHost<CheckedVars>[];
}

/** What a step can do. It differs between a run, the prefetch and a list of tasks. */
export type StepMode = Omit<StepContext<CheckedVars>, keyof StepView>;

/** Creates the context for a step. */
export function stepContext(view: StepView, mode: StepMode): StepContext<CheckedVars> {
  return {
    ...view,
    ...mode,
    get hosts() {
      return view.hosts();
    },
  };
}

/** A context that appends what a step reads and hands on to `log`. A unique symbol stands for a use that can't be compared. */
export function recording(
  context: StepContext<CheckedVars>,
  log: unknown[],
  earlierTasks: StepContext<unknown>['earlierTasks'],
): StepContext<CheckedVars> {
  return new Proxy(context, {
    get(target, key) {
      if (key === 'earlierTasks') return earlierTasks;
      const member: unknown = Reflect.get(target, key);
      // These are constant until the first change.
      if (key === 'playHosts' || key === 'group' || key === 'pending') return member;
      // The first entry is the names of the hosts. It counts only for a step that reads them.
      if (key === 'hosts') log[0] ??= context.hosts.map(({ name }) => name);
      else if (member !== undefined && typeof member !== 'function')
        log.push(key === 'cacheDir' ? Symbol() : member);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]) => {
        const entry: unknown[] = [];
        const length = log.push(entry);
        const result: unknown = member(...args);
        // Only the result of `received` counts, and not the queries of its fallback.
        log.length = length;
        entry[0] = result ?? args;
        return result instanceof Promise ? result.then((value) => (entry[0] = value)) : result;
      };
    },
  });
}
