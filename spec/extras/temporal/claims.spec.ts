import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Program, useFleet } from './support/fleet.ts';
import { ownWorker } from './support/own-worker.ts';
import { until } from './support/server.ts';

const INVENTORY = 'all: { vars: { ansible_connection: box }, hosts: { h1: , h2: , h3: } }\n';

/** Each host has its own processes and stamps, because the connection renames them. */
const BOX = `import { PassThrough, Transform } from 'node:stream';
import { connectLocal, defineConnection } from 'ts-play';
const NAME = process.env.TS_PLAY_APPLY_NAME;
export const box = (test) => defineConnection({ names: ['box'], prepare: ({ host }) => ({ user: 'user', async open() {
  const local = connectLocal();
  const rename = (text) => text.replaceAll(NAME, [NAME, test, host.name].join('-'));
  const transform = (chunk, _, done) => done(null, Buffer.from(rename(chunk.toString('latin1')), 'latin1'));
  const recode = (code) => Buffer.from(rename(Buffer.from(code, 'base64').toString())).toString('base64');
  const piped = (part) => (part instanceof PassThrough ? part.pipe(new Transform({ transform })) : part);
  return {
    run: (command, options = {}) =>
      local.run(rename(command.replace(/(?<=printf %s )\\S+/, recode)), { ...options, stdin: (options.stdin ?? []).map(piped) }),
    close: () => local.close(),
  };
} }) });`;

/** Writes `WORD HOST` to a log. With `-e stop=HOST`, it then stays on that host until the test opens the file `WORD`. */
const playbook = (out: string, test: number) => `import { action, file, sh } from 'ts-play';
import { box } from './box.mjs';
const out = '${out}/';
const tasks = ({ name, vars: { word, stop } }) => [
  file({ path: out + name, content: word + '\\n' }),
  ...(word === 'same' ? [] : [action({ title: 'log', run: sh\`echo \${word} \${name} >>\${out}log
i=0; while [ \${name} = \${stop} ] && [ ! -e \${out + word} ] && [ $i -lt 3000 ]; do sleep 0.1; i=$((i + 1)); done\` })]),
];
export default { connections: [box(${test})], plays: [{ name: 'deploy', hosts: 'all', serial: 1, tasks }] };`;

