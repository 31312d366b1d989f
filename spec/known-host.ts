import type { InventoryHost, Vars } from '../lib/inventory/inventory.ts';
import { type ExtraVars, noExtraVars } from '../lib/inventory/vars/extra-vars.ts';
import type { HostView } from '../lib/model/host-view.ts';
import type { RoleUse } from '../lib/model/role.ts';
import { HostViews } from '../lib/variables/host-views.ts';

/** A host as roles see it, with variables from the inventory and from the playbook. */
export function knownHost(
  name: string,
  {
    address = name,
    groups = [],
    vars = {},
    roles = [],
    extra = noExtraVars,
  }: {
    readonly address?: string;
    readonly groups?: readonly string[];
    readonly vars?: Vars;
    readonly roles?: readonly RoleUse[];
    readonly extra?: ExtraVars;
  } = {},
): HostView {
  const host: InventoryHost = { name, groups, vars, place: () => ({}), definitions: () => [] };
  const views = new HostViews({ hosts: new Map([[name, host]]), groups: new Map(), sources: [] }, extra);
  views.add(roles, [host]);
  return { ...views.of(host), address };
}
