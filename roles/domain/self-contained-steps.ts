import { playSteps, type RoleUse } from '../../lib/index.ts';

/** `playSteps` with the option `selfContained`, which all roles and operations of the cluster have. */
export function selfContainedSteps(name: string, steps: Parameters<typeof playSteps>[1]): RoleUse {
  return playSteps(name, steps, { selfContained: true });
}
