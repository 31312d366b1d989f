import type { RoleSettings, VarsOf } from '../../../../lib/index.ts';
import { policySchema, vars } from './policy-schema.ts';

export { vars };

export type Vars = VarsOf<typeof vars>;

/** The name of the policy's copies in other virtual hosts. */
export const copyName = (name: string): string => `${name}-fallback`;

/** The name of the operator policy that lifts RabbitMQ's default delivery limit. */
export const noLimitName = (name: string): string => `${name}-no-limit`;

export const policySettings = {
  ...policySchema,
} as const satisfies RoleSettings<typeof vars>;
