import { file, type Handler, reload, restart, type Script, service, sh } from '../../../lib/index.ts';
import { type HostCase, INIT_SCRIPTS, UNCONFINED } from './needs.ts';
import { ROOT } from './world.ts';

export const resetServices = sh`systemctl stop 'zz*'; systemctl reset-failed
find /etc/systemd/system /run/systemd/system /lib/systemd/system /etc/init.d /etc/rc?.d /var/lib/ts-play -name '*zz*' -delete || :
systemctl daemon-reload`;

const SLEEPS = '[Service]\nExecStart=/bin/sleep 999\n';
const REMAINS = '[Service]\nType=oneshot\nRemainAfterExit=yes\n';
const LIMITED = `[Unit]\nStartLimitBurst=1\nStartLimitIntervalSec=1h\n${REMAINS}`;
const LOGS = `${REMAINS}ExecStart=/bin/echo start\nExecReload=/bin/echo reload\nStandardOutput=append:${ROOT}/log\n`;
const WANTED = '[Install]\nWantedBy=multi-user.target\n';
export const unit = (text: string, name = 'zz.service') => sh`printf %s ${text} >/lib/systemd/system/${name}`;
export const plain = unit(SLEEPS + WANTED);
const initScript = sh`printf '#!/bin/sh\n### BEGIN INIT INFO\n# Provides: zz\n# Default-Start: 2 3 4 5\n# Default-Stop: 0 1 6\n### END INIT INFO\n' >/etc/init.d/zz; chmod +x /etc/init.d/zz`;
const also = sh`${unit(`${SLEEPS}[Install]\nAlso=zz.timer\n`)}; ${unit(`[Timer]\nOnCalendar=yearly\n${WANTED}`, 'zz.timer')}`;
const alias = sh`${unit(SLEEPS + WANTED, 'zzreal.service')}; ln -s zzreal.service /lib/systemd/system/zz.service`;

/** Each defines `zz.service` in another way. */
export const UNITS = [
  plain,
  unit(SLEEPS),
  unit(`${SLEEPS}ExecReload=/bin/true\n${WANTED}Alias=zzother.service\n`),
  unit(`${REMAINS}ExecStart=/bin/true\n${WANTED}`),
  initScript,
  also,
  alias,
];

/** The kind of unit, its starting state, the desired state, and the unit that `systemctl is-enabled` is asked for. */
const ENABLEMENT: readonly (readonly [string, Script, boolean, string?])[] = [
  ['a new init script', initScript, true],
  ['an init script', sh`${initScript}; update-rc.d zz defaults-disabled`, true],
  ['an init script', sh`${initScript}; systemctl enable zz`, false],
  ['a unit with only Also=', also, true, 'zz.timer'],
  ['a unit with only Also=', sh`${also}; systemctl enable zz`, false, 'zz.timer'],
  ['an alias', alias, true, 'zzreal'],
  ['an alias', sh`${alias}; systemctl enable zzreal`, false, 'zzreal'],
  ['a unit that is enabled until the next boot', sh`${plain}; systemctl enable --runtime zz`, true],
  ['a unit that is enabled until the next boot', sh`${plain}; systemctl enable --runtime zz`, false],
  ['a unit that is masked until the next boot', sh`${plain}; systemctl mask --runtime zz`, true],
  ['a unit that is enabled behind a mask', sh`${plain}; systemctl enable zz; systemctl mask zz`, false],
];

/** A running service whose program changes. */
const changed = (settings: string, content: string, notify: Handler) => ({
  given: sh`echo ${settings.includes('oneshot') ? ':' : 'exec sleep 999'} >${ROOT}/run; ${unit(`[Service]\nExecStart=/bin/sh ${ROOT}/run\n${settings}\n`)}; systemctl start zz`,
  tasks: file({ path: `${ROOT}/run`, content }, { notify }),
  changes: [`content ${ROOT}/*`],
});

