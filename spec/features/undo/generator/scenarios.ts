// The parts of a generated playbook. Each has a directory of its own. Secrets contain `hunter`, and an application's files are named `upload*`.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import {
  action,
  archive,
  command,
  directory,
  download,
  file,
  git,
  line,
  link,
  permissions,
  secret,
  service,
  sh,
  type Task,
  template,
  touch,
  tree,
} from '../../../../lib/index.ts';
import { quote } from '../../../../lib/util/sh.ts';
import type { Replacements } from '../world.ts';
import type { Pick } from './random.ts';
import { VAULT } from './vault.ts';

export interface Scenario {
  /** Shell code that creates the initial state, in the scenario's directory. */
  readonly given: string;
  /** Each play is one task, or tasks that share a handler. */
  readonly plays: readonly (readonly Task[])[];
  /** Whether undo may be unable to restore it. */
  readonly mayRemain?: boolean;
  /** Makes an application write while a task runs. */
  readonly meanwhile?: Replacements;
  /** Shell code that runs before the rollback. */
  readonly later?: string;
}

export interface Place {
  readonly pick: Pick;
  readonly name: string;
  /** The scenario's directory, and a path outside the compared files. */
  readonly dir: string;
  readonly aside: string;
}

/** 32 KiB for a file, 1,000 KiB for a run, 120 paths below a directory, and 64 KiB of free space. */
export const LOW_LIMITS: Replacements = [
  ['-size -16385k', '-size -33k'],
  ['[0-9]'.repeat(8), '[0-9]'],
  ['-le 65536 ]', '-le 1000 ]'],
  ['head -n 10001', 'head -n 121'],
  ['-gt 10000 ]', '-gt 120 ]'],
  ['-ge 262144 ]', '-ge 64 ]'],
];

const NAMES = ['a', 'b', "it's *", 'x\\y'];
const MODES = ['0600', '0640', '0644', '0700', '0755', '2755'];
const GIT = 'git -c user.name=t -c user.email=t@example.org';
const data = (label: string, isLarge: boolean) => `{ echo ${label}; seq ${isLarge ? 9000 : 9}; }`;
const separately = (...tasks: readonly Task[]) => tasks.map((task) => [task]);

function randomPaths({ pick, dir, aside }: Place): Scenario {
  const name = () => Array.from({ length: pick([1, 1, 2, 2, 3]) }, () => pick(NAMES)).join('/');
  const hasLargeFiles = pick([false, false, true]);
  const fill = (top: string, count: number) =>
    Array.from({ length: count }, (_, i) => {
      const make = pick([
        `${data(`${count}-${i}`, hasLargeFiles)} >"$p"; chmod ${pick(MODES)} "$p"`,
        `printf 'k=1\\n\\377\\n' >"$p"`,
        `mkdir -m ${pick(['0700', '0755', '2775'])} "$p"`,
        `ln -s ${quote(pick(NAMES))} "$p"`,
      ]);
      return `p=${top}/${quote(name())}; { mkdir -p "\${p%/*}" && [ ! -e "$p" ] && [ ! -L "$p" ] && { ${make}; }; } 2>/dev/null || :`;
    }).join('\n');
  // `tree` reads its source when the task is created.
  execFileSync('sh', ['-ec', `mkdir ${aside}; ${fill(aside, 3)}`]);
  const tasks = Array.from({ length: 6 }, (_, i) => {
    const [path, mode, options] = [`${dir}/${name()}`, pick(MODES), { ignoreFailure: true }];
    return pick([
      () => file({ path, content: `new ${i}\n`, backup: pick([true, false]) }, options),
      () => file({ path, content: '', mode }, options),
      () => file({ path, state: 'absent' }, options),
      () => line({ path, line: `k=${i}`, create: true }, options),
      () => link({ path, to: pick(NAMES), force: true }, options),
      () => directory({ path }, options),
      () => directory({ path, mode: 'go-rx', recurse: true }, options),
      () => directory({ path, state: 'absent', recurse: true }, options),
      () => permissions({ path, mode: pick(['0700', '0755']) }, options),
      () => touch({ path }, options),
      () => tree({ source: aside, path, delete: true }, options),
    ])();
  });
  return {
    given: fill('.', 10),
    plays: separately(...tasks),
    mayRemain: hasLargeFiles,
  };
}

