import type { VarsSchema } from '../../../../lib/index.ts';
import { CURRENT } from '../build.ts';

/** How HAProxy is installed, and the user that runs it. */
export const installVars = {
  haproxy_install: {
    type: 'string',
    enum: ['source', 'package', 'keep'],
    default: 'package',
    description:
      "`source` builds haproxy_version; `package` installs the distribution's package; `keep` leaves an unmanaged HAProxy untouched. By default, the proxies keep what they have. A variable of a build selects `source`",
  },
  haproxy_version: {
    type: 'string',
    pattern: '^[0-9][0-9A-Za-z.-]*$',
    default: CURRENT.haproxy,
    description:
      'The version to build from source. Without this variable, the proxies keep the version that they have built',
  },
  haproxy_source: {
    type: 'string',
    minLength: 1,
    description:
      'The source archive: a path on the controller, or an http(s) URL. Default: the upstream URL of haproxy_version',
  },
  haproxy_sha256: {
    type: 'string',
    pattern: '^[0-9a-f]{64}$',
    description: 'The sha256 of the source archive. Built in for 2.6.12, 3.0.11, 3.2.26 and 3.4.7',
  },
  haproxy_flags: {
    type: 'array',
    items: { type: 'string', pattern: '^[A-Z][A-Z0-9_]*=[^\\n]*$' },
    default: [
      'TARGET=linux-glibc',
      'USE_OPENSSL=1',
      'USE_PCRE2=1',
      'USE_ZLIB=1',
      'USE_SYSTEMD=1',
      'USE_PROMEX=1',
    ],
    description: 'Arguments for `make`. Changing them triggers a new build',
  },
  haproxy_extra_packages: {
    type: 'array',
    items: { type: 'string' },
    default: [],
    description:
      'Extra packages to install on every proxy before the build, such as libraries for haproxy_flags',
  },
  haproxy_root: {
    type: 'string',
    pattern: '^(/[A-Za-z0-9._-]+)+$',
    default: '/usr/app',
    description:
      'Builds are installed in `ROOT/haproxy/VERSION-FINGERPRINT`; `ROOT/haproxy/current` links to the one in use',
  },
  haproxy_use_installed: {
    type: 'string',
    pattern: '^[0-9][0-9A-Za-z.-]*$',
    description:
      'Roll back to a build that is already on the hosts. Give `VERSION`, or `VERSION-FINGERPRINT` if a version was built more than once',
  },
  haproxy_user: {
    type: 'string',
    default: 'haproxy',
    description: 'The system user that runs HAProxy; created if missing',
  },
  haproxy_group: {
    type: 'string',
    default: 'haproxy',
    description: 'The group of haproxy_user, which may use the runtime socket',
  },
} as const satisfies VarsSchema['properties'];
