import type { RoleSettings, VarsOf } from '../../../../lib/index.ts';
import { derivedDefaults } from '../derived.ts';
import { canBindPrivatePorts } from '../network-defaults.ts';
import { configSchema, vars } from './config-schema.ts';

export { vars };

export type Vars = VarsOf<typeof vars>;

export const configSettings = {
  ...configSchema,
  defaults: derivedDefaults({ rabbit_config_private_ports: canBindPrivatePorts }),
} as const satisfies RoleSettings<typeof vars>;
