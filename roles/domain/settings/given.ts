import type { HostView } from '../../../lib/index.ts';

/** Whether the inventory, the playbook or `-e` sets a variable for a host. */
export function isGiven(host: HostView, variable: string): boolean {
  const others = [...(host.extraVarNames?.() ?? []), ...(host.givenByPlaybook?.() ?? [])];
  return variable in host.inventoryVars || others.includes(variable);
}
