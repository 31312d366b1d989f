import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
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
    for (const host of HOSTS) mkdirSync(place.path(host));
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
