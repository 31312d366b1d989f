// The titles name public reports, as in files.ts.
import { directory, file, packages, permissions, service, sh, sysctl, user } from '../../../../lib/index.ts';
import type { TaskCase } from '../../../../lib/testing/index.ts';
import { TOOLS } from '../packages.ts';
import { plain, unit } from '../services.ts';
import { ROOT } from '../world.ts';

const path = `${ROOT}/f`;

export const systemReports: readonly TaskCase[] = [
  {
    title: 'paths belong to the second name of an id (salt#19050)',
    given: sh`groupadd -o -g 8 zzg; useradd -M -o -u 5 -g 8 zzu; mkdir -p ${path}2/a`,
    tasks: [
      file({ path, content: '', owner: 'zzu', group: 'zzg' }),
      directory({ path: `${path}2`, owner: 'zzu', recurse: true }),
    ],
    shows: [sh`stat -c %u:%g ${path} ${path}2/a`, '5:8\n5:0'],
    changes: [`content ${path}`, `owner ${path}2*`],
  },
  {
    title: 'permissions tells two ids of one name apart (salt#62818)',
    given: sh`printf 'zzu:x:%s:8::/:\n' 4711 4712 >>/etc/passwd; install -o 4711 /dev/null ${path}`,
    tasks: permissions({ path, owner: '4712' }),
    shows: [sh`stat -c %u ${path}`, '4712'],
    changes: [`owner ${path}`],
  },
  {
    title: 'user has its primary group among its groups (ansible#29634, ansible#6854)',
    given: sh`groupadd zza; groupadd zzb`,
    tasks: user({ name: 'zzu', group: 'zza', groups: ['zza', 'zzb'], onlyGroups: true, createHome: false }),
    shows: [sh`id -Gn zzu`, 'zza zzb'],
    changes: ['user zzu', 'group zz*'],
  },
  {
    title: 'user gets a new uid, and a group by its number (salt#31613, salt#38858)',
    given: sh`groupadd -g 4711 zza; useradd -m -d ${path} zzu`,
    tasks: user({ name: 'zzu', uid: 4711, group: '4711' }),
    shows: [sh`id -gn zzu; stat -c %u:%g ${path}`, 'zza\n4711:4711'],
    changes: ['user zzu', `owner ${path}*`],
  },
  {
    title: 'user refuses to remove a home of somebody else (core#1555)',
    given: sh`mkdir ${path}; useradd -M -d ${path} zzu`,
    tasks: user({ name: 'zzu', state: 'absent', removeHome: true }),
    refused: /does not belong to zzu/,
  },
  {
    title: 'user gets a new home if the old one is missing (ansible#37398)',
    given: sh`useradd -M -d ${ROOT}/gone zzu`,
    tasks: user({ name: 'zzu', home: path, createHome: true }),
    shows: [sh`stat -c %U ~zzu`, 'zzu'],
    changes: ['user zzu', `content ${path}*`],
  },
  {
    title: 'sysctl takes an interface with a dot (salt#19838)',
    given: sh`ip link del zz.5 || :; ip link add zz.5 type bridge`,
    tasks: sysctl({ name: 'net.ipv4.conf.zz/5.arp_ignore', value: 2 }),
    shows: [sh`cat /proc/sys/net/ipv4/conf/zz.5/arp_ignore`, '2'],
  },
  {
    title: "sysctl says what to do with a setting that can't be read (salt#40709)",
    tasks: sysctl({ name: 'net.ipv4.route.flush', value: 1 }),
    refused: /action\(/,
  },
];

export const serviceReports: readonly TaskCase[] = [
  {
    title: 'service stops, disables and masks in one run, and only once (ansible#68680, ansible#42384)',
    given: sh`${plain}; systemctl enable --now zz`,
    tasks: service({ name: 'zz', state: 'stopped', enabled: false, masked: true }),
    shows: [sh`systemctl is-active zz || find /etc/systemd -name 'zz*' -printf %l`, 'inactive\n/dev/null'],
  },
  {
    title: "service says that it can't mask a unit in /etc (ansible#82891)",
    given: sh`${plain}; mv /lib/systemd/system/zz.service /etc/systemd/system`,
    tasks: service({ name: 'zz', masked: true }),
    refused: /can't mask it/,
  },
  {
    title: 'service takes a unit whose name begins with a dash (ansible#66196)',
    tasks: service({ name: '-.mount', state: 'started' }),
    reports: /^$/,
  },
  {
    title: 'service stops a unit that is still starting (ansible#18959)',
    given: sh`${unit('[Service]\nType=notify\nExecStart=/bin/sleep 999\nRestart=always\n')}; systemctl start --no-block zz`,
    tasks: service({ name: 'zz', state: 'stopped' }),
    shows: [sh`systemctl is-active zz || :`, 'inactive'],
  },
];

export const packageReports: readonly TaskCase[] = [
  {
    title: 'packages installs an older version and holds it (ansible#51218, ansible#5645)',
    given: sh`${TOOLS}; deb zza 1.0-1; deb zza 2.0-1; offer`,
    tasks: packages({ names: 'zza', version: '1.0', hold: true }),
    shows: [sh`dpkg-query -W zza; apt-mark showhold`, 'zza\t1.0-1\nzza'],
    changes: ['package zza'],
  },
];
