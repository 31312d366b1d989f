import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { run } from '../../lib/index.ts';
import { loadPlaybook, resumeRun, runRequest } from '../../roles/program/project.ts';
import { Workplace } from '../cli/command.ts';

describe('a project without a configuration @ci', () => {
  let place: Workplace;
  beforeEach(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
    place.write({ hosts: 'here ansible_connection=local\n', out: 'old' });
  });
  afterEach(() => place.dispose());

  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const writePlay = (fields: string) =>
    place.write({
      'site.mjs': `import * as t from 'ts-play';
const write = (content) => t.file({ path: '${place.path('out')}', content, mode: '0600' });
export default { plays: [{ name: 'p', hosts: 'all', ${fields} }] };`,
    });
  const request = { playbook: 'site.mjs', inventory: ['hosts'] };
  const PROGRAMS = {
    run: async () =>
      run(await loadPlaybook(place.path('site.mjs')), { cwd: place.folder, inventory: 'hosts' }),
    runRequest: () => runRequest(request, { cwd: place.folder }),
  };
  const WAYS: Record<string, () => Promise<readonly [code: number | null, said: string]>> = {
    async 'the command line'() {
      const { code, stdout, stderr } = await place.run('site.mjs', '-i', 'hosts');
      return [code, stdout + stderr];
    },
  };
  for (const [way, start] of Object.entries(PROGRAMS))
    WAYS[way] = () =>
      start().then(
        ({ exitCode, errors }) => [exitCode, JSON.stringify(errors)],
        (error: Error) => [1, error.message],
      );

  for (const [way, start] of Object.entries(WAYS)) {
    it(`writes no unset secret with ${way}`, async () => {
      writePlay(
        "roles: [t.defineRole({ name: 'r', defaults: { r_token: t.secret('') }, tasks: ({ vars }) => [write(vars.r_token)] })()]",
      );
      const [code, said] = await start();
      assert.deepEqual([code, read('out')], [1, 'old'], said);
      assert.match(said, /r_token is used, but not set/);
    });

    it(`writes no answer of a failed fact with ${way}`, async () => {
      writePlay(
        "tasks: async ({ query }) => [write(await query({ name: 'f', script: t.sh`exit 3`, parse: ({ stdout }) => stdout }))]",
      );
      const [code, said] = await start();
      assert.deepEqual([code, read('out')], [2, 'old'], said);
      assert.match(said, /exit code 3/);
    });
  }

  for (const [way, start] of Object.entries(PROGRAMS))
    it(`has its warnings in the result of ${way}`, async () => {
      writePlay("roles: [t.playSteps('r', [({ warn }) => { warn('first'); warn('second'); }])]");
      const { exitCode, warnings } = await start();
      assert.deepEqual([exitCode, warnings.map(({ code }) => code)], [0, ['role', 'role']]);
      assert.match(warnings.map(({ text }) => text).join(), /first.*,.*second/);
    });

  for (const [name, text] of Object.entries({
    'ts-play.config.json': '{ "strict": 4 }',
    'ts-play.config.mjs': 'export default { strict: 4 };',
    'ts-play.config.ts':
      "import { defineConfig } from 'ts-play';\nexport default defineConfig({ strict: 4 });",
  }))
    it(`points to the changelog for the removed setting strict in a new ${name}`, async () => {
      place.dispose();
      place = new Workplace();
      place.write({ hosts: 'here ansible_connection=local\n', out: 'old', [name]: text });
      writePlay("tasks: [write('new')]");
      const { code, stderr } = await place.run('site.mjs', '-i', 'hosts');
      assert.deepEqual([code, read('out')], [1, 'old'], stderr);
      assert.match(stderr, /unknown setting "strict".*CHANGELOG\.md/s);
    });

  it('points to the changelog for the removed option strict', async () => {
    writePlay("tasks: [write('new')]");
    const [cwd, removed] = [place.folder, { strict: 4 }];
    const playbook = await loadPlaybook(place.path('site.mjs'));
    const error = { kind: 'input', what: /strict/, next: /CHANGELOG\.md/ };
    await assert.rejects(run(playbook, { cwd, inventory: 'hosts', ...removed }), error);
    await assert.rejects(runRequest({ ...request, ...removed }, { cwd }), error);
    assert.equal(read('out'), 'old');
  });

  it('resumes a run whose stored request has the removed setting strict', async () => {
    writePlay(
      `tasks: [t.action({ title: 'ready', run: t.sh\`test -e ${place.path('ready')}\` }), write('new')]`,
    );
    const cwd = place.folder;
    assert.equal((await runRequest({ ...request, journal: 'runs' }, { cwd })).exitCode, 2);
    const journal = read('runs/1.ndjson').replace('"request":{', '"request":{"strict":4,');
    assert.match(journal, /"strict":4/);
    place.write({ 'runs/1.ndjson': journal, ready: '' });
    const { errors } = await resumeRun(1, { journal: 'runs' }, { cwd });
    assert.deepEqual([errors, read('out')], [[], 'new']);
  });
});
