import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type { RunSummary } from '../../lib/journal/list.ts';
import { plainReporter, type Reporter } from '../../lib/report/index.ts';
import { runRequest } from '../../lib/request/index.ts';
import { Workplace } from './command.ts';

const SITE = `import { action, definePlaybook, sh } from 'ts-play';
export default definePlaybook({
  plays: [{
    name: 'marks', hosts: 'all',
    tasks: ({ vars }) => [
      action({ title: 'greet', run: sh\`echo hello; seq \${Number(vars.lines ?? 1)}; exit \${Number(vars.code ?? 0)}\` }),
      action({ title: 'after', run: sh\`true\` }),
    ],
  }],
});
`;
const HOSTS =
  'all: { vars: { ansible_connection: local, ansible_become: false }, hosts: { one: , two: { code: 3 } } }\n';

describe('the journals of the command line @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const site = ['site.ts', '-i', 'hosts.yml'];
  before(() => place.write({ 'site.ts': SITE, 'hosts.yml': HOSTS }));
  after(() => place.dispose());

  it('are written by runs only, and without the secrets of the command line', async () => {
    assert.match((await place.run('runs')).stderr, /^no runs in .*state\/runs\n$/);
    for (const args of [['--list-hosts'], ['--syntax-check'], ['--limit', 'nobody']])
      await place.run(...site, ...args);
    await place.run('exec', 'one', '-i', 'hosts.yml', '--', 'true');
    assert.equal(existsSync(place.path('state')), false);
    const secret = ['-e', 'db_password=geheim/x', '-e', '{"db":{"api_token":"wort\\"laut"},"size":10}'];
    const run = await place.run(...site, '-l', 'one', ...secret);
    assert.equal(run.code, 0, run.stderr);
    const text = readFileSync(place.path('state/runs/1.ndjson'), 'utf8');
    assert.doesNotMatch(text, /geheim|wort/);
    assert.match(text, /"args":\["site.ts","-i","hosts.yml","-l","one","-e","db_password=\*\*\*/);
  });

  it('are listed, the newest first', async () => {
    assert.equal((await place.run(...site)).code, 2);
    assert.equal((await place.run(...site, '--check')).code, 0);
    const { code, stdout } = await place.run('runs');
    assert.equal(code, 0);
    const [head = '', ...rows] = stdout.trimEnd().split('\n');
    assert.match(head, /^run +started +playbook +duration +result$/);
    const results = [
      /^3 +\d{4}-\d\d-\d\d \d\d:\d\d:\d\d +site\.ts +[\d.]+ s +ok, .*\(check mode\)$/,
      /^2 .* 1 of 2 hosts failed, 2 changed$/,
      /^1 .* ok, 2 changed$/,
    ];
    assert.equal(rows.length, results.length, stdout);
    for (const [index, result] of results.entries()) assert.match(rows[index] ?? '', result);
    const runs = JSON.parse((await place.run('runs', '--output', 'json')).stdout) as readonly RunSummary[];
    assert.deepEqual(
      runs.map(({ id, start }) => [id, start.limit, start.check]),
      [
        [3, undefined, true],
        [2, undefined, false],
        [1, 'one', false],
      ],
    );
  });

  it('show a run again, as it was', async () => {
    const run = await place.run(...site, '-v', '--output', 'plain');
    const shown = await place.run('show', '-v');
    assert.deepEqual([shown.code, shown.stderr], [0, '']);
    const [head, ...lines] = shown.stdout.split('\n');
    assert.match(head ?? '', /: ts-play site\.ts -i hosts\.yml -v --output plain$/);
    assert.deepEqual(lines, run.stdout.split('\n'));
    const first = await place.run('show', '1', '--output', 'json');
    assert.match(first.stdout, /^\{"type":"run","playbook":"site.ts"[^\n]*\n[\s\S]*"recap"[^\n]*\n$/);
    const missing = await place.run('show', '99');
    assert.deepEqual([missing.code, /^no run 99 in /.test(missing.stderr)], [1, true]);
  });

  it('show the durations that the run printed, although its reporter got an event late', async () => {
    const stdout = new PassThrough();
    const pause = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    const slow: Reporter = { onEvent: ({ type }) => type === 'role-end' && pause(), end: async () => {} };
    await runRequest(
      { playbook: 'site.ts', inventory: 'hosts.yml', limit: 'one', journal: 'state/runs' },
      { cwd: place.folder, reporters: [slow, plainReporter({ stdout })] },
    );
    const [line] = /^one \| tasks: 2 changed \(.*\)$/m.exec(String(stdout.read(stdout.readableLength))) ?? [];
    assert.equal(/^one \| tasks: .*/m.exec((await place.run('show')).stdout)?.[0], line ?? 'a duration');
  });

  it('can be in a folder of the project, or switched off', async () => {
    place.write({ 'ts-play.config.json': '{ "journal": "logs" }\n' });
    await place.run(...site, '-l', 'one');
    assert.deepEqual(readdirSync(place.path('logs')), ['1.ndjson']);
    assert.match((await place.run('runs')).stdout, /\n1 /);
    place.write({ 'ts-play.config.json': '{ "journal": false }\n' });
    await place.run(...site, '-l', 'one');
    assert.deepEqual(readdirSync(place.path('logs')), ['1.ndjson']);
    assert.match((await place.run('runs')).stderr, /the setting "journal" is false/);
  });

  it('that cannot be written give one warning, and the run succeeds', async () => {
    writeFileSync(place.path('file'), '');
    place.write({ 'ts-play.config.json': '{ "journal": "file/runs" }\n' });
    const { code, stderr } = await place.run(...site, '-l', 'one');
    assert.equal(code, 0);
    assert.match(stderr, /^warning: can't write the journal of this run: ENOTDIR[^\n]*\n {2}next: [^\n]*\n$/);
  });

  it('that fill their disk give the same warning', async function () {
    if (process.getuid?.() !== 0) this.skip();
    mkdirSync(place.path('small'));
    place.write({ 'ts-play.config.json': '{ "journal": "small" }\n' });
    const { argv, options } = place.commandLine(...site, '-l', 'one', '-e', 'lines=999');
    const mounted = 'mount -t tmpfs -o size=4k none small && exec "$@"';
    const { status, stderr } = spawnSync('unshare', ['--mount', 'sh', '-c', mounted, 'sh', ...argv], {
      ...options,
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    assert.match(stderr, /^warning: can't write the journal of this run: ENOSPC[^\n]*\n {2}next: [^\n]*\n$/);
  });
});
