import type { HostView, RoleSettings, VarsSchema } from '../../../lib/index.ts';

/** Whether the inventory, the playbook or `-e` sets a variable for a host, by its current or a former name. */
export function isGiven(host: HostView, { vars }: RoleSettings<VarsSchema>, variable: string): boolean {
  const others = [...(host.extraVarNames?.() ?? []), ...(host.givenByPlaybook?.() ?? [])];
  const names = [variable, ...(vars.properties[variable]?.formerly ?? [])];
  return names.some((name) => name in host.inventoryVars || others.includes(name));
}
