import assert from 'node:assert/strict';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { debug, encryptVault, type RunEvent, run, secret } from '../../lib/index.ts';
import {
  applyPlan,
  loadPlaybook,
  resumeRun,
  runRequest,
  savePlan,
  undoRun,
} from '../../roles/program/project.ts';
import { Workplace } from '../cli/command.ts';

describe('a project in another directory, run by the library @ci', () => {
  let place: Workplace;
  let cwd: string;
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const request = { playbook: 'site.js', extraVars: ['@extra.yml'], journal: 'runs' };
  const hello = { plays: [{ name: 'p', hosts: 'all', tasks: [debug('hello')] }] };
  const inventory = { all: { hosts: { here: { ansible_connection: 'local' } } } };
  const EXPECTED = '1 2 k7-example extra\n';

  beforeEach(async () => {
    place = new Workplace();
    cwd = place.folder;
    for (const name of ['group_vars/all', 'host_vars', 'www'])
      mkdirSync(place.path(name), { recursive: true });
    place.write({
      'ansible.cfg':
        '[defaults]\ninventory = hosts\nhash_behaviour = merge\nvault_password_file = password\n',
      password: 'open-sesame\n',
      hosts: 'here ansible_connection=local\n',
      'extra.yml': 'word: extra\n',
      'group_vars/all/main.yml': 'app: { a: 1 }\n',
      'group_vars/all/vault.yml': await encryptVault('token: k7-example\n', {
        passwords: [secret('open-sesame')],
      }),
      'host_vars/here.yml': 'app: { b: 2 }\n',
      'out.j2': '{{ app.a }} {{ app.b }} {{ token }} {{ word }}\n',
      'site.js': `import { template } from 'ts-play';
export default { plays: [{ name: 'p', hosts: 'all', tasks: [template({ source: '${cwd}/out.j2', path: '${cwd}/www/out', mode: '0640' })] }] };`,
      'www/out': 'old',
    });
  });
  afterEach(() => place.dispose());

  it('has its settings, vault, journal and reports with runRequest', async () => {
    const { errors, journal } = await runRequest({ ...request, junit: 'run.xml' }, { cwd });
    assert.deepEqual([errors, read('www/out'), journal?.file], [[], EXPECTED, place.path('runs/1.ndjson')]);
    assert.match(read('run.xml'), /<testcase/);
  });

  it('has the same with run, and literal variables and reporters', async () => {
    const { playbook, ...options } = request;
    const seen: string[] = [];
    const reporter = {
      onEvent: ({ type }: RunEvent) => void seen.push(type),
      end: async () => void seen.push('end'),
    };
    const loaded = await loadPlaybook(place.path(playbook));
    const { errors, journal } = await run(loaded, {
      ...options,
      cwd,
      inventory: 'hosts',
      reporters: [reporter],
    });
    assert.deepEqual(
      [errors, read('www/out'), journal?.id, seen.slice(-2)],
      [[], EXPECTED, 1, ['recap', 'end']],
    );
    await run(loaded, { cwd, inventory, vars: { word: '{{ 6 * 7 }}' } });
    assert.equal(read('www/out'), '1 2 k7-example {{ 6 * 7 }}\n');
  });

  it('writes both reports with run', async () => {
    await run(hello, { cwd, inventory, report: 'run.html', junit: 'run.xml' });
    assert.match(read('run.html'), /^<!doctype html>/i);
    assert.match(read('run.xml'), /<testcase/);
  });

  it('runs its inventory script there', async () => {
    place.write({
      'cloud.sh': '#!/bin/sh\ncat cloud.json\n',
      'cloud.json':
        '{"web": {"hosts": ["here"], "vars": {"ansible_connection": "local"}}, "_meta": {"hostvars": {}}}',
    });
    chmodSync(place.path('cloud.sh'), 0o755);
    await runRequest({ ...request, inventory: 'cloud.sh' }, { cwd });
    assert.equal(read('www/out'), EXPECTED);
  });

  it('can be planned, applied, and undone after many drift checks', async () => {
    await savePlan({ ...request, undo: place.path('undo') }, 'plan.json', { cwd });
    assert.deepEqual((await applyPlan('plan.json', {}, { cwd })).errors, []);
    assert.equal(read('www/out'), EXPECTED);
    const drift = () => runRequest({ ...request, drift: true }, { cwd });
    await drift();
    for (let id = 4; id < 210; id++) place.write({ [`runs/${id}.ndjson`]: read('runs/3.ndjson') });
    await drift();
    assert.equal(readdirSync(place.path('runs')).length, 201);
    assert.deepEqual((await undoRun(undefined, { journal: 'runs' }, { cwd })).errors, []);
    assert.equal(read('www/out'), 'old');
  });

  it('can be resumed', async () => {
    place.write({ 'site.js': read('site.js').replace('/www/', '/later/') });
    assert.equal((await runRequest(request, { cwd })).exitCode, 2);
    mkdirSync(place.path('later'));
    await resumeRun(1, { journal: 'runs' }, { cwd });
    assert.equal(read('later/out'), EXPECTED);
  });

  it('is rejected if the directory is missing', async () => {
    await assert.rejects(run(hello, { inventory, cwd: place.path('none') }), /cwd is not a directory/);
  });

  it('warns if no journal can be kept', async () => {
    const warnings: string[] = [];
    const onEvent = (event: RunEvent) => void (event.type === 'warning' && warnings.push(event.text));
    assert.equal((await runRequest({ ...request, journal: 'hosts/runs' }, { cwd, onEvent })).exitCode, 0);
    assert.match(warnings.join(), /can't write the journal/);
  });

  it('checks types without a writable cache directory', async () => {
    const saved = process.env;
    process.env = { ...saved, TS_PLAY_CACHE: undefined, XDG_CACHE_HOME: place.path('hosts/cache') };
    try {
      place.write({ 'typed.ts': read('site.js').replace('/www/out', '/typed') });
      await runRequest({ ...request, playbook: 'typed.ts' }, { cwd });
      assert.ok(existsSync(place.path('typed')));
    } finally {
      process.env = saved;
    }
  });

  it('fails if an asynchronous listener rejects the recap', async () => {
    const { exitCode, errors } = await run(hello, {
      inventory,
      async onEvent({ type }) {
        await setTimeout(20);
        if (type === 'recap') throw new Error('the database is down');
      },
    });
    assert.deepEqual([exitCode, errors[0]?.why], [250, 'the database is down']);
  });
});
