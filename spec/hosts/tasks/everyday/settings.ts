import {
  authorizedKey,
  cron,
  hostname,
  iniSetting,
  mount,
  replace,
  sh,
  textBlock,
  timezone,
  user,
} from '../../../../lib/index.ts';
import { publicKey } from '../../../support/local-contract.ts';
import { type HostCase, UNCONFINED } from '../needs.ts';
import { ROOT, withAcl } from '../world.ts';

const [home, path] = [`${ROOT}/home`, `${ROOT}/p`];
const keys = `${home}/.ssh/authorized_keys`;
const account = sh`useradd -m -d ${home} -p '*' zzu`;
const key = authorizedKey({ user: 'zzu', key: publicKey(1) });
const job = { name: 'a', schedule: '@reboot', run: `echo 5% >${home}/ran`, user: 'zzu' };
const tmpfs = { path, source: 'tmpfs', type: 'tmpfs' };
const mounted = sh`mkdir ${path}; echo tmpfs ${path} tmpfs noexec,size=1m >>/etc/fstab; mount ${path}`;
const MOUNT = ['content /etc/fstab', `* ${path}*`];

/** sshd tells whether it accepts a public key before it asks for the private one. */
const askSshd = sh`echo ${publicKey(1)} >/run/zzkey.pub
ssh -v -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -i /run/zzkey.pub zzu@localhost 2>&1 | grep -c 'Server accepts key'`;

/** Keeps the host's own mounts, which it needs to boot. */
export const resetSettings = sh`rm -f /var/spool/cron/crontabs/zz* /var/spool/cron/zz* /etc/cron.d/zz*
touch /etc/fstab; sed -i '\|/srv/c/|d' /etc/fstab
if [ -s /run/zzhostname ]; then hostname -F /run/zzhostname; cat /run/zzhostname >/etc/hostname; rm /run/zzhostname; fi
ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime; echo Etc/UTC >/etc/timezone`;

export const settings: readonly HostCase[] = [
  {
    title: 'hostname sets both names @ci',
    given: sh`uname -n >/run/zzhostname`,
    tasks: hostname({ name: 'zz.example.org' }),
    shows: [sh`uname -n; hostnamectl --static`, 'zz.example.org\nzz.example.org'],
    changes: ['content /etc/hostname'],
  },
  {
    title: 'timezone replaces a copied zone @ci',
    given: sh`cp --remove-destination /usr/share/zoneinfo/Europe/Paris /etc/localtime`,
    tasks: timezone({ name: 'Asia/Tokyo' }),
    shows: [
      sh`date +%z; timedatectl show -p Timezone --value; cat /etc/timezone`,
      '+0900\nAsia/Tokyo\nAsia/Tokyo',
    ],
    changes: ['* /etc/localtime', 'content /etc/timezone'],
  },
  {
    title: 'timezone refuses an unknown zone',
    tasks: timezone({ name: 'Asia' }),
    refused: /no time zone Asia/,
  },
  {
    title: 'cron and authorizedKey serve a new user: cron runs the jobs, and sshd accepts the key',
    needs: UNCONFINED,
    given: sh`install -m 666 -o games /dev/null /etc/cron.d/zz`,
    tasks: [user({ name: 'zzu', home }), key, cron(job), cron({ ...job, file: 'zz', run: `${job.run}2` })],
    shows: [
      sh`rm -f /run/cron*.reboot; systemctl restart cron || systemctl restart crond; cd ${home}
timeout 60 sh -c 'until [ -s ran ] && [ -s ran2 ]; do sleep 0.1; done'; cat ran ran2; rm ran ran2; ${askSshd}`,
      '5%\n5%\n1',
    ],
    changes: ['* zzu', '* /etc/cron.d/zz', 'content /etc/*', `content ${home}*`],
  },
  {
    title: "cron takes over Ansible's job without root @ci",
    given: sh`${account}; printf '#Ansible: a\n@daily old\n@daily other\n' | crontab -u zzu -`,
    tasks: cron({ ...job, run: 'new' }, { as: 'zzu' }),
    shows: [sh`crontab -u zzu -l`, '#Ansible: a\n@reboot new\n@daily other'],
  },
  {
    title: 'authorizedKey mends a file that only root can read @ci',
    needs: UNCONFINED,
    given: sh`${account}; umask 077; mkdir ${home}/.ssh; echo ${publicKey(1)} >${keys}`,
    tasks: key,
    shows: [askSshd, '1'],
    changes: [`owner ${home}/.ssh*`],
  },
  {
    title: 'authorizedKey keeps a link (ansible#29891)',
    given: sh`${account}; su - zzu -c 'umask 077; mkdir .ssh; echo "# a" >mine; ln -s ../mine .ssh/authorized_keys'`,
    tasks: key,
    shows: [sh`cat ${home}/mine`, `# a\n${publicKey(1)}`],
    changes: [`content ${home}/mine`],
  },
  {
    title: "authorizedKey leaves a linked folder that is not the user's (ansible.posix#759)",
    given: sh`${account}; mkdir ${path}; ln -s ${path} ${home}/.ssh`,
    tasks: key,
    fails: /not permitted/,
  },
  { title: 'authorizedKey needs the user', tasks: key, refused: /no user zzu/ },
  {
    title: 'mount writes a line that works @ci',
    given: sh`mkdir ${ROOT}/'a b'; echo x >${ROOT}/'a b/f'`,
    tasks: mount({ path, source: `${ROOT}/a b`, type: 'none', options: 'bind,ro' }),
    shows: [sh`umount ${path}; mount -a; cat ${path}/f; [ ! -w ${path} ]`, 'x'],
    changes: MOUNT,
  },
  {
    title: 'mount drops an old option, and keeps the files',
    given: sh`${mounted}; touch ${path}/f`,
    tasks: mount({ ...tmpfs, options: 'nodev,size=2m' }),
    shows: [sh`findmnt -nro VFS-OPTIONS,SIZE ${path}`, 'rw,nodev,relatime 2M'],
    changes: ['content /etc/fstab'],
  },
  {
    title: 'mount removes all',
    given: sh`cp /etc/fstab /run/zzfstab; ${mounted}`,
    tasks: mount({ path, state: 'absent' }),
    shows: [sh`cmp /etc/fstab /run/zzfstab; ls ${ROOT}`, ''],
    changes: MOUNT,
  },
  {
    title: 'mount covers no other file system',
    given: mounted,
    tasks: mount({ path, source: '/opt', type: 'none', options: 'bind' }),
    refused: /unmount it first/,
  },
  {
    title: 'mount writes no line that fails (ansible#30136)',
    tasks: mount({ ...tmpfs, options: 'zzwrong' }),
    fails: /fstab was not changed/,
  },
  {
    title: 'textBlock, iniSetting and replace keep owner and ACL @ci',
    given: sh`echo '[s]' >${path}; chown games ${path}; ${withAcl(path)}`,
    tasks: [
      iniSetting({ path, section: 's', key: 'k', value: 1 }),
      textBlock({ path, content: '[t]\nk = 2' }),
      replace({ path, match: '\\A(?!#)', with: '#\n' }),
    ],
    shows: [sh`head -1 ${path}; git config -lf ${path}`, '#\ns.k=1\nt.k=2'],
    changes: [`content ${path}`],
  },
];
