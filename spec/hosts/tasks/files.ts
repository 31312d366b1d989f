import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  action,
  archive,
  check,
  command,
  directory,
  download,
  file,
  line,
  link,
  secret,
  sh,
  tree,
  until,
} from '../../../lib/index.ts';
import { localFile } from '../../../lib/tasks/files/support/checksum.ts';
import type { TaskCase } from '../../../lib/testing/index.ts';
import { folder, ROOT, SERVER, withAcl } from './world.ts';

mkdirSync(join(folder, 'top'));
writeFileSync(join(folder, 'top/new'), 'a=2\n');
execFileSync('tar', ['-czf', 'app.tgz', 'top'], { cwd: folder });
mkdirSync(join(folder, 'site'));
writeFileSync(join(folder, 'site/f'), 'a=2\n');
const from = (name: string) => ({
  source: { path: join(folder, name) },
  sha256: localFile(join(folder, name)).sha256,
});

const path = `${ROOT}/f`;
const real = `${ROOT}/real`;
const app = `${ROOT}/app`;
const WRITERS = {
  file: file({ path, content: 'a=2\n', validate: (candidate) => sh`grep a=2 ${candidate}` }),
  line: line({ path, match: '^a=', line: 'a=2' }),
  download: download({ ...from('top/new'), to: path }),
  tree: tree({ source: join(folder, 'site'), path: ROOT, follow: true }),
};
/** Each starts from `real`, and ends with a file that `real` and `path` both lead to. */
const HISTORIES = {
  'a set-user-id bit': sh`mv real f; ln -s f real; chmod 4750 f`,
  'an ACL and an extended attribute @ci': sh`mv real f; ln -s f real; ${withAcl(path)}`,
  'a symbolic link': sh`ln -s real f`,
  'a hard link': sh`ln real f`,
  'a bind mount': sh`touch f; mount --bind real f`,
  'a bind mount in a read-only directory': sh`mkdir ro; touch ro/f; mount --bind -o ro ro ro; mount --bind real ro/f; ln -s ro/f f`,
};
const unpack = { ...from('app.tgz'), to: app, strip: 1 };
const oldRelease = sh`mkdir -p ${app}/data; echo old >${app}/.ts-play-archive`;
const volume = sh`mkdir ${real}; echo rows >${real}/db; mount --bind ${real} ${app}/data`;

