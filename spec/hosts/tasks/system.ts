import { alternative, directory, group, reboot, sh, sysctl, user } from '../../../lib/index.ts';
import { ALTERNATIVES, ANY_USER_NAME, type HostCase } from './needs.ts';
import { ROOT } from './world.ts';

/** Network settings belong to the lab's host alone. */
const name = 'net.ipv4.tcp_fin_timeout';
const shared = '/etc/sysctl.d/70-zz.conf';

export const resetAccounts = sh`sed -i '/^zz/d' /etc/passwd /etc/shadow /etc/group /etc/gshadow /etc/subuid /etc/subgid; rm -f /var/mail/zz*`;
export const resetSysctl = sh`rm -f /etc/sysctl.d/*zz* /etc/sysctl.d/*ts-play*; : >/etc/sysctl.conf; sysctl -qw ${name}=60`;
export const resetAlternatives = sh`rm -f /etc/alternatives/zz* /var/lib/dpkg/alternatives/zz`;
export const resetSystem = sh`${resetAccounts}; ${resetSysctl}; ${resetAlternatives}`;

const home = `${ROOT}/home`;
const groups = sh`for g in zzold zznew zzmore; do groupadd $g; done`;
const account = sh`${groups}; useradd -M -d ${home} -g zzold zzu`;
/** New versions of shadow check its length. */
const PASSWORD = "it's: $ä \\1";
const HASH = `$6$salt$${'h/a.sh'.padEnd(86, '0')}`;
const FILES = ['passwd', 'shadow', 'group', 'gshadow', 'subuid', 'subgid'].map(
  (each) => `content /etc/${each}*`,
);

