import type { VarsSchema } from '../../../../lib/index.ts';

/** What to do with the configuration of others. */
export const othersVars = {
  haproxy_extra_config: {
    type: 'string',
    description:
      'More sections for the end of haproxy.cfg, such as other frontends. They inherit the `defaults` of this role (mode tcp) unless they begin with a `defaults` section. May be a secret. Password settings such as `stats auth` are masked in diffs, and give the file mode 0600',
  },
  haproxy_adopt: {
    type: 'array',
    items: { type: 'string', pattern: '^/' },
    default: [],
    description:
      'Unmanaged files that ts-play may replace, such as `/etc/haproxy/haproxy.cfg`. Each file is backed up. If HAProxy loads other files with `-f`, list them too. They stay on disk, but HAProxy no longer loads them. Set this variable for one run only',
  },
} as const satisfies VarsSchema['properties'];
