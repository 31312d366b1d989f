import { isDeepStrictEqual } from 'node:util';
import { noExtraVars } from '../../inventory/vars/extra-vars.ts';
import type { VarsSchema } from '../../model/vars/schema.ts';
import type { RunOptions } from '../options.ts';
import { hostVar } from './vars/vars.ts';

/** A variable that stands for a parameter. */
export interface FormerParam {
  readonly variable: string;
  readonly param: string;
  /** The value in the inventory. The command line overrides it. */
  readonly value?: unknown;
}

/**
 * The variables in `-e` and in the inventory that a playbook takes as parameters. An inventory can't name the target of an operation,
 * switch on a permission, or give several values: such variables are left out, so that the run refuses them.
 */
export function formerParams(params: VarsSchema, options: RunOptions): readonly FormerParam[] {
  const { properties, required = [] } = params;
  const { inventory, extraVars: extra = noExtraVars } = options;
  return Object.entries(properties).flatMap(([param, schema]) =>
    (schema.formerly ?? []).flatMap((variable): readonly FormerParam[] => {
      if (Object.hasOwn(extra.vars, variable)) return [{ variable, param }];
      const [value, ...others] = [...inventory.hosts.values()]
        .filter(({ vars }) => Object.hasOwn(vars, variable))
        .map((host) => hostVar(host, extra, variable, schema));
      const isPermission = schema.type === 'boolean' && value === true && schema.default !== true;
      const isOne = value !== undefined && others.every((other) => isDeepStrictEqual(other, value));
      return isOne && !isPermission && !required.includes(param) ? [{ variable, param, value }] : [];
    }),
  );
}