export const system: readonly HostCase[] = [
  ...['/etc/sysctl.conf', '/etc/sysctl.d/99-zz.conf'].map(
    (path): HostCase => ({
      title: `sysctl wins against ${path}${path === '/etc/sysctl.conf' ? ' @ci' : ''}`,
      given: sh`echo '-net/ipv4/tcp_fin_timeout=50' >${path}`,
      tasks: sysctl({ name, value: 20 }),
      shows: [
        sh`/lib/systemd/systemd-sysctl --prefix=${name}; sysctl -n ${name}; sysctl -qp /etc/sysctl.conf; sysctl -n ${name}`,
        '20\n20',
      ],
      reports: new RegExp(path),
      changes: ['content /etc/sysctl.d/*-ts-play-*', 'content /etc/sysctl.conf'],
    }),
  ),
  {
    title: "sysctl names a file that it can't win against",
    given: sh`echo ${name}=50 >/etc/sysctl.d/zzz.conf`,
    tasks: sysctl({ name, value: 20 }),
    refused: /zzz\.conf sets/,
  },
  {
    title: 'sysctl accepts the form in which the kernel prints a value',
    tasks: [
      sysctl({ name, value: '0x14' }),
      sysctl({ name: 'net.ipv4.ip_local_reserved_ports', value: '35673,35672' }),
    ],
    shows: [sh`sysctl -n ${name} net.ipv4.ip_local_reserved_ports`, '20\n35672-35673'],
    changes: ['content /etc/sysctl.d/60-ts-play-*'],
  },
  {
    title: 'sysctl shares a file, also with a setting that the kernel lacks',
    given: sh`printf '# kept\nnet/ipv4/tcp_fin_timeout=50\n# last' >${shared}`,
    tasks: [
      sysctl({ name, value: 20, file: shared }),
      sysctl({ name: 'net.zz.later', value: 1, file: shared, optional: true }),
    ],
    shows: [sh`sysctl -n ${name}; cat ${shared}`, `20\n# kept\n${name} = 20\n# last\nnet.zz.later = 1`],
    changes: [`content ${shared}`],
  },
  {
    title: 'alternative selects a choice with a new priority, and keeps its slaves @ci',
    needs: ALTERNATIVES,
    given: sh`cd ${ROOT}; touch a 'a man' b; update-alternatives --install ${ROOT}/link zz ${ROOT}/b 60
update-alternatives --install ${ROOT}/link zz ${ROOT}/a 10 --slave ${ROOT}/man zzman ${ROOT}/'a man'`,
    tasks: alternative({ name: 'zz', path: `${ROOT}/a`, priority: 20 }),
    shows: [sh`readlink -f ${ROOT}/link ${ROOT}/man`, `${ROOT}/a\n${ROOT}/a man`],
    changes: ['content /etc/alternatives/zz*', `content ${ROOT}/man`],
  },
  {
    title: 'alternative refuses a file in the place of its link',
    needs: ALTERNATIVES,
    given: sh`touch ${ROOT}/a ${ROOT}/link`,
    tasks: alternative({ name: 'zz', path: `${ROOT}/a`, link: `${ROOT}/link` }),
    refused: /is no link/,
  },
  { title: 'reboot does nothing without a reason', tasks: reboot(), reports: /^$/ },
  ...Object.entries({ creates: groups, changes: account }).map(
    ([verb, given]): HostCase => ({
      title: `user ${verb} an account with all properties${verb === 'creates' ? ' @ci' : ''}`,
      given,
      tasks: user({
        name: 'zzu',
        uid: 4711,
        group: 'zznew',
        groups: ['zzmore'],
        home: `${home}2`,
        createHome: true,
        shell: '/bin/false',
        comment: "Z's",
      }),
      shows: [
        sh`getent passwd zzu | cut -d: -f3,5-; id -Gn zzu; mode=$(sed -n 's/^HOME_MODE\s*0//p' /etc/login.defs)
stat -c %a:%U ${home}2 ${home}2/.bashrc | sed "s/^\${mode:-755}:/usual:/"`,
        `4711:Z's:${home}2:/bin/false\nzznew zzmore\nusual:zzu\n644:zzu`,
      ],
      changes: [...FILES, 'user zzu', 'group zzmore', `content ${home}2*`],
    }),
  ),
  ...(
    [
      ['creates an account that expires', sh`:`, '2030-01-01', '21915'],
      ['sets an expiry date', account, '2030-01-01', '21915'],
      ['removes an expiry date', sh`${account}; usermod -e 2030-01-01 zzu`, 'never', ''],
    ] as const
  ).map(
    ([title, given, expires, days]): HostCase => ({
      title: `user ${title}`,
      given,
      tasks: user({ name: 'zzu', createHome: false, expires }),
      shows: [sh`getent shadow zzu | cut -d: -f1,8`, `zzu:${days}`],
      changes: [...FILES, 'user zzu', 'group zzu'],
    }),
  ),
  {
    title: 'directory gives new parents to a user only in the home directory',
    given: sh`${account}; install -d -o zzu -g zzold ${home} ${ROOT}/other`,
    tasks: [home, `${ROOT}/other`].map((top) => directory({ path: `${top}/a b/c/d` })),
    shows: [
      sh`cd ${home}; stat -c %U:%G:%a 'a b' 'a b/c' 'a b/c/d' '../other/a b'`,
      'zzu:zzold:755\nzzu:zzold:755\nroot:root:755\nroot:root:755',
    ],
    changes: [`content ${ROOT}/*/a b*`],
  },
  {
    title: 'user creates a system account without a home, in the group of its name',
    given: sh`groupadd zzu`,
    tasks: user({ name: 'zzu', system: true, home }),
    shows: [sh`[ "$(id -u zzu)" -lt 1000 ]; id -Gn zzu`, 'zzu'],
    changes: [...FILES, 'user zzu'],
  },
  ...[false, true].map(
    (onlyGroups): HostCase => ({
      title: `user ${onlyGroups ? 'leaves' : 'stays in'} an old primary group that is a supplementary one, too`,
      given: sh`${account}; usermod -G zzold zzu`,
      tasks: user({ name: 'zzu', group: 'zznew', groups: ['zzmore'], onlyGroups }),
      shows: [sh`id -Gn zzu`, onlyGroups ? 'zznew zzmore' : 'zznew zzold zzmore'],
      changes: [...FILES, 'user zzu', 'group zzmore', 'group zzold'],
    }),
  ),
  {
    title: 'user joins a group that shares its gid',
    given: sh`${account}; groupadd -g 4711 zza; groupadd -o -g 4711 zzb`,
    tasks: user({ name: 'zzu', groups: ['zzb'] }),
    shows: [sh`getent group zzb`, 'zzb:x:4711:zzu'],
    changes: [...FILES, 'group zzb'],
  },
  {
    title: 'user and group accept the names of a directory',
    needs: ANY_USER_NAME,
    given: sh`echo 'zz users:x:4711:' >>/etc/group; useradd --badname -M -g 4711 zz@example.test; groupadd zzmore`,
    tasks: [
      group({ name: 'zz users' }),
      user({ name: 'zz@example.test', group: 'zz users', groups: ['zzmore'] }),
    ],
    shows: [sh`id -Gn zz@example.test`, 'zz users zzmore'],
    changes: [...FILES, 'group zzmore'],
  },
  ...[false, true].map(
    (removeHome): HostCase => ({
      title: `user is removed ${removeHome ? 'with' : 'without'} its home`,
      given: sh`${account}; install -d -o zzu ${home}`,
      tasks: user({ name: 'zzu', state: 'absent', removeHome }),
      shows: [sh`getent passwd zzu || ls ${ROOT}`, removeHome ? '' : 'home'],
      changes: [...FILES, 'user zzu', `content ${home}`],
    }),
  ),
  {
    title: 'user is removed although its home is missing',
    given: account,
    tasks: user({ name: 'zzu', state: 'absent', removeHome: true }),
    shows: [sh`getent passwd zzu || :`, ''],
    changes: [...FILES, 'user zzu'],
  },
  {
    title: 'user with force is removed with its processes',
    given: sh`${account}; setsid -f setpriv --reuid="$(id -u zzu)" sleep 300 >/dev/null 2>&1; sleep 0.2`,
    tasks: user({ name: 'zzu', state: 'absent', force: true }),
    shows: [sh`getent passwd zzu || :`, ''],
    changes: [...FILES, 'user zzu'],
  },
  {
    title: 'user deletes no volume in a home',
    given: sh`${account}; install -d -o zzu ${home} ${home}/share; mount -t tmpfs none ${home}/share; touch ${home}/share/f`,
    tasks: user({ name: 'zzu', state: 'absent', removeHome: true }),
    refused: /share is a mount point/,
  },
  {
    title: 'group keeps its members with a new gid @ci',
    given: sh`${account}; usermod -G zzmore zzu`,
    tasks: group({ name: 'zzmore', gid: 4711 }),
    shows: [sh`getent group zzmore`, 'zzmore:x:4711:zzu'],
    changes: [...FILES, 'group zzmore'],
  },
  ...Object.entries({ 'a new': groups, 'an existing': sh`${account}; echo zzu:other | chpasswd` }).map(
    ([kind, given]): HostCase => ({
      title: `user sets the plain password of ${kind} account${kind === 'an existing' ? ' @ci' : ''}`,
      given,
      tasks: user({ name: 'zzu', group: 'zzold', createHome: false, password: PASSWORD }),
      shows: [sh`printf '%s\0' ${PASSWORD} | unix_chkpwd zzu nonull && echo accepted`, 'accepted'],
      changes: [...FILES, 'user zzu'],
    }),
  ),
  ...Object.entries({ 'a new': groups, 'an existing': account }).map(
    ([kind, given]): HostCase => ({
      title: `user sets the password hash of ${kind} account`,
      given,
      tasks: user({ name: 'zzu', group: 'zzold', createHome: false, passwordHash: HASH }),
      reports: /^[^$]+$/,
      shows: [sh`grep ^zzu: /etc/shadow | cut -d: -f2`, HASH],
      changes: [...FILES, 'user zzu'],
    }),
  ),
];
