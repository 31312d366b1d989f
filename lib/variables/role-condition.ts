// The option `when` of a typed role.
import { addFacts } from '../inventory/facts/variables.ts';
import type { InventoryHost } from '../inventory/inventory.ts';
import { varsOf } from '../inventory/vars/boolean-words.ts';
import { overlay } from '../inventory/vars/templates.ts';
import type { Play } from '../model/play.ts';
import type { RoleUse } from '../model/role.ts';
import { inputError } from '../util/errors.ts';
import type { HostViews } from './host-views.ts';
import { taskHost } from './play-vars.ts';

/** Whether a role runs on a host. @throws PlayError `input` for an invalid condition, or while its facts are missing */
export function isWanted(use: RoleUse, host: InventoryHost, play: Play, views: HostViews): boolean {
  const { vars } = views.scope(host, play, use);
  const label = `the option when of ${use.name}`;
  let result: unknown = use.when;
  if (typeof use.when === 'function')
    result = use.when(taskHost(views.withVars(host, addFacts(host.name, vars))));
  if (typeof use.when === 'string') {
    const entry = { value: `{{ true if (${use.when}) else false }}`, template: { file: 'the playbook' } };
    result = overlay(vars, varsOf(new Map([[label, entry]])))[label];
  }
  if (typeof result === 'boolean') return result;
  throw inputError(`${label} must give true or false, not a value of type ${typeof result}`, {
    where: { host: host.name },
    next: "write when: ({ vars }) => vars.port === 80, or when: 'port == 80'",
  });
}
