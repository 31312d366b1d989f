import { alternative, lines, service, sh, sysctl } from '../../../../../lib/index.ts';
import { chance, pick, some } from '../../../../oracle/random.ts';
import { resetServices, UNITS } from '../../services.ts';
import { resetAlternatives, resetSysctl } from '../../system.ts';
import { ROOT } from '../../world.ts';
import type { Kind } from '../kind.ts';
import { maybe, refusal } from '../paths.ts';

const RUNTIME_MASK = /^\/run\/systemd\/system\/zz\.service$/m;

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
    const desired = chance(random, 0.15)
      ? { masked: true, state: maybe(random, ['stopped']), enabled: maybe(random, [false]) }
      : {
          state: pick(random, ['started', 'stopped', 'restarted', 'reloaded'] as const),
          enabled: maybe(random, [true, false], 0.7),
          masked: maybe(random, [false]),
        };
    const args = { name: pick(random, ['zz', 'zz.service']), ...desired };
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
    '`enabled` and `masked` persist across reboots, for every kind of unit': ({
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
    '`masked: false` also removes a mask from `--runtime`': ({ args, before, ours, ansible }) =>
      args['masked'] === false &&
      ours.status !== 'failed' &&
      [before, ansible.state, ours.state].map((state) => RUNTIME_MASK.test(state['shows'] ?? '')).join() ===
        'true,true,false',
    'a masked service is rejected before any change': (each) =>
      each.ansible.status !== 'changed' && refusal(/is masked/)(each),
    "a service that can't reload is restarted": ({ key, ours, ansible }) =>
      key === 'status' && ours.status === 'changed' && /reload is not applicable/.test(ansible.error),
  },
};

export const alternativeKind: Kind = {
  name: 'alternative',
  weight: 3,
  reset: resetAlternatives,
  shows: sh`update-alternatives --query zz 2>/dev/null || :`,
  make(random) {
    const offered = some(random, ['a', 'b'], 0.7);
    const args = {
      name: 'zz',
      path: `${ROOT}/${pick(random, ['a', 'a', 'b', 'c', 'gone'])}`,
      link: maybe(random, [`${ROOT}/link`], 0.7),
      priority: maybe(random, [10, 90]),
      state: pick(random, ['selected', 'selected', 'present', 'absent'] as const),
    };
    return {
      given: lines(
        sh`touch a b c`,
        ...offered.map(
          (name) =>
            sh`update-alternatives --install ${ROOT}/link zz ${ROOT}/${name} ${pick(random, [10, 60])}`,
        ),
        offered.length > 0 &&
          chance(random, 0.4) &&
          sh`update-alternatives --set zz ${ROOT}/${pick(random, offered)}`,
      ),
      ansible: { module: 'community.general.alternatives', args },
      tasks: () => alternative(args),
    };
  },
  deliberate: {
    'a selected `alternative` is in manual mode': ({ key, args, ours, ansible }) =>
      key === 'shows' &&
      args['state'] === 'selected' &&
      ours.state[key] === ansible.state[key]?.replace('Status: auto', 'Status: manual'),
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
    const file = maybe(random, ['/etc/sysctl.d/99-zz.conf', '/etc/sysctl.conf']);
    return {
      given: lines(
        ...files.map(
          (path) =>
            sh`echo ${`${pick(random, ['', ' ', '#'])}${name} = ${pick(random, values.slice(0, 3))}`} >/etc/${path}`,
        ),
      ),
      ansible: { module: 'ansible.posix.sysctl', args: { ...want, sysctl_set: true, sysctl_file: file } },
      tasks: () => sysctl({ ...want, file }),
    };
  },
  deliberate: {
    '`sysctl` writes a dedicated file': ({ key, ours, ansible }) =>
      key === 'status' && ours.status === 'changed' && ansible.status === 'ok',
  },
};