export const files: readonly TaskCase[] = [
  {
    title: 'tree keeps the owner and ACL of a file, and deletes nothing in a mount',
    given: sh`cd ${ROOT}; mkdir -p app/old/data real; touch app/f app/old/x real/kept; chown games app/f
${withAcl(`${app}/f`)}; mount --bind real app/old/data`,
    tasks: tree({ source: join(folder, 'site'), path: app, delete: true }),
    shows: [sh`cat ${app}/f; ls ${app}/old`, 'a=2\ndata'],
    changes: [`content ${app}/f`, `content ${app}/old/x`],
  },
  {
    title: 'tree writes as another user',
    given: sh`install -d -o games ${app}`,
    tasks: tree({ source: join(folder, 'site'), path: app }, { as: 'games' }),
    shows: [sh`stat -c '%U %a' ${app}/f; find /var/tmp -name 'ts-play-*' -user games`, 'games 644'],
    changes: [`content ${app}/f`],
  },
  ...Object.entries(WRITERS).flatMap(([type, tasks]) =>
    Object.entries(HISTORIES).map(
      ([history, given]): TaskCase => ({
        title: `${type} keeps ${history}`,
        given: sh`cd ${ROOT}; echo a=1 >real; chown games:mail real; chmod 600 real; ${given}`,
        tasks,
        shows: [sh`cat ${path} ${real}`, 'a=2\na=2'],
        changes: ['content /srv/c*/f', `content ${real}`],
      }),
    ),
  ),
  {
    title: 'file gives a new secret to its owner only',
    tasks: file({ path, content: secret('only for the owner') }),
    shows: [sh`stat -c %a ${path}`, '600'],
    changes: [`content ${path}`],
  },
  {
    title: 'file leaves a read-only mount as it is',
    given: sh`cd ${ROOT}; touch f real; mount --bind -o ro real f`,
    tasks: WRITERS.file,
    fails: /Read-only file system/,
  },
  {
    title: 'line keeps Latin-1, UTF-8, mixed line endings and a missing final newline',
    given: sh`printf 'caf\3517 \\n \303\251\r\na=1\n\355\240\200z' >${path}; LC_ALL=C sed s/a=1/a=2/ ${path} >${real}`,
    tasks: WRITERS.line,
    shows: [sh`cmp ${path} ${real}`, ''],
    changes: [`content ${path}`],
  },
  {
    title: 'line keeps a backup of each change',
    given: sh`echo a >${path}`,
    tasks: ['b', 'c'].map((text) => line({ path, line: text, backup: true })),
    shows: [sh`cat ${path}.*~`, 'a\na\nb'],
    changes: [`content ${path}*`],
  },
  {
    title: 'archive keeps owner, mode and ACL of its directory @ci',
    given: sh`${oldRelease}; chown games:mail ${app}; ${withAcl(app)}`,
    tasks: archive(unpack),
    shows: [sh`ls ${app}`, 'new'],
    changes: [`content ${app}/*`],
  },
  ...Object.entries({ 'an empty': sh`:`, 'a used': oldRelease }).map(
    ([kind, given]): TaskCase => ({
      title: `archive fills ${kind} mount point`,
      given: sh`mkdir ${app}; mount -t tmpfs -o mode=750 none ${app}; mkdir ${app}/lost+found; ${given}`,
      tasks: archive(unpack),
      shows: [sh`LC_ALL=C ls -A ${app}`, '.ts-play-archive\nlost+found\nnew'],
      changes: [`content ${app}/*`],
    }),
  ),
  {
    title: 'archive gives no volume to a new owner',
    given: sh`${oldRelease}; ${volume}; echo ${unpack.sha256} strip=1 >${app}/.ts-play-archive`,
    tasks: archive({ ...unpack, owner: 'games' }),
    shows: [sh`stat -c %U ${app}/.ts-play-archive`, 'games'],
    changes: [`owner ${app}`, `owner ${app}/.ts-play-archive`],
  },
  ...[archive(unpack), directory({ path: app, state: 'absent', recurse: true })].map((tasks) => ({
    title: `${tasks.type} deletes no volume`,
    given: sh`${oldRelease}; ${volume}`,
    tasks,
    refused: /app\/data is a mount point/,
  })),
  {
    title: 'directory changes only its own owner',
    given: sh`${oldRelease}; ${withAcl(app)}`,
    tasks: directory({ path: app, owner: 'games' }),
    shows: [sh`stat -c %U:%G ${app}`, 'games:root'],
    changes: [`owner ${app}`],
  },
  {
    title: 'link replaces a link to a directory',
    given: sh`mkdir ${app}; ln -s app ${path}`,
    tasks: link({ path, to: 'real' }),
    shows: [sh`readlink ${path}`, 'real'],
    changes: [`content ${path}`],
  },
  ...[
    command({ run: sh`echo ran >>${path}`, creates: path }),
    action({ title: 'note', run: sh`echo ran >>${path}` }),
  ].map(
    (tasks): TaskCase => ({
      title: `${tasks.type} runs once`,
      tasks,
      shows: [sh`cat ${path}`, 'ran'],
      changes: [`content ${path}`],
    }),
  ),
  {
    title: 'check and until only read',
    tasks: [
      until({
        that: 'the folder exists',
        probe: sh`test -d ${ROOT}`,
        holds: ({ code }) => code === 0 || 'no folder',
        within: 1,
      }),
      check({
        that: 'the file exists',
        probe: sh`test -f ${path}`,
        holds: ({ code }) => code === 0 || 'no file',
      }),
    ],
    refused: /no file/,
  },
  {
    title: 'directory gives all contents to an owner, but no volume and no target of a link',
    given: sh`${oldRelease}; ${volume}; touch ${path}; ln -s ${path} ${app}/link; install -o games -m 4755 ${path} ${app}/own`,
    tasks: directory({ path: app, owner: 'games', recurse: true }),
    shows: [sh`find ${app} ! -user games`, `${app}/data\n${app}/data/db`],
    changes: [`owner ${app}*`],
  },
  {
    title: 'download fetches a URL without a checksum',
    given: sh`echo tool >${real}`,
    tasks: download({ source: { url: `${SERVER}/real?a[b]={c}` }, to: path, owner: 'games', mode: '+x' }),
    shows: [sh`stat -c %a:%U ${path}; cat ${path}`, '755:games\ntool'],
    changes: [`content ${path}`],
  },
  ...[0, 1].map(
    (strip): TaskCase => ({
      title: `archive unpacks a zip file from a URL without a checksum, with strip ${strip}`,
      given: sh`${oldRelease}; cd ${ROOT}; mkdir top; install /bin/true top/rün; python3 -m zipfile -c a.zip top`,
      tasks: archive({ source: { url: `${SERVER}/a.zip` }, to: app, strip }),
      shows: [sh`find ${app}/* ! -type d -printf '%p %m'`, `${app}/${strip ? '' : 'top/'}rün 755`],
      changes: [`content ${app}/*`],
    }),
  ),
  {
    title: 'file keeps the set-user-id bit and the capabilities of a hard link',
    given: sh`cd ${ROOT}; install -m 4755 /dev/null f; ln f real; setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 f`,
    tasks: file({ path, content: 'new', owner: 'root' }),
    shows: [sh`cat ${real}`, 'new'],
    changes: [`content ${ROOT}/*`],
  },
  {
    title: 'file gives a new owner no set-user-id bit',
    given: sh`install -o games -m 4755 /dev/null ${path}`,
    tasks: file({ path, content: 'new', owner: 'root' }),
    shows: [sh`stat -c %a:%U ${path}`, '755:root'],
    changes: [`* ${path}`],
  },
  {
    title: 'line edits a writable file of another user',
    given: sh`chown games ${ROOT}; install -g "$(id -g games)" -m 664 /dev/null ${path}`,
    tasks: line({ path, line: 'new' }, { as: 'games' }),
    shows: [sh`cat ${path}`, 'new'],
    changes: [`content ${path}`],
  },
  {
    title: 'archive replaces read-only directories without root',
    given: sh`${oldRelease}; touch -d 2020-01-01 ${app}/data/f; chmod 555 ${app}/data; chown -R games:games ${ROOT}`,
    tasks: archive(unpack, { as: 'games' }),
    shows: [sh`ls ${app}`, 'new'],
    changes: [`content ${app}/*`],
  },
];
