import { type Vars, vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { defaultsOf } from '../domain/rabbitmq/nodes.ts';

/** The role's variables: the defaults and the changes of a test case. */
export const given = (changed: Partial<Vars> = {}): Vars => ({
  ...(defaultsOf(vars.properties) as unknown as Vars),
  ...changed,
});