export const services: readonly HostCase[] = [
  ...ENABLEMENT.map(
    ([kind, given, enabled, asked = 'zz']): HostCase => ({
      title: `service ${enabled ? 'enables' : 'disables'} ${kind}`,
      needs: kind.endsWith('init script') ? INIT_SCRIPTS : undefined,
      given,
      // With another unit before it, because one script reads both.
      tasks: [
        service({ name: 'systemd-journald', state: 'started' }),
        service({ name: 'zz', enabled, masked: false }),
      ],
      shows: [sh`systemctl is-enabled ${asked} || :`, enabled ? 'enabled' : 'disabled'],
      changes: ['content /etc/*zz*'],
    }),
  ),
  {
    title: 'service keeps a linked unit that must not start at boot',
    needs: UNCONFINED,
    given: sh`printf %s ${SLEEPS + WANTED} >${ROOT}/zz.service; systemctl link ${ROOT}/zz.service`,
    tasks: service({ name: 'zz', enabled: false, state: 'started' }),
    shows: [sh`systemctl is-active zz`, 'active'],
  },
  {
    title: 'service makes a mask last',
    given: sh`${plain}; systemctl mask --runtime zz`,
    tasks: service({ name: 'zz', masked: true }),
    shows: [sh`systemctl is-enabled zz || :`, 'masked'],
    changes: ['content /etc/systemd/system/zz.service'],
  },
  {
    title: 'restart runs a oneshot service',
    ...changed('Type=oneshot', `echo ran >>${ROOT}/log`, restart('zz')),
    shows: [sh`cat ${ROOT}/log`, 'ran'],
  },
  {
    title: 'restart accepts a unit whose condition is false',
    ...changed('[Unit]\nConditionPathExists=/nowhere', ':', restart('zz')),
    shows: [sh`systemctl is-active zz || :`, 'inactive'],
  },
  {
    title: 'restart notices a service that dies @ci',
    ...changed('', 'sleep 0.05; exit 1', restart('zz')),
    fails: /zz\.service/,
  },
  {
    title: 'restart notices a service that systemd restarts again and again',
    ...changed('Restart=always\n[Unit]\nStartLimitIntervalSec=0', 'sleep 0.05; exit 1', restart('zz')),
    fails: /zz\.service/,
  },
  {
    title: 'reload notices a service that dies',
    ...changed('', 'exit 1', reload('zz')),
    fails: /zz\.service/,
  },
  {
    title: 'service enables the default instance of a template',
    given: unit(`${SLEEPS + WANTED}DefaultInstance=a\n`, 'zz@.service'),
    tasks: service({ name: 'zz@', enabled: true }),
    shows: [sh`systemctl is-enabled zz@a`, 'enabled'],
    changes: ['content /etc/*zz*'],
  },
  {
    title: 'service names a false condition',
    given: unit(`${SLEEPS}[Unit]\nConditionPathExists=/nowhere\n`),
    tasks: service({ name: 'zz', state: 'started' }),
    fails: /ConditionPathExists/,
    needs: {
      what: 'systemd 252, whose status names the condition',
      probe: sh`{ echo systemd 252; systemctl --version | head -n 1; } | sort -CV`,
    },
  },
  {
    title: 'service starts a unit that has failed too often',
    given: sh`${unit(`${LIMITED}ExecStart=/bin/cat ${ROOT}/f\n`)}; systemctl start zz || systemctl start zz || touch ${ROOT}/f`,
    tasks: service({ name: 'zz', state: 'started' }),
    shows: [sh`systemctl is-active zz`, 'active'],
  },
  ...Object.entries({ restarted: 'start\nstart', reloaded: 'start\nreload' }).map(
    ([state, log]): HostCase => ({
      title: `service is ${state}`,
      needs: UNCONFINED,
      given: sh`${unit(LOGS)}; systemctl start zz`,
      tasks: service({ name: 'zz', state: state as 'restarted' | 'reloaded' }),
      shows: [sh`cat ${ROOT}/log`, log],
      changes: [`content ${ROOT}/log`],
    }),
  ),
  {
    title: 'systemd reads a changed unit file that no service task names',
    given: sh`${plain}; systemctl start zz`,
    tasks: file({ path: '/lib/systemd/system/zz.service', content: `[Unit]\nDescription=new\n${SLEEPS}` }),
    shows: [sh`systemctl show --value -p Description zz`, 'new'],
  },
  {
    title: 'restart uses a changed unit file, and reload starts no stopped service',
    needs: UNCONFINED,
    given: sh`${plain}; systemctl start zz; ${unit(LOGS, 'zzoff.service')}`,
    tasks: file(
      { path: '/lib/systemd/system/zz.service', content: LOGS },
      { notify: [restart('zz'), reload('zzoff')] },
    ),
    shows: [sh`cat ${ROOT}/log; systemctl is-active zzoff || :`, 'start\ninactive'],
    changes: [`content ${ROOT}/log`],
  },
];
