// A run can reach one host with several logins. Each login is a copy of the host with other connection variables.

import type { InventoryHost, Vars } from '../inventory/inventory.ts';
import { overlay } from '../inventory/vars/templates.ts';
import { sha256Of } from '../util/sha256.ts';
import { NAMES } from './known-vars.ts';

/** The host with other connection variables. A run opens one connection for all copies with equal variables. */
export function withConnectionVars(host: InventoryHost, vars: Vars): InventoryHost {
  if (Object.keys(vars).length === 0) return host;
  return {
    ...host,
    vars: overlay(host.vars, vars),
    isDefault: (name) => !(name in vars) && host.isDefault?.(name) === true,
    loginId: sha256Of(JSON.stringify([host.loginId, vars])),
  };
}

/** The variable of the inventory or of `-e` that sets the host's login user, if there is one. */
export function loginVariable(host: InventoryHost): string | undefined {
  return NAMES.user.findLast((name) => !host.isDefault?.(name) && (host.vars[name] ?? '') !== '');
}

/** The host in a play with `remoteUser`. As in Ansible, it overrides `-u` and `ansible.cfg`, but not a variable. */
export function withRemoteUser(host: InventoryHost, user: string | undefined): InventoryHost {
  return user === undefined || loginVariable(host) ? host : withConnectionVars(host, { ansible_user: user });
}