describe('a run on Temporal and other runs on its hosts @full', function () {
  this.timeout(600_000);
  const fleet = useFleet('--dynamic-config-value', 'limit.historyCount.suggestContinueAsNew=40');
  let worker: Program;
  let tests = 0;
  const startWorker = async () => {
    worker = await fleet().worker('main', ['--slots', '1']);
  };
  before(() => {
    const { env, folder } = fleet();
    Object.assign(env, { TS_PLAY_JOURNAL: join(folder, 'runs'), TS_PLAY_UNDO: join(folder, 'undo') });
    // The connection must not rename the folder.
    env['TS_PLAY_APPLY_NAME'] = `claims${process.pid}`;
    return startWorker();
  });
  beforeEach(() => {
    fleet().clear();
    // A host that has failed in an earlier run would go first.
    rmSync(join(fleet().folder, 'runs'), { recursive: true, force: true });
    tests += 1;
    fleet().write({ 'hosts.yml': INVENTORY, 'box.mjs': BOX, 'site.mjs': playbook(fleet().out, tests) });
  });

  const args = (word: string, stop: string) => [
    'site.mjs',
    '-i',
    'hosts.yml',
    '-e',
    `word=${word} stop=${stop}`,
  ];
  const submit = (word: string, stop = 'none', ...more: string[]) =>
    fleet().submit([...args(word, stop), ...more]);
  const local = (word: string, stop = 'none', ...more: string[]) =>
    fleet().start([...args(word, stop), ...more]);
  const log = () => fleet().lines('log').join();
  const contents = () => ['h1', 'h2', 'h3'].map((host) => fleet().lines(host)).join();
  const open = (word: string) => fleet().write({ [word]: '' }, fleet().out);
  const shows = (run: Program, what: string, holds: () => boolean) =>
    until(what, () => holds() || (run.code !== undefined && assert.fail(run.output)));
  const reaches = (run: Program, line: string) => shows(run, line, () => log().includes(line));
  const waits = (run: Program) => shows(run, 'it waits', () => run.output.includes('waiting for the end of'));
  const succeeds = async (run: Program) => assert.equal((await run.ended).code, 0, run.output);

  /** Stops the worker while the run is on h1, and lets it finish that host. */
  async function stopWorker(word: string): Promise<void> {
    worker.child.kill('SIGTERM');
    open(word);
    await worker.ended;
  }

  it('keeps the hosts of earlier and later batches, and frees them at its end @ci', async () => {
    const early = submit('early', 'h2');
    await reaches(early, 'early h2');
    for (const { code, output } of await Promise.all(
      ['h1', 'h3'].map((host) => local('late', 'none', '-l', host).ended),
    )) {
      assert.equal(code, 2, output);
      assert.match(output, new RegExp(`this run has changed no host.*Temporal run ${early.id}`, 's'));
    }
    open('early');
    await succeeds(early);
    assert.equal(log(), 'early h1,early h2,early h3');
    await succeeds(local('next'));
  });

  it('changes and keeps no host if another run has one', async () => {
    const early = local('early', 'h2', '-l', 'h2');
    await reaches(early, 'early h2');
    const { code, output } = await submit('late').ended;
    assert.deepEqual([code, contents()], [2, ',early,'], output);
    assert.match(output, /this run has changed no host/);
    assert.doesNotMatch(output, /interrupted|may have/i);
    await succeeds(local('next', 'none', '-l', 'h1,h3'));
    open('early');
    await succeeds(early);
  });

  it('waits without a host and without the only slot', async () => {
    const early = local('early', 'h2', '-l', 'h2');
    await reaches(early, 'early h2');
    const late = submit('late', 'none', '--wait');
    await waits(late);
    await succeeds(submit('other', 'none', '-l', 'h1'));
    open('early');
    await Promise.all([early, late].map(succeeds));
    assert.equal(log(), 'early h2,other h1,late h1,late h2,late h3');
  });

  it('keeps its hosts while its worker restarts, so undo waits and rolls back the whole run', async () => {
    const home = join(fleet().folder, 'laptop');
    const laptop = { env: { TS_PLAY_JOURNAL: join(home, 'runs'), TS_PLAY_STATE: join(home, 'state') } };
    await succeeds(fleet().start(args('same', 'none'), laptop));
    const run = submit('new', 'h1');
    await reaches(run, 'new h1');
    await stopWorker('new');
    const undo = fleet().start(['undo', '--yes', '--wait'], laptop);
    await waits(undo).finally(startWorker);
    await succeeds(run);
    await undo.ended;
    assert.deepEqual([log(), contents()], ['new h1,new h2,new h3', 'same,same,same'], undo.output);
  });

  it('frees its hosts without a worker, and changes nothing more after another run had one', async () => {
    const early = submit('early', 'h1', '--worker-timeout', '3');
    await reaches(early, 'early h1');
    await stopWorker('early');
    await succeeds(local('late', 'none', '-l', 'h1', '--wait')).finally(startWorker);
    const { code, output } = await early.ended;
    assert.deepEqual([code, contents()], [2, 'late,,'], output);
    assert.match(output, /another run has taken h1 .* no further change/);
    await succeeds(local('next'));
  });

  it('keeps the hosts of runPlaybook while its worker restarts, and frees them at its end', async () => {
    ownWorker(fleet());
    const request = { playbook: 'site.mjs', inventory: 'hosts.yml', extraVars: ['word=early stop=h1'] };
    const start = ['start', '--type', 'release', '--task-queue', 'own', '--input', JSON.stringify(request)];
    fleet().server.command('workflow', ...start, '--workflow-id', 'own');
    await reaches(worker, 'early h1');
    await stopWorker('early');
    const late = await local('late', 'none', '-l', 'h3').ended.finally(startWorker);
    assert.equal(late.code, 2, late.output);
    fleet().server.command('workflow', 'result', '--workflow-id', 'own');
    assert.equal(log(), 'early h1,early h2,early h3');
    await succeeds(local('next'));
  });

  it('frees its hosts when it is cancelled', async () => {
    const run = submit('early', 'h1');
    await reaches(run, 'early h1');
    run.child.kill('SIGINT');
    await run.ended;
    assert.equal(log(), 'early h1');
    await succeeds(local('next'));
  });

  it('starts again if another run has changed a host that it had only read', async () => {
    const wait = `{ name: 'wait', hosts: 'h3', tasks: [until({ that: 'open', within: 240, every: 0.2,
      probe: sh\`touch \${out}waiting; test -e \${out}go\`, holds: ({ code }) => code === 0 || 'no' })] }`;
    const text = playbook(fleet().out, tests).replace('action, file', 'action, file, until');
    const plays = `{ name: 'first', hosts: 'h1', tasks }, ${wait}, { name: 'last', hosts: 'h2', tasks }`;
    fleet().write({ 'slow.mjs': text.replace(/plays: .*/, `plays: [${plays}] };`) });
    fleet().write({ h1: 'same\n' }, fleet().out);
    const run = fleet().submit(args('same', 'none').with(0, 'slow.mjs'));
    await shows(run, 'it has read h1', () => existsSync(join(fleet().out, 'waiting')));
    await succeeds(local('other', 'none', '-l', 'h1,h2'));
    open('go');
    await succeeds(run);
    assert.equal(contents(), 'same,same,', run.output);
  });

  it('claims nothing without a change', async () => {
    fleet().write({ h1: 'same\n', h2: 'same\n', h3: 'same\n' }, fleet().out);
    const early = local('early', 'h2', '-l', 'h2');
    await reaches(early, 'early h2');
    fleet().write({ h2: 'same\n' }, fleet().out);
    await succeeds(submit('same'));
    await succeeds(submit('other', 'none', '--check'));
    open('early');
    await succeeds(early);
  });
});
