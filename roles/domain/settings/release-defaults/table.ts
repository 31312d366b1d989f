import { keepalivedSchema } from '../keepalived-schema.ts';
import { joinSchema } from '../rabbitmq/join-schema.ts';
import { policySchema } from '../rabbitmq/policy-schema.ts';
import type { Row } from './row.ts';
import { ROWS_OF_0_4 } from './rows-0.4.ts';

export { EFFECTS } from './row.ts';

/** The values of `rabbit_defaults`, oldest first. The first one is the defaults of the schemas. */
export const RELEASES = joinSchema.vars.properties.rabbit_defaults.enum;
export type Release = (typeof RELEASES)[number];
export const NEWEST: Release = '0.5';

/** A variable's default from a release on. */
export interface ReleaseDefault extends Row {
  readonly since: Release;
}

const ROWS_OF_0_5: readonly Row[] = [
  {
    of: policySchema,
    variable: 'ha_policy_inherit',
    value: true,
    effect: 'policies',
    purpose:
      "A policy of the inventory keeps the inventory's delivery limit, dead-letter strategy and group size",
  },
  {
    of: keepalivedSchema,
    variable: 'keepalived_network',
    value: 'vip',
    effect: 'move',
    purpose: 'With two networks, the virtual IP and VRRP use the interface that has its subnet',
    sharedBy: ['proxies'],
  },
  {
    of: joinSchema,
    variable: 'rabbit_tls_new_root',
    value: 'reject',
    effect: 'none',
    purpose: 'A certificate from a root that clients may not trust is rejected before any change',
  },
  {
    of: joinSchema,
    variable: 'rabbit_hosts_template',
    value: true,
    effect: 'ports',
    purpose: "The brokers' names survive a reboot under cloud-init, so the private ports stay on",
  },
];

/** The rows of a release never change once it is released. A later release adds rows. */
export const RELEASE_DEFAULTS: readonly ReleaseDefault[] = [
  ...ROWS_OF_0_4.map((row): ReleaseDefault => ({ ...row, since: '0.4' })),
  ...ROWS_OF_0_5.map((row): ReleaseDefault => ({ ...row, since: '0.5' })),
];
