import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  alternative,
  archive,
  authorizedKey,
  cron,
  directory,
  download,
  file,
  git,
  group,
  iniSetting,
  line,
  link,
  mount,
  packageRepository,
  permissions,
  pip,
  type Script,
  service,
  sh,
  sysctl,
  type Task,
  template,
  textBlock,
  touch,
  tree,
  user,
} from '../../../lib/index.ts';
import type { TaskCase } from '../../../lib/testing/index.ts';
import { makeRemote } from '../../support/git-remote.ts';
import { publicKey } from '../../support/local-contract.ts';
import { settings } from '../tasks/everyday/settings.ts';
import { makeWheels, OFFLINE } from '../tasks/everyday/wheels.ts';
import { files } from '../tasks/files.ts';
import { TOOLS } from '../tasks/packages.ts';
import { fileReports } from '../tasks/reports/files.ts';
import { folder, PREPARE, ROOT, SERVER } from '../tasks/world.ts';

const [path, deep] = [`${ROOT}/f`, `${ROOT}/a/b/c`];
/** files.ts makes them. */
const [site, packed] = [join(folder, 'site'), { path: join(folder, 'app.tgz') }];
const source = join(folder, 'label.j2');
writeFileSync(source, '{{ 1 + 1 }}\n');

function makes(title: string, tasks: Task | readonly Task[], given?: Script): TaskCase {
  return { title, tasks, ...(given && { given }), changes: [`* ${ROOT}/*`, '* zz*'] };
}

/** Cases of the lab's hosts. */
function reused(...titles: readonly string[]): readonly TaskCase[] {
  return titles.map((title) => {
    const found = [...files, ...fileReports, ...settings].find((each) => each.title.startsWith(title));
    if (found === undefined) throw new Error(`spec/hosts/tasks has no case "${title}"`);
    return found;
  });
}

