import type { RoleSettings, VarsSchema } from '../../../../lib/index.ts';
import { backendVars } from './backend.ts';
import { frontVars } from './front.ts';
import { installVars } from './install.ts';
import { monitorVars } from './monitor.ts';
import { serviceVars } from './services.ts';

/** What to do with the configuration of others. */
const othersVars = {
  haproxy_extra_config: {
    type: 'string',
    description:
      'More sections for the end of haproxy.cfg, such as other frontends. They inherit the `defaults` of this role (mode tcp) unless they begin with a `defaults` section. May be a secret, and passwords in it are masked',
  },
  haproxy_adopt: {
    type: 'array',
    items: { type: 'string', pattern: '^/' },
    default: [],
    description:
      'Unmanaged files that ts-play may replace, such as `/etc/haproxy/haproxy.cfg`. Each file is backed up. If HAProxy loads other files with `-f`, list them too, and it stops loading them. Set this variable for one run only',
  },
} as const satisfies VarsSchema['properties'];

/** The variables of haproxy-build. */
export const haproxyVars = {
  type: 'object',
  additionalProperties: false,
  required: ['haproxy_stats_password'],
  properties: { ...installVars, ...frontVars, ...serviceVars, ...backendVars, ...monitorVars, ...othersVars },
} as const satisfies VarsSchema;

/** The variables without the defaults that depend on other variables. */
export const haproxySchema = {
  name: 'haproxy-build',
  prefix: 'haproxy_',
  vars: haproxyVars,
} as const satisfies RoleSettings<typeof haproxyVars>;
