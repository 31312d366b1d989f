import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { BOUNDS } from '../../lib/features/undo/store/store.ts';
import { sha256Of } from '../../lib/util/sha256.ts';
import { Workplace } from '../cli/command.ts';

describe('the review of a dry run on local hosts @ci', function () {
  this.timeout(120_000);
  const HOSTS = ['a1', 'a2', 'a3'];
  const undo = process.env['TS_PLAY_UNDO'];
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
    process.env['TS_PLAY_UNDO'] = place.path('records');
    for (const name of [...HOSTS, 'src']) mkdirSync(place.path(name));
  });
  afterEach(() => {
    process.env['TS_PLAY_UNDO'] = undo ?? '';
    return place.dispose();
  });

  /** In `tasks`, `at` is a path in the host's directory, and `odd` is true for one host. */
  function write(tasks: string, files: Readonly<Record<string, string>> = {}): void {
    const own = HOSTS.flatMap((host) =>
      Object.entries(files).map(([name, text]) => [`${host}/${name}`, text]),
    );
    place.write({
      ...Object.fromEntries(own),
      'hosts.yml': 'all: { vars: { ansible_connection: local }, hosts: { a1: , a2: , a3: } }',
      'ts-play.config.json': JSON.stringify({ inventory: 'hosts.yml' }),
      'site.mjs': `import * as t from 'ts-play';
const { sh } = t;
const custom = (name, more) => t.defineTask({ name, title: () => name, apply: () => sh\`:\`, ...more,
  fact: () => t.defineFact({ name, script: sh\`:\`, parse: () => 0 }), diff: () => [{ what: 'level', from: '1', to: '2' }] })({});
export default t.definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: ({ name }) => {
  const at = (file) => '${place.folder}/' + name + '/' + file, odd = name === 'a3';
  return [${tasks}];
} }] });`,
    });
    for (const [path] of own) chmodSync(place.path(path ?? ''), 0o644);
  }
  async function run(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await place.run(...args);
    return `${stdout}${stderr}`.replaceAll(place.folder, '').replaceAll(/ +/g, ' ');
  }
  const check = (...more: readonly string[]) => run('site.mjs', '--check', ...more);
  const plan = (...more: readonly string[]) => run('plan', 'site.mjs', '-o', 'plan.json', ...more);

  it('names what a task with its own title removes, and the paths that differ under one title', async () => {
    write(
      `t.file({ path: at(odd ? 'data' : 'old'), state: 'absent' }, { title: 'tidy' }),
      t.file({ path: at(odd ? 'y' : 'x'), content: 'new' }, { title: 'configure' })`,
      { data: '', old: '', x: '', y: '' },
    );
    for (const text of [await check(), await plan(), await run('drift', 'site.mjs')]) {
      assert.match(text, /^- REMOVE: tidy: file \/<host>\/old \[all except a3\]$/m);
      assert.match(text, /^- REMOVE: tidy: file \/a3\/data \[only a3\]$/m);
      assert.match(text, /^~ change: configure: file \/a3\/y — content \[only a3\]$/m);
    }
  });

  it('names the host with another secret, binary content or command, and stores no hash of a secret', async () => {
    place.write({ 'one.bin': '\u00001', 'two.bin': '\u00002' });
    write(`t.file({ path: at('key'), content: odd ? 'hunter-two' : 'hunter-one', secret: true }),
      t.file({ path: at('same'), content: t.secret('the-same-everywhere'), mode: '0600' }),
      t.file({ path: at('bin'), source: odd ? 'two.bin' : 'one.bin' }),
      t.action({ title: 'migrate', run: sh\`echo \${odd ? 'drop' : 'add'}\` })`);
    for (const text of [await check(), await check('--diff'), await plan(), await run('show', 'plan.json')]) {
      for (const subject of ['key', 'bin', 'migrate'])
        assert.match(text, new RegExp(`${subject} .*\\[all 3 hosts; differs on a3\\]$`, 'm'));
      assert.match(text, /same \[all 3 hosts\]$/m);
    }
    const stored = readFileSync(place.path('plan.json'), 'utf8') + (await check('--output', 'json'));
    for (const trace of ['hunter-two', sha256Of('hunter-two', 12)]) assert.ok(!stored.includes(trace));
  });

  it('marks the changes that undo then does not restore', async () => {
    write(
      `t.file({ path: at('replaced'), content: 'hunter-one', secret: true, mode: '0600' }),
      t.file({ path: at('created'), content: 'hunter-one', secret: true }),
      t.file({ path: at('restricted'), content: 'hunter-one', secret: true, mode: '0600' }),
      t.file({ path: at('plain'), content: 'new' }, { title: 'user settings' }),
      t.action({ title: 'migrate', run: sh\`echo done\`, changedWhen: ({ stdout }) => stdout !== '' })`,
      { replaced: 'old', restricted: 'hunter-one', plain: 'old' },
    );
    const marked = (await check('--limit', 'a1')).match(/\w+(?= — .*\(NO UNDO\))/g);
    assert.deepEqual(marked, ['replaced', 'migrate']);
    await run('site.mjs', '--limit', 'a1');
    const text = await run('undo', '--check', '--diff');
    assert.match(text, /KEEP: \/a1\/replaced/);
    assert.equal(text.match(/KEEP:/g)?.length, 1);
    assert.deepEqual(text.match(/(?<=NO UNDO: ).*/g), ['"migrate"']);
  });

  /** Creates files of a1 with sizes in MiB. */
  function allocate(sizes: Readonly<Record<string, number>>): void {
    for (const [name, size] of Object.entries(sizes)) {
      mkdirSync(dirname(place.path(`a1/${name}`)), { recursive: true });
      writeFileSync(place.path(`a1/${name}`), Buffer.alloc(size * 2 ** 20, 'x'));
    }
  }
  const markedIn = (text: string) => text.match(/(?<=^. \w+: \w+ \/a1\/)\w+(?=.*\(NO UNDO\))/gm);

  it('marks the removals and overwrites of files that are too large for the records', async () => {
    allocate({
      gone: 17,
      'data/db': 17,
      target: 17,
      'www/video': 17,
      'shared/video': 17,
      mode: 17,
      small: 1,
    });
    symlinkSync('target', place.path('a1/via'));
    place.write({ 'src/index': 'new', 'a1/shared/index': 'old' });
    write(`t.file({ path: at('gone'), state: 'absent' }), t.file({ path: at('small'), state: 'absent' }),
      t.directory({ path: at('data'), state: 'absent', recurse: true }), t.file({ path: at('via'), content: 'new' }),
      t.tree({ source: 'src', path: at('www'), delete: true }), t.tree({ source: 'src', path: at('shared') }),
      t.permissions({ path: at('mode'), mode: '0600' })`);
    const text = await plan('--limit', 'a1');
    assert.deepEqual(markedIn(text), ['gone', 'data', 'via', 'www', 'www']);
    assert.match(text, / 5 without undo, /);
  });

  it('marks a directory with too many files for the records', async () => {
    mkdirSync(place.path('a1/many'));
    for (let at = 0; at < BOUNDS.paths; at++) writeFileSync(place.path(`a1/many/${at}`), '');
    write(`t.directory({ path: at('many'), state: 'absent', recurse: true })`);
    assert.deepEqual(markedIn(await check('--limit', 'a1')), ['many']);
  });

  it('marks the files beyond the limit of a run, and the run saves the others', async () => {
    allocate({ f1: 15, f2: 15, f3: 15, f4: 15, f5: 15, f6: 1 });
    write(`[1, 2, 3, 4, 5, 6].map((n) => t.file({ path: at('f' + n), state: 'absent' }))`);
    assert.deepEqual(markedIn(await check('--limit', 'a1')), ['f5']);
    await run('site.mjs', '--limit', 'a1');
    assert.match(await run('undo', '--yes'), /f5: no copy was kept: the records of the run were full/);
    assert.deepEqual(readdirSync(place.path('a1')).sort(), ['f1', 'f2', 'f3', 'f4', 'f6']);
  });

  it('reads the sizes of all overwritten files of a step in one round trip', async () => {
    const roundTrips = async (files: Record<string, string>) => {
      write(`['x', 'y', 'z'].map((name) => t.file({ path: at(name), content: 'new' }))`, files);
      return Number(/"roundTrips":(\d+)/.exec(await check('--limit', 'a1', '--output', 'json'))?.[1]);
    };
    assert.equal((await roundTrips({})) + 1, await roundTrips({ x: '', y: '', z: '' }));
  });

  it('says once that undo records are disabled', async () => {
    write(`t.file({ path: at('x'), state: 'absent' }), t.file({ path: at('y'), content: 'new' })`, {
      x: '',
      y: '',
    });
    assert.doesNotMatch(await check(), /disabled/);
    process.env['TS_PLAY_UNDO'] = 'false';
    for (const text of [await check(), await plan(), await run('show', 'plan.json', '--output', 'markdown')])
      assert.equal(text.match(/^note: undo records are disabled/gm)?.length, 1, text);
  });

  it('lists the commands with changedWhen: false that a run would execute', async () => {
    write(`t.action({ title: 'reload', run: sh\`:\`, changedWhen: false }),
      t.command({ run: sh\`echo guarded\`, creates: '/', changedWhen: false })`);
    for (const text of [await check(), await plan()]) {
      assert.match(text, /\n> run: reload — changedWhen: false \[all 3 hosts\]\n\n3 hosts, /);
      assert.match(text, / nothing would change, 3 to run with changedWhen: false, /);
    }
    assert.match(await run('drift', 'site.mjs'), /^3 hosts, no drift/);
  });

  it('runs such a command in apply, also if the plan has no change', async () => {
    write(`t.action({ title: 'reload', run: sh\`echo ran >\${at('log')}\`, changedWhen: false })`);
    await plan();
    await run('apply', 'plan.json');
    assert.equal(readFileSync(place.path('a1/log'), 'utf8'), 'ran\n');
  });

  it('counts an unknown task without undo', async () => {
    write(`t.action({ title: 'migrate', run: sh\`:\`, changedWhen: ({ stdout }) => stdout !== '' })`);
    assert.match(await check(), /3 hosts, 3 without undo, 3 unknown, /);
  });

  it('names the host whose file was edited by hand, also without its diff', async () => {
    write(
      `t.file({ path: at('x'), content: 'new' }), t.file({ path: at('own'), content: 'new' }),
      t.file({ path: at('key'), content: 'hunter-one', secret: true, mode: '0600' })`,
      { x: 'old', key: 'old', own: '' },
    );
    place.write({
      'a3/x': 'edited',
      'a3/key': 'edited',
      ...Object.fromEntries(HOSTS.map((host) => [`${host}/own`, host])),
    });
    for (const text of [await check(), await check('--diff'), await run('drift', 'site.mjs')])
      assert.deepEqual(text.match(/\w+(?= — content.*differs on a3)|differs on each/g), ['x', 'key'], text);
  });

  it('counts all removed lines, and the new and the changed files of a tree', async () => {
    place.write({ 'src/a': '', 'src/b': '', 'src/index': 'new' });
    for (const host of HOSTS) mkdirSync(place.path(`${host}/www`));
    write(
      `t.line({ path: at('x'), match: /./, state: 'absent' }), t.tree({ source: 'src', path: at('www') })`,
      {
        x: Array.from({ length: 100 }, (_, at) => `${at}\n`).join(''),
        'www/index': 'old',
      },
    );
    const text = await check('--limit', 'a1');
    assert.match(text, /^\+ add: tree \S+ — file a, file b\n~ change: tree \S+ — content of index$/m);
    assert.match(text, /1 host, 2 to add, 1 to change, 100 to remove, /);
  });

  it("restores an archive's stamp without listing or counting it", async () => {
    const unpack = (version: number) => {
      place.write({ 'src/a': `version ${version}` });
      execFileSync('tar', ['-cf', place.path(`${version}.tar`), '-C', place.path('src'), '.']);
      write(`t.archive({ source: { path: '${version}.tar' }, to: at('app') })`);
      return run('site.mjs', '--limit', 'a1');
    };
    const stamp = () => readFileSync(place.path('a1/app/.ts-play-archive'), 'utf8');
    await unpack(1);
    const first = stamp();
    await unpack(2);
    assert.match(
      await run('undo', '--yes'),
      /rollback on a1\n~ restored: \/a1\/app\/a — old content\n.*undo: 1 restored/s,
    );
    assert.equal(stamp(), first);
  });

  it('describes links that replace files, and the contents of a small directory', async () => {
    for (const host of HOSTS) mkdirSync(place.path(`${host}/d`));
    symlinkSync('target', place.path('a1/link'));
    write(
      `t.file({ path: at('link'), content: '', follow: false }), t.link({ path: at('x'), to: 'target', force: true }),
      t.directory({ path: at('d'), state: 'absent', recurse: true })`,
      { x: '', target: '', 'd/a': '', 'd/b': '' },
    );
    assert.match(await check('--limit', 'a1'), /link — currently a link\n.*— including a, b\n/s);
    await run('site.mjs', '--limit', 'a1');
    assert.match(await run('undo', '--check'), /\/x — old content, type link → file\n/);
  });

  it('takes the mark and the removal of a custom type from its declarations', async () => {
    write(`custom('lost', {}),
      custom('kept', { undo: () => ({ values: [{ name: 'level', read: sh\`:\`, restore: sh\`:\` }] }) }),
      custom('gone', { resources: () => [{ kind: 'queue', id: 'q', state: 'absent' }] })`);
    assert.match(
      await check('--limit', 'a1'),
      /^~ change: lost .*\(NO UNDO\)\n~ change: kept [^(]*\n- REMOVE: gone .*\(NO UNDO\)$/m,
    );
  });

  it('shows a carriage return on the last line of a diff', async () => {
    write(`t.file({ path: at('x'), content: 'one\\r\\n' })`, { x: 'one\n' });
    assert.match(await check('--diff'), /^ -one\n \+one␍$/m);
  });

  it('counts a removed directory once, and names its first contents', async () => {
    for (const host of HOSTS) mkdirSync(place.path(`${host}/d`));
    const files = Object.fromEntries(Array.from({ length: 42 }, (_, at) => [`d/f${at}`, '']));
    write(`t.directory({ path: at('d'), state: 'absent', recurse: true })`, files);
    assert.match(await check(), /^ - including f0\n.*^ - … and 17 more\n\n3 hosts, 3 to remove, /ms);
  });

  it('shows of a second long content only where it differs from the first', async () => {
    const content = `Array.from({ length: 900 }, (_, at) => odd && at === 700 ? 'odd' : 'line ' + at).join('\\n')`;
    write(`t.file({ path: at('x'), content: ${content} })`, { x: 'old\n' });
    const [usual = '', odd = ''] = (await check('--diff')).split('[only a3]');
    assert.match(usual, /line 700\n.*line 899\n/s);
    assert.match(odd, /lines as above\n.*line 699\n \| odd\n/s);
    assert.ok(odd.split('\n').length < 30, odd);
  });

  for (const failing of [
    `t.file({ path: at('key'), content: 'hunter-one', secret: true })`,
    `t.directory({ path: at('key') })`,
  ])
    it(`fails ${failing} unless an earlier task may alter the path`, async () => {
      write(`t.file({ path: at('other'), content: 'x' }), ${failing}`, { key: 'old' });
      assert.match(await plan(), /^✖ failed: \w+ \/<host>\/key .*\[all 3 hosts\]$/m);
      write(`t.action({ title: 'remove it', run: sh\`rm \${at('key')}\` }), ${failing}`);
      assert.match(await plan(), /^\? unknown: \w+ \/<host>\/key /m);
    });
});