/** The cases of each task type that makes or replaces a path, by the name of its export. */
export const PATH_CASES: Readonly<Record<string, readonly TaskCase[]>> = {
  file: [
    makes(
      'file labels several new files',
      ['f', 'g'].map((name) => file({ path: `${ROOT}/${name}`, content: name })),
    ),
    makes('file is removed', file({ path, state: 'absent' }), sh`echo a >${path}`),
    ...reused('file keeps a symbolic link', 'file keeps a hard link'),
  ],
  template: [makes('template labels a new file', template({ source, path }))],
  line: [
    makes('line labels a new file', line({ path, line: 'a', create: true })),
    ...reused('line keeps a backup'),
  ],
  iniSetting: [makes('iniSetting labels a new file', iniSetting({ path, key: 'k', value: 1, create: true }))],
  textBlock: [makes('textBlock labels a new file', textBlock({ path, content: 'a', create: true }))],
  replace: reused('textBlock, iniSetting and replace'),
  directory: [
    makes(
      'directory labels its parents',
      [deep, '/var/www/html/zz'].map((each) => directory({ path: each })),
    ),
    makes(
      'directory is removed with its contents',
      directory({ path: `${ROOT}/a`, state: 'absent', recurse: true }),
      sh`mkdir -p ${deep}; touch ${deep}/f; ln -s f ${deep}/link`,
    ),
  ],
  link: [
    makes(
      'link labels new links',
      [path, '/var/log/nginx'].map((each) => link({ path: each, to: '/opt' })),
    ),
    ...reused('link replaces a link', 'link replaces an empty directory'),
  ],
  touch: [
    makes(
      'touch labels new files',
      [path, '/var/log/cron'].map((each) => touch({ path: each })),
    ),
  ],
  permissions: [makes('permissions keeps a label', permissions({ path, owner: 'games' }), sh`touch ${path}`)],
  tree: [
    makes(
      'tree labels its folder',
      [deep, '/var/lib/mysql'].map((each) => tree({ source: site, path: each })),
    ),
    makes(
      'tree replaces and deletes',
      tree({ source: site, path: `${ROOT}/a`, delete: true }),
      sh`mkdir -p ${deep}; touch ${deep}/old ${ROOT}/a/f`,
    ),
    ...reused('tree writes as another user'),
  ],
  download: [
    makes(
      'download labels its parents',
      [deep, '/etc/bind/keys/zz'].map((to) => download({ source: packed, to })),
    ),
  ],
  archive: [
    makes(
      'archive labels its parents and members',
      [deep, '/var/lib/postgresql/zz'].map((to) => archive({ source: packed, to })),
    ),
    ...reused('archive keeps owner, mode and ACL'),
  ],
  git: [
    makes('git labels a clone', git({ repo: `${ROOT}/remote`, path: deep }), makeRemote(`${ROOT}/remote`)),
    makes(
      'git labels what a checkout brings',
      git({ repo: `${ROOT}/remote`, path, ref: 'next' }),
      sh`${makeRemote(`${ROOT}/remote`)}; git clone -q . ${path}`,
    ),
  ],
  pip: [
    makes(
      'pip labels a new environment',
      pip({ names: ['zzmore'], virtualenv: `${ROOT}/a/venv`, args: OFFLINE }),
      makeWheels,
    ),
  ],
  mount: [
    makes(
      'mount labels its mount point',
      mount({ path: deep, source: '/opt', type: 'none', state: 'present' }),
    ),
  ],
  user: [makes('user labels a home and its parents', user({ name: 'zzu', home: deep, createHome: true }))],
  group: [makes('group keeps the labels of its tables', group({ name: 'zzg' }))],
  authorizedKey: [
    makes(
      'authorizedKey labels the folder and the file',
      authorizedKey({ user: 'plain', key: publicKey(1) }),
      sh`rm -rf /home/plain/.ssh`,
    ),
  ],
  cron: [
    makes('cron labels a table and a file', [
      cron({ name: 'zz', schedule: '@yearly', run: 'true', user: 'plain' }),
      cron({ name: 'zz', schedule: '@yearly', run: 'true', user: 'plain', file: 'zz' }),
    ]),
  ],
  service: [
    makes('service starts a new unit', [
      file({
        path: '/etc/systemd/system/zz.service',
        content: '[Service]\nExecStart=/bin/sleep 999\n[Install]\nWantedBy=multi-user.target\n',
      }),
      service({ name: 'zz', enabled: true, state: 'started' }),
    ]),
  ],
  sysctl: [makes('sysctl labels its file', sysctl({ name: 'net.ipv4.tcp_fin_timeout', value: 20 }))],
  alternative: [
    makes('alternative labels its link', alternative({ name: 'zz', path: '/bin/true', link: path })),
  ],
  hostname: reused('hostname sets both names'),
  timezone: reused('timezone replaces a copied zone'),
  packageRepository: [
    makes(
      'packageRepository labels its source, key and pin',
      packageRepository({
        name: 'zz',
        url: `${SERVER}/vendor`,
        key: '-----BEGIN PGP PUBLIC KEY BLOCK-----',
        packages: ['zza'],
      }),
      sh`${PREPARE}; ${TOOLS}; deb zza 1; publish vendor
echo 'Acquire::AllowInsecureRepositories "true";' >/etc/apt/apt.conf.d/zz`,
    ),
  ],
};

/** The other exports of lib/tasks, by the reason why they need no case. */
export const WITHOUT_CASES: Readonly<Record<string, string>> = {
  'they make no path on the host':
    'check closedPorts daemonReload debug fail fetchFile flushHandlers http httpFact packageOf packagePlan reload restart unitFact until waitForPort',
  "the user's script makes the paths": 'action command',
  'Docker makes the paths': 'compose',
  'the package manager or the firewall makes the paths':
    'firewall packageAutoremove packageFiles packageLists packageUpgrade packages',
  'boot.ts has their cases': 'reboot requireReboot',
};
