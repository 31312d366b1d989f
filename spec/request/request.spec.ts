import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { prepare, run, secret } from '../../lib/index.ts';
import { driftReporter, junitReport, liveReporter, plainReporter } from '../../lib/report/index.ts';
import { requestOf } from '../../lib/request/stored.ts';
import {
  applyPlan,
  type Executor,
  listRuns,
  loadPlaybook,
  loadProject,
  type RunRequest,
  readRun,
  resumeRun,
  runRequest,
  savePlan,
} from '../../roles/program/project.ts';
import { Workplace } from '../cli/command.ts';

describe('a request @ci', () => {
  let place: Workplace;
  let request: RunRequest;
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  beforeEach(() => {
    place = new Workplace();
    request = { playbook: place.path('site.js'), journal: place.path('runs') };
    // JavaScript, to save the type check.
    place.write({
      'ts-play.config.json': '{ "inventory": "hosts.ini" }',
      'hosts.ini': 'here ansible_connection=local token=none name=out\n',
      'word.js': "export const word = 'one';",
      'site.js': `import { file } from 'ts-play'; import { word } from './word.js';
export default { name: word, plays: [{ name: 'p', hosts: 'all', tasks: ({ vars }) => [
  file({ path: '${place.folder}/' + vars.name, content: word + ' ' + vars.token, secret: true })] }] };`,
    });
  });
  afterEach(() => {
    delete process.env['TS_PLAY_HASH_KEY'];
    place.dispose();
  });

  it('has the settings of its project, and the files as they are now', async () => {
    await runRequest(request);
    place.write({ 'word.js': "export const word = 'two';" });
    await runRequest({ ...request, vars: { token: '{{ 1 }}' } });
    assert.equal(read('out'), 'two {{ 1 }}');
    assert.equal((await listRuns(place.path('runs'))).length, 2);
    assert.equal((await loadPlaybook(request.playbook)).name, 'two');
    const { playbook, options } = await loadProject(request);
    assert.deepEqual((await prepare(playbook, options)).plays[0]?.hosts, ['here']);
  });

  it('loads an edited ES module again', async () => {
    for (const name of ['one', 'two', 'three']) {
      place.write({ 'own.mjs': `export default { name: '${name}', plays: [] };` });
      assert.equal((await loadPlaybook(place.path('own.mjs'))).name, name);
    }
  });

  it('is stored without secrets, and resumed only with them', async () => {
    const vars = { name: 'no/such', token: 'tok-123456' };
    const { journal } = await runRequest({ ...request, vars, extraVars: ['token=tok-overridden'] });
    assert.ok(journal);
    assert.doesNotMatch(readFileSync(journal.file, 'utf8'), /tok-/);
    await assert.rejects(resumeRun(journal.file), /does not contain the secrets .*: token/);
    await resumeRun(journal.file, { vars: { name: 'out' }, extraVars: ['token=again'] });
    assert.equal(read('out'), 'one again');
  });

  it('is planned by a program and applied by the command line, unless the playbook changes', async () => {
    // The command line has its own state directory, and so another default key.
    process.env['TS_PLAY_HASH_KEY'] = '0123456789abcdef'.repeat(4);
    const plan = place.path('plan.json');
    await loadPlaybook(request.playbook);
    await savePlan(request, plan);
    assert.equal(existsSync(place.path('out')), false);
    const { code, stderr } = await place.run('apply', plan);
    assert.equal(code, 0, stderr);
    assert.equal(read('out'), 'one none');
    await assert.rejects(applyPlan(plan, { check: true } as object), /check can't be used with a plan/);
    await assert.rejects(applyPlan(plan, {}, { executor: run }), /can't have an executor/);
    place.write({ 'word.js': "export const word = 'two';" });
    await assert.rejects(applyPlan(plan), { why: 'different: word.js' });
  });

  it('has the same view, journal and result with another executor', async () => {
    const executor: Executor = (_, { onEvent = () => {} }, sent) =>
      runRequest({ ...JSON.parse(JSON.stringify(sent)), journal: false }, { onEvent });
    const views = [plainReporter, liveReporter, driftReporter].map((create) => {
      const stdout = Object.assign(new PassThrough({ highWaterMark: 1e6 }), { isTTY: true });
      return { stdout, reporter: create({ stdout }) };
    });
    const { exitCode, journal } = await runRequest(
      { ...request, drift: true },
      { executor, reporters: views.map(({ reporter }) => reporter) },
    );
    assert.equal(exitCode, 2);
    for (const { stdout } of views) assert.match(String(stdout.read(stdout.readableLength)), /here/);
    assert.match(junitReport(await readRun(journal?.file)), /\/out/);
    await assert.rejects(
      runRequest({ ...request, vars: { other: secret('tok-123456') } }, { executor }),
      /does not contain the secrets/,
    );
  });

  it('ends its journal if the executor stops early', async () => {
    const executor: Executor = async (_, { onEvent }) =>
      onEvent?.({ type: 'run', playbook: 'p', check: false, plays: [] });
    await assert.rejects(runRequest(request, { executor }), /without a recap/);
    const { events } = await readRun(1, place.path('runs'));
    assert.deepEqual(
      events.map(({ event }) => event.type),
      ['run', 'error', 'recap'],
    );
  });

  it('is refused with unknown or wrong fields', async () => {
    for (const [fields, message] of [
      [{ dryRun: true }, /has check/],
      [{ version: 2 }, { what: 'the option version of a request must be 1', next: /only version/ }],
      [{ inventory: [] }, /not empty/],
      [{ becomeMethod: 'pbrun' }, /sudo or su or doas/],
      [{ check: 'false' }, /check of a request must be true or false/],
      [{ askPass: true }, /needs a password/],
    ] as const)
      await assert.rejects(runRequest({ ...request, ...(fields as object) }), message);
    await assert.rejects(runRequest(request, { check: true } as object), /no option check/);
    assert.equal(existsSync(place.path('out')), false);
  });

  it('is read from the command line that a release has stored', () => {
    const of = (line: string) =>
      requestOf({
        program: '',
        started: '',
        folder: '',
        playbook: 'a.ts',
        inventory: [],
        check: true,
        args: line.split(' '),
      });
    assert.deepEqual(
      of('plan a.ts -o p -ia -i b -bvv --become-user=app -t x,y --role r -f 3 -e pw=*** --vault-pass-file f'),
      {
        ...{
          playbook: 'a.ts',
          inventory: ['a', 'b'],
          become: true,
          becomeUser: 'app',
          tags: ['x', 'y'],
          roles: ['r'],
        },
        ...{
          forks: 3,
          extraVars: ['pw=***'],
          redacted: true,
          vaultPasswordFile: ['f'],
          askVaultPass: false,
          write: true,
        },
      },
    );
    assert.throws(() => of('a.ts --step'), /only ts-play resume/);
  });
});