function release({ pick, dir, aside }: Place): Scenario {
  const isLarge = pick([true, false]);
  const jar = pick(['app.jar', 'app-$v.jar']);
  return {
    given: `for v in 1 2; do mkdir $v; echo start-$v >$v/start; ${data('jar-$v', isLarge)} >$v/${jar}; touch -d 2020-01-01 $v/*; done
tar -cf ${aside}.tar -C 2 .; rm -r 2; mv 1 app; echo old >app/.ts-play-archive`,
    plays: separately(archive({ source: { onHost: `${aside}.tar` }, to: `${dir}/app` })),
    meanwhile: pick([[], [['  remove "$old"\nelse', '  remove "$old"; echo early >"$path/upload-1"\nelse']]]),
    later: pick([':', 'echo late >app/upload-2']),
    mayRemain: isLarge,
  };
}

function clone({ pick, dir, aside }: Place): Scenario {
  const isLarge = pick([true, false, false]);
  const repo = 'https://localhost/app';
  const writes = 'echo early | tee uploads/new >>uploads/db; rm -f uploads/gone; git update-ref';
  return {
    given: `git init -q --template= -b main ${aside}; cd ${aside}; echo uploads >.gitignore; ${data('code', isLarge)} >code; echo 1 >old
git add .; ${GIT} commit -qm 1; git clone -q --template= --no-hardlinks -c url.${aside}.insteadOf=${repo} . ${dir}/app
echo 2 >code; mkdir lib; mv old lib/new; git add .; ${GIT} commit -qm 2
cd ${dir}/app; mkdir uploads; echo rows | tee uploads/db >uploads/gone`,
    plays: separately(git({ repo, path: `${dir}/app`, password: pick([undefined, secret('hunter-git')]) })),
    meanwhile: pick([[], [['git update-ref', writes]]]),
    later: pick([':', 'echo late | tee app/uploads/later >>app/uploads/db']),
    mayRemain: isLarge,
  };
}

function movedFile({ pick, dir, name }: Place): Scenario {
  const isLarge = pick([true, false]);
  const [old, to] = [`${dir}/old`, `${dir}/new`];
  return {
    given: `${data(name, isLarge)} >old; ln -s old current`,
    plays: separately(
      download({ source: { onHost: old }, to }),
      link({ path: `${dir}/current`, to: 'new' }),
      file({ path: old, state: 'absent' }),
    ),
    mayRemain: isLarge,
  };
}

function largeDirectory({ pick, dir }: Place): Scenario {
  const [count, lines] = pick([
    [3, 1],
    [130, 1],
    [40, 6000],
  ]);
  return {
    given: `mkdir old; rows=$(seq ${lines}); for n in $(seq ${count}); do echo "$n $rows" >old/$n; done`,
    plays: separately(
      file({ path: `${dir}/new`, content: 'converted' }),
      directory({ path: `${dir}/old`, state: 'absent', recurse: true }),
    ),
    mayRemain: count !== 3,
  };
}

function addedSecret({ pick, dir }: Place): Scenario {
  const path = `${dir}/d/conf`;
  const protect = pick([
    { path, mode: '0600' },
    { path: `${dir}/d`, mode: '0700' },
  ]);
  const isUncopied = pick([true, false]);
  const mode = protect.path === path ? undefined : '0644';
  return {
    given: 'mkdir d; echo user=a >d/conf',
    plays: separately(
      permissions(protect),
      line({
        path,
        line: secret(`password=hunter-${isUncopied ? 'uncopied' : 1}`),
        secret: isUncopied,
        mode,
      }),
    ),
    mayRemain: isUncopied,
  };
}

