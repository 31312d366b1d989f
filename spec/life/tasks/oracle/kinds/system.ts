import { lines, service, sh, sysctl } from '../../../../../lib/index.ts';
import { chance, pick, some } from '../../../../oracle/random.ts';
import { resetServices, UNITS } from '../../services.ts';
import { resetSysctl } from '../../system.ts';
import type { Kind } from '../kind.ts';
import { maybe } from '../paths.ts';

export const serviceKind: Kind = {
  name: 'service',
  weight: 2,
  reset: resetServices,
  shows: sh`systemctl is-active zz || :; find /etc/systemd/system /run/systemd/system /etc/rc2.d -name '*zz*' | sort`,
  make(random) {
    const verbs = [
      maybe(random, ['enable', 'enable', 'enable --runtime']),
      maybe(random, ['start']),
      maybe(random, ['mask', 'mask --runtime'], 0.2),
    ];
    const wish = chance(random, 0.15)
      ? { masked: true, state: maybe(random, ['stopped']), enabled: maybe(random, [false]) }
      : {
          state: pick(random, ['started', 'stopped', 'restarted', 'reloaded'] as const),
          enabled: maybe(random, [true, false], 0.7),
          masked: maybe(random, [false]),
        };
    const args = { name: pick(random, ['zz', 'zz.service']), ...wish };
    return {
      given: lines(
        pick(random, UNITS),
        ...verbs.map((verb) => verb !== undefined && sh`systemctl --no-reload ${verb.split(' ')} zz || :`),
        sh`systemctl daemon-reload`,
      ),
      ansible: { module: 'systemd', args },
      tasks: () => service(args),
    };
  },
  deliberate: {
    '`enabled` and `masked` hold after a boot, and for every kind of unit': ({
      key,
      args,
      ours,
      ansible,
    }) => {
      const [own = '', other = ''] = [ours, ansible].map(({ state }) => state['shows']);
      const isEnabled = /^\/etc\/.*(?:wants|\/S\d)/m.test(own);
      return (
        key !== 'status' &&
        ours.status !== 'failed' &&
        own.split('\n')[0] === other.split('\n')[0] &&
        isEnabled === args['enabled']
      );
    },
    "a service that can't reload is restarted": ({ key, ours, ansible }) =>
      key === 'status' && ours.status === 'changed' && /reload is not applicable/.test(ansible.error),
  },
};

/** Network settings belong to the lab's host alone. The first value is the kernel's default. */
const SETTINGS = {
  'net.ipv4.tcp_fin_timeout': ['60', '20', ' 30', 'many'],
  'net.ipv4.ip_local_port_range': ['32768 60999', '20000   50000', '20000\t60000'],
  'net.ipv4.ip_local_reserved_ports': ['', '35672,35673', '100-200'],
};
const NAMES = Object.keys(SETTINGS);
const DEFAULTS = sh`sysctl -qw ${Object.entries(SETTINGS).map(([name, [value]]) => `${name}=${value}`)}`;

export const sysctlKind: Kind = {
  name: 'sysctl',
  weight: 3,
  reset: lines(resetSysctl, DEFAULTS),
  // Now, and after a boot: a new network namespace has the defaults.
  shows: sh`sysctl -n ${NAMES}; unshare -n sh -c '/lib/systemd/systemd-sysctl --prefix=net.ipv4; sysctl -n "$@"' - ${NAMES}`,
  make(random) {
    const [name, values] = pick(random, Object.entries(SETTINGS));
    const files = some(random, ['sysctl.conf', 'sysctl.d/10-zz.conf', 'sysctl.d/90-zz.conf'], 0.4);
    const want = { name, value: pick(random, values) };
    return {
      given: lines(
        ...files.map(
          (path) =>
            sh`echo ${`${pick(random, ['', ' ', '#'])}${name} = ${pick(random, values.slice(0, 3))}`} >/etc/${path}`,
        ),
      ),
      ansible: { module: 'ansible.posix.sysctl', args: { ...want, sysctl_set: true } },
      tasks: () => sysctl(want),
    };
  },
  deliberate: {
    '`sysctl` writes a file of its own': ({ key, ours, ansible }) =>
      key === 'status' && ours.status === 'changed' && ansible.status === 'ok',
  },
};
