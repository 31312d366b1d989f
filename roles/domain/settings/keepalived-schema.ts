import type { RoleSettings, VarsSchema } from '../../../lib/index.ts';
import { CURRENT } from './build.ts';

/** The variables of keepalived-build. */
export const keepalivedVars = {
  type: 'object',
  additionalProperties: false,
  required: ['keepalived_vips', 'keepalived_auth_pass'],
  properties: {
    keepalived_install: {
      type: 'string',
      enum: ['source', 'package', 'keep'],
      default: 'package',
      description:
        "`source` builds keepalived_version; `package` installs the distribution's package; `keep` leaves an unmanaged Keepalived untouched. By default, the proxies keep what they have. A variable of a build selects `source`",
    },
    keepalived_version: {
      type: 'string',
      pattern: '^[0-9][0-9A-Za-z.-]*$',
      default: CURRENT.keepalived,
      description:
        'The version to build from source. Without this variable, the proxies keep the version that they have built',
    },
    keepalived_source: {
      type: 'string',
      minLength: 1,
      description:
        'The source archive: a path on the controller, or an http(s) URL. Default: the upstream URL of keepalived_version',
    },
    keepalived_sha256: {
      type: 'string',
      pattern: '^[0-9a-f]{64}$',
      description: 'The sha256 of the source archive. Built in for 2.2.7, 2.3.3, 2.3.4 and 2.4.3',
    },
    keepalived_configure_flags: {
      type: 'array',
      items: { type: 'string', pattern: '^[A-Za-z-][^\\n]*$' },
      default: [],
      description: 'More arguments for `configure`. Changing them triggers a new build',
    },
    keepalived_root: {
      type: 'string',
      pattern: '^(/[A-Za-z0-9._-]+)+$',
      default: '/usr/app',
      description:
        'Builds are installed in `ROOT/keepalived/VERSION-FINGERPRINT`; `ROOT/keepalived/current` links to the one in use',
    },
    keepalived_use_installed: {
      type: 'string',
      pattern: '^[0-9][0-9A-Za-z.-]*$',
      description:
        'Roll back to a build that is already on the hosts. Give `VERSION`, or `VERSION-FINGERPRINT` if a version was built more than once',
    },
    keepalived_router_id: {
      type: 'string',
      pattern: '^[A-Za-z0-9._-]+$',
      description: "The value of `router_id` in keepalived.conf. Default: the host's inventory name",
    },
    keepalived_virtual_router_id: {
      type: 'integer',
      minimum: 1,
      maximum: 255,
      default: 51,
      description: 'The VRRP router id. It must be the same on all proxies and unique in their network',
    },
    keepalived_state: {
      type: 'string',
      enum: ['BACKUP', 'MASTER'],
      default: 'BACKUP',
      description:
        'The initial VRRP state. `MASTER` requires keepalived_preempt, and is allowed on only one host',
    },
    keepalived_preempt: {
      type: 'boolean',
      default: false,
      description: 'Whether a recovered host with a higher priority takes over the virtual IPs',
    },
    keepalived_interface: {
      type: 'string',
      pattern: '^[A-Za-z0-9._@-]{1,15}$',
      description:
        'The network interface. Default: the one with the subnet of the virtual IP, or else that of the cluster address',
    },
    keepalived_priority: {
      type: 'integer',
      minimum: 1,
      maximum: 254,
      description:
        "The host with the highest priority gets the virtual IPs. Default: 254, 253, … in the play's order of hosts",
    },
    keepalived_vips: {
      type: 'array',
      items: { type: 'string' },
      minItems: 1,
      uniqueItems: true,
      description:
        "The virtual IPv4 addresses, as `address/prefix`. The prefix defaults to the interface's prefix",
    },
    keepalived_vips_in_use: {
      type: 'string',
      enum: ['refuse', 'take'],
      default: 'refuse',
      description:
        'What to do if another machine already uses a virtual IP. `refuse` fails the run. Use `take` if your network answers ARP requests even for unused addresses',
    },
    keepalived_instances: {
      type: 'array',
      items: {
        type: 'object',
        additionalProperties: false,
        required: ['name', 'virtual_router_id', 'vips'],
        properties: {
          name: { type: 'string', pattern: '^[A-Za-z][A-Za-z0-9_-]*$' },
          virtual_router_id: { type: 'integer', minimum: 1, maximum: 255 },
          vips: { type: 'array', items: { type: 'string' }, minItems: 1, uniqueItems: true },
          prefer: { type: 'string' },
        },
      },
      default: [],
      description:
        'Additional VRRP instances, each with `name`, `virtual_router_id`, `vips` and `prefer` (the host with the highest priority). By default, each prefers the next proxy',
    },
    keepalived_auth_pass: {
      type: 'string',
      format: 'secret',
      minLength: 1,
      maxLength: 8,
      pattern: '^[A-Za-z0-9_.,:+=/@%^*-]+$',
      description:
        'The VRRP password, at most 8 characters. It prevents mistakes, not attacks: VRRP sends it unencrypted',
    },
    keepalived_advert_int: {
      type: 'integer',
      minimum: 1,
      maximum: 255,
      default: 1,
      description: 'Seconds between VRRP advertisements. A standby takes over after three intervals',
    },
    keepalived_unicast: {
      type: 'boolean',
      default: true,
      description: 'Send VRRP advertisements directly to each proxy instead of by multicast',
    },
    keepalived_check_port: {
      type: 'integer',
      minimum: 1,
      maximum: 65535,
      description: "HAProxy's health port on 127.0.0.1. Default: the host's haproxy_health_port, else 8101",
    },
    keepalived_check_interval: {
      type: 'integer',
      minimum: 1,
      default: 1,
      description: 'Seconds between two health checks of HAProxy; a check takes at most one second',
    },
    keepalived_check_fall: {
      type: 'integer',
      minimum: 1,
      default: 2,
      description: 'Failed checks after which the host releases the virtual IPs',
    },
    keepalived_check_rise: {
      type: 'integer',
      minimum: 1,
      default: 2,
      description: 'Successful checks after which the host can take the virtual IPs again',
    },
    keepalived_script_user: {
      type: 'string',
      default: 'keepalived_script',
      description: 'The system user that runs the health check; created if missing',
    },
    keepalived_extra_config: {
      type: 'string',
      description:
        'More sections for the end of keepalived.conf, such as another `vrrp_instance`. May be a secret, and passwords in it are masked',
    },
    keepalived_adopt: {
      type: 'array',
      items: { type: 'string', pattern: '^/' },
      default: [],
      description:
        'Unmanaged files that ts-play may replace, such as `/etc/keepalived/keepalived.conf`. Each file is backed up. If Keepalived loads another file with `-f`, list it too, and Keepalived stops loading it. Set this variable for one run only',
    },
  },
} as const satisfies VarsSchema;

/** The variables without the defaults that depend on other variables. */
export const keepalivedSchema = {
  name: 'keepalived-build',
  prefix: 'keepalived_',
  vars: keepalivedVars,
} as const satisfies RoleSettings<typeof keepalivedVars>;
