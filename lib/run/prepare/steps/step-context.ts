import type { CheckedVars, HostView, RoleHost } from '../../../model/host-view.ts';
import type { StepContext } from '../../../model/step.ts';
import type { Pending } from '../../../model/task.ts';

/** What a step can see. It is the same in all modes. */
export interface StepView extends Pick<StepContext<unknown>, 'earlierPlan' | 'hasChanged'> {
  readonly check: boolean;
  readonly cacheDir: string;
  /** The play's hosts that have not failed. A function, because a host can fail while the step runs. */
  readonly hosts: () => readonly RoleHost<CheckedVars>[];
  readonly playHosts: readonly HostView[];
  pending(host: string): readonly Pending[];
  group(name: string): readonly HostView[];
}

/**
 * What a step can do. It depends on the mode: a run (`realMode`), the trial run of the look-ahead (`lookAhead`), or a list of
 * tasks (`listMode`).
 */
export type StepMode = Omit<StepContext<CheckedVars>, keyof StepView>;

/** Creates the context for a step. All modes use this function. */
export function stepContext(view: StepView, mode: StepMode): StepContext<CheckedVars> {
  return {
    get hosts() {
      return view.hosts();
    },
    playHosts: view.playHosts,
    check: view.check,
    earlierPlan: view.earlierPlan,
    hasChanged: view.hasChanged,
    cacheDir: view.cacheDir,
    pending: (host) => view.pending(host),
    group: (name) => view.group(name),
    ...mode,
  };
}
