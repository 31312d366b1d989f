// Variables with a schema whose templates use facts. They can be checked only in a play.

import type { RoleUse } from '../model/role.ts';
import type { StepContext } from '../model/step.ts';
import { varsForCode } from '../validation/schema/decrypted-vars.ts';
import type { CheckedVars } from '../validation/schema/schema.ts';
import { declaredVars } from './file-vars.ts';

export function hasLateVars(vars: CheckedVars): boolean {
  return Object.values(Object.getOwnPropertyDescriptors(declaredVars(vars))).some(
    ({ get }) => get !== undefined,
  );
}

/** Checks all variables of a role, and then calls its `validate`. */
export function validateLate(use: RoleUse, context: StepContext<CheckedVars>): void {
  const hosts = context.hosts.map((host) => {
    const vars = { ...declaredVars(host.vars) };
    return use.source?.files ? host : { ...host, vars: varsForCode(vars) };
  });
  if (hosts.length > 0) use.validate(hosts, context);
}