function rotatedSecret({ pick, dir }: Place): Scenario {
  const path = `${dir}/d/token`;
  const last = pick([
    directory({ path: `${dir}/d`, state: 'absent', recurse: true }),
    download({ source: { onHost: path }, to: `${dir}/copy` }),
  ]);
  const write = (n: number) => file({ path, content: secret(`hunter-${n}`), backup: true });
  return { given: 'mkdir d', plays: separately(write(1), write(2), last) };
}

function commandBetweenTasks({ dir, name }: Place): Scenario {
  const path = `${dir}/new.db`;
  const move = action({ title: 'move', run: sh`[ ! -e ${dir}/old.db ] || mv ${dir}/old.db ${path}` });
  return {
    given: `echo rows-${name} >old.db`,
    plays: separately(touch({ path }), move, permissions({ path, mode: '0600' })),
    mayRemain: true,
  };
}

function sharedHandler({ pick, dir, aside, name }: Place): Scenario {
  const notify = { name: `load ${name}`, script: sh`cat ${dir}/conf >${aside}.loaded` };
  const [key, later] = [pick(['key', secret('hunter-key')]), pick([':', 'echo comment >>include'])];
  const files = [
    { path: `${dir}/conf`, content: 'new' },
    { path: `${dir}/include`, content: 'included' },
    { path: `${dir}/key`, content: key, mode: key === 'key' ? undefined : '0600' },
  ];
  return {
    given: `echo old | tee conf key >${aside}.loaded`,
    plays: [files.map((want) => file(want, { notify }))],
    later,
    mayRemain: later !== ':',
  };
}

/** A template with a password replaces a hand-written file, and the handler has the password too. */
export function webApplication({ pick, dir, aside, name }: Place): Scenario {
  writeFileSync(`${aside}.j2`, '{{ db_user }}:{{ db_password }}@{{ env }}:{{ port }}');
  const password = pick([VAULT.db_password, secret(VAULT.db_password)]);
  const notify = { name: `restart ${name}`, script: sh`echo ${password}; cat ${dir}/conf >${aside}.loaded` };
  return {
    given: `echo ${pick(['manual', 'hunter-old'])} | tee conf >${aside}.loaded; echo 1 >app-1; ln -s app-1 current`,
    plays: [
      [
        template({ path: `${dir}/conf`, source: `${aside}.j2`, mode: '0600' }, { notify }),
        file({ path: `${dir}/app-2`, content: 'workshop' }, { notify }),
        link({ path: `${dir}/current`, to: 'app-2' }, { notify }),
      ],
    ],
  };
}

function restartByTask({ pick, dir, aside, name }: Place): Scenario {
  const edit = file({ path: `${dir}/conf`, content: 'new' });
  const [stop, start] = [service({ name, state: 'stopped' }), service({ name, state: 'started' })];
  const tasks = pick([
    [edit, service({ name, state: pick(['restarted', 'reloaded']) })],
    [edit, command({ run: sh`cat ${dir}/conf >${aside}.loaded`, changedWhen: false })],
    [stop, edit, start],
    [edit, stop, start],
    [edit, stop],
  ]);
  return { given: `echo old | tee conf >${aside}.loaded`, plays: separately(...tasks) };
}

/** The host accepts a login only while each `NAME.required` has its key file. */
function loginKey({ pick, dir, aside }: Place): Scenario {
  const isRequired = pick([true, false]);
  return {
    given: ':',
    plays: separately(file({ path: `${dir}/authorized_keys`, content: 'key' })),
    later: isRequired ? `[ ! -e authorized_keys ] || : >${aside}.required` : ':',
    mayRemain: isRequired,
  };
}

type Generator = (place: Place) => Scenario;

/** Their tasks can share one step, and so one `confirmed`. */
export const FOR_CONFIRMED: readonly Generator[] = [
  release,
  clone,
  movedFile,
  addedSecret,
  sharedHandler,
  webApplication,
];
export const FOR_UNDO: readonly Generator[] = [
  ...FOR_CONFIRMED,
  ...[
    randomPaths,
    randomPaths,
    randomPaths,
    largeDirectory,
    rotatedSecret,
    commandBetweenTasks,
    restartByTask,
    loginKey,
  ],
];
