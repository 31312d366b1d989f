import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  connectLocal,
  directory,
  file,
  line,
  link,
  parseInventory,
  type RunOptions,
  run,
  sh,
  type Task,
  type TreeWant,
  tree,
  uploadedPath,
} from '../../../lib/index.ts';
import { ResourceBook } from '../../../lib/run/predict/resource-book.ts';
import { excluder } from '../../../lib/tasks/transfers/tree/exclude.ts';
import { type TaskCase, taskContract } from '../../../lib/testing/index.ts';

describe('tree @ci', () => {
  const root = mkdtempSync(join(tmpdir(), 'ts-play-tree-'));
  const [source, host, path] = [`${root}/source`, `${root}/host`, `${root}/host/www`];
  const shell = (code: string) => execFileSync('sh', ['-ec', code], { cwd: root, encoding: 'utf8' });
  shell(
    'mkdir -p source/css source/empty; cd source; echo new >index; echo b >css/a; : >run; chmod 700 run; ln -s index home',
  );
  for (const name of ["-it's * é", 'two\nlines\\', 'long'.repeat(40)])
    writeFileSync(`${source}/css/${name}`, Buffer.alloc(513, 255));
  after(() => rmSync(root, { recursive: true }));

  const site = (more: Partial<TreeWant> = {}) => tree({ source, path, ...more });
  const copied = sh`cp -a ${source} ${path}; cd ${path}`;
  const same = sh`cd ${path}; diff -r --no-dereference ${source} .`;
  const cases: TaskCase[] = [
    {
      title: 'copies files, programs, links and empty directories with any name',
      tasks: site(),
      shows: [sh`${same}; echo $(stat -c %a . css index run)`, '755 755 644 755'],
      changes: [`content ${path}*`],
    },
    {
      title: 'replaces only what differs, and keeps modes, hard links and further files',
      given: sh`${copied}; echo old | tee index css/a more; chmod 640 index run; ln css/a ../hard; ln -sf css home`,
      tasks: site(),
      shows: [sh`cd ${path}; echo $(cat home ../hard) $(stat -c %a index run)`, 'new b 640 750'],
      changes: ['content */index', 'content */a', 'content */hard', 'content */home', 'mode */run'],
    },
    {
      title: 'sets the given modes',
      given: sh`${copied}; rm -r css; chmod 755 run`,
      tasks: site({ mode: 'preserve', directoryMode: 'o=', owner: String(process.getuid?.()) }),
      shows: [sh`cd ${path}; echo $(stat -c %a . css run)`, '750 750 700'],
      changes: ['content */css*', `mode ${path}*`],
    },
    {
      title: 'deletes and names what is neither in the source nor excluded',
      given: sh`${copied}; mkdir -p old/up logs up .ts-play.tree; touch old/up/x logs/a.log logs/b up/y "$(printf 'x\351')"; ln -s .. out; rm run; echo mine >index`,
      tasks: site({ delete: true, exclude: ['*.log', '/up/', 'index'] }),
      reports: /file old\/up\/x: present → absent/,
      shows: [
        sh`cd ${path}; echo $(ls -A) */*.log up/* $(cat index)`,
        'css empty home index logs run up logs/a.log up/y mine',
      ],
      changes: [`content ${path}/*`],
    },
    {
      title: 'replaces entries of another type with delete, and writes through no link',
      given: sh`${copied}; mv css ..; ln -s ../css css; ln -sf ../css/a run; rm -r index empty home; mkdir -p index/x; touch empty home`,
      tasks: site({ delete: true }),
      shows: [same, ''],
      changes: [`* ${path}/*`],
    },
    {
      title: 'refuses a link in the place of a directory',
      given: sh`${copied}; mv css ..; ln -s ../css css`,
      tasks: site(),
      refused: /www\/css is not a directory, as in the source: .* follow: true/,
    },
    {
      title: 'writes through links with follow, and keeps a backup',
      given: sh`${copied}; echo old >index; rm css/a; mv css index ..; ln -s ../css ../index .`,
      tasks: site({ follow: true, backup: true }),
      shows: [sh`cd ${host}; cat css/a index www/index.*~`, 'b\nnew\nold'],
      changes: [`content ${host}/css/a`, `content ${host}/index`, 'content *~'],
    },
    {
      title: 'shares its predicted state with other tasks',
      tasks: [
        directory({ path: `${path}/css` }),
        link({ path: `${path}/home`, to: 'index' }),
        file({ path: `${path}/index`, content: 'new\n' }),
        site({ delete: true }),
        site(),
        file({ path: `${path}/css/a`, content: 'b\n' }),
      ],
      changes: [`content ${path}*`],
    },
  ];
  beforeEach(() => shell('rm -rf host; mkdir host'));
  for (const { title, check } of taskContract(cases, { open: async () => connectLocal(), watch: [host] }))
    it(title, check);

  function play(task: Task, options: Partial<RunOptions> = {}) {
    const inventory = parseInventory('all: { hosts: { h: } }', 'hosts.yml');
    return run(
      { plays: [{ name: 'p', hosts: 'all', tasks: [task] }] },
      { inventory, connect: async () => connectLocal(), ...options },
    );
  }

  it('takes 4 round trips for 1,000 files, and 1 if none differs', async () => {
    mkdirSync(`${host}/many`);
    for (let n = 0; n < 1000; n += 1) writeFileSync(`${host}/many/${n}`, `${n}\n`);
    const many = site({ source: `${host}/many`, delete: true });
    assert.equal((await play(many)).hosts['h']?.roundTrips, 4);
    shell('diff -r host/many host/www');
    assert.equal((await play(many)).hosts['h']?.roundTrips, 1);
    writeFileSync(`${path}/999`, 'edited\n');
    assert.match(
      (await play(many, { check: true, diff: true })).tasks[0]?.diff ?? '',
      /www\/999.*\n-edited\n\+999$/s,
    );
  });

  it('reports the progress of a large upload', async () => {
    shell('mkdir host/large; head -c 5000000 /dev/urandom >host/large/a');
    for (const task of [
      site({ source: `${host}/large` }),
      file({ path: `${path}/b`, source: `${host}/large/a` }),
    ]) {
      const bars: string[] = [];
      await play(task, {
        onEvent: (event) => void (event.type === 'output' && event.transfer && bars.push(event.line)),
      });
      assert.deepEqual(
        [bars[0], bars.at(-1)],
        ['[#-------------------] 5 % of 5 MB', '[####################] 100 % of 5 MB'],
      );
    }
    shell('cd host; cmp large/a www/a; cmp large/a www/b');
  });

  it('changes nothing if the source changes during the run', async () => {
    shell('cp -a source host/from; mkdir host/www; touch host/www/old');
    const confirm = async () => shell('echo odd >host/from/index') === '';
    const { tasks } = await play(site({ source: `${host}/from`, delete: true }), { confirm });
    assert.match(tasks[0]?.error?.why ?? '', /changed during the run/);
    shell('head -c 5000000 /dev/zero >host/from/index');
    const large = await play(file({ source: `${host}/from/index`, path: `${path}/large` }), { confirm });
    assert.match(large.tasks[0]?.error?.why ?? '', /changed during the run/);
    assert.deepEqual(readdirSync(path), ['old']);
  });

  it('works on a host without tar', () => {
    const { script, uploads: [upload] = [] } = site()
      .assess({ code: 0, stdout: 'absent', stderr: '' }, [])
      .apply();
    assert.ok(upload?.made);
    writeFileSync(`${host}/packed`, Buffer.concat([...upload.made.chunks()]));
    shell(`tar() { false; }\n${script.reveal().replaceAll(uploadedPath(upload), `${host}/packed`)}`);
    assert.equal(shell(same.reveal()), '');
  });

  it('conflicts with a task for a path that it writes or deletes', () => {
    const more = file({ path: `${path}/more`, content: '' });
    for (const tasks of [
      [site({ delete: true }), more],
      [more, site({ delete: true })],
      [site(), line({ path: `${path}/index`, line: 'a' })],
    ])
      assert.throws(() => new ResourceBook().add(tasks), /different states of file .*www\/(?:more|index)/);
    new ResourceBook().add([site(), more, site({ delete: true, exclude: 'more' })]);
  });

  it('excludes like rsync', () => {
    const names = ['./a/', './a/b.log', './c/a', './c/d/', './c/d/e'];
    for (const [pattern, excluded] of Object.entries({
      a: '012',
      'a/': '01',
      '/a': '01',
      'a/*': '1',
      '*.l?g': '1',
      'd/e': '4',
      '/c/**': '234',
      '**/[!a-d]': '4',
    })) {
      const found = names.map((name, i) =>
        excluder(pattern)(name.replace(/\/$/, ''), name.endsWith('/')) ? i : '',
      );
      assert.equal(found.join(''), excluded, pattern);
    }
  });

  it('refuses wrong arguments', () => {
    assert.match(String(site({ source: `${root}/none` }).sources?.error), /there is no directory/);
    shell('mkfifo host/pipe');
    for (const [wrong, error] of [
      [{ source: `${source}/index` }, /use file/],
      [{ source: '' }, /needs a source/],
      [{ source: host }, /pipe: exclude it/],
      [{ path: '/', delete: true }, /refusing/],
      [{ delete: true, backup: true }, /either delete or backup/],
      [{ exclude: '!keep' }, /not a pattern/],
      [{ exclude: '[z-a]' }, /not a pattern/],
    ] as const)
      assert.throws(() => site(wrong), error);
  });
});
