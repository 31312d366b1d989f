// Which runs report a `pruned` block that its playbook has lost.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { packageRoot } from '../../lib/util/package.ts';
import { Workplace } from './command.ts';

describe('a lost pruned block @ci', function () {
  this.timeout('3m');
  let place: Workplace;
  /** Root's records belong to the machine. */
  const block = `lost-${process.pid}`;
  const parts = `import * as t from 'ts-play';
const write = (name) => t.file({ path: new URL(name, import.meta.url).pathname, content: 'x' });
const tasks = () => [process.env.LISTED && t.pruned({ name: '${block}', tasks: write('member') }), write('a')];
const people = t.defineRole({ name: 'people', tasks });
const web = t.defineRole({ name: 'web', tasks: () => [write('b')] });
export const team = { name: 'p', hosts: 'all', tags: ['team'], roles: [people(), web()] };
export const apps = { name: 'p', hosts: 'all', roles: [web()] };
export const make = (...plays) => t.definePlaybook({ plays });
export const options = { inventory: 'hosts' };
export const show = ({ warnings }) => console.log(JSON.stringify(warnings));`;
  const head = `import { run } from 'ts-play';
import { runRequest } from 'ts-play/project';
import { apps, make, options, show, team } from './parts.mjs';\n`;
  const cli = (...args: readonly string[]) => place.commandLine(...args, '-i', 'hosts').argv.slice(1);
  const write = (files: Readonly<Record<string, string>>) =>
    place.write(Object.fromEntries(Object.entries(files).map(([name, text]) => [name, head + text])));

  function isReported(args: readonly string[], listed = ''): boolean {
    const { cwd, env } = place.commandLine().options;
    const options = { cwd, env: { ...env, LISTED: listed }, encoding: 'utf8', timeout: 60_000 } as const;
    const { status, stdout, stderr } = spawnSync(process.execPath, args, options);
    assert.equal(status, 0, stdout + stderr);
    return new RegExp(`resources of pruned \\\\?"${block}`).test(stdout + stderr);
  }
  const create = (args: readonly string[]) => assert.ok(!isReported(args, 'yes'));
  const reports = (...runs: (readonly string[])[]) => runs.map((args) => isReported(args));

  beforeEach(() => {
    place = new Workplace({ typeCheck: false });
    mkdirSync(place.path('node_modules'));
    symlinkSync(packageRoot, place.path('node_modules/ts-play'));
    place.write({ 'package.json': '{}', hosts: 'a ansible_connection=local', 'parts.mjs': parts });
    write({ 'team.mjs': 'export default make(team);', 'apps.mjs': 'export default make(apps);' });
  });
  afterEach(async () => {
    await place.run('pruned-blocks', 'a', '-i', 'hosts', '--forget', block);
    place.dispose();
  });

  it('is reported by run, runRequest and the command line, whichever has run it last', () => {
    write({
      'run.mjs': 'show(await run((await import(process.argv[2])).default, options));',
      'request.mjs': `show(await runRequest({ playbook: 'team.mjs', inventory: ['hosts'] }));`,
    });
    const program = ['run.mjs', './team.mjs'];
    create(program);
    assert.deepEqual(reports(program, ['request.mjs'], cli('team.mjs')), [true, true, true]);
    assert.deepEqual(reports(['run.mjs', './apps.mjs'], cli('apps.mjs')), [false, false]);
    create(cli('team.mjs'));
    assert.ok(isReported(program));
  });

  it('belongs to the file from which a program imports a plain object', () => {
    write({
      'team.mjs': 'export default { plays: [team] };',
      'run.mjs': `import site from './team.mjs';\nshow(await run(site, { ...options, playbookName: 'nightly' }));`,
    });
    create(['run.mjs']);
    assert.deepEqual(reports(['run.mjs'], cli('team.mjs')), [true, true]);
  });

  it('belongs to one playbook of the program that makes it, also after an edit @full', () => {
    const program = `const [, , which, name = 'p'] = process.argv;
if (which === 'team')
  show(await run({ plays: [{ ...team, name }] }, options));
else
  show(await run({ plays: [apps] }, options));`;
    write({ 'one.mjs': program, 'two.mjs': program });
    create(['one.mjs', 'team']);
    write({ 'one.mjs': `\n\n${program}` });
    assert.deepEqual(
      reports(['one.mjs', 'team'], ['one.mjs', 'apps'], ['one.mjs', 'team', 'q'], ['two.mjs', 'team']),
      [true, false, false, false],
    );
  });

  it('belongs to a named playbook, whichever file calls the function that runs it', () => {
    const caller = `import { sync } from './sync.mjs';\nshow(await sync());`;
    const sync = `export const sync = () => run({ name: 'team', plays: [team] }, options);`;
    write({ 'sync.mjs': sync, 'add.mjs': caller, 'remove.mjs': caller });
    create(['add.mjs']);
    assert.ok(isReported(['remove.mjs']));
  });

  it('is reported by a run of its role, and by a run with tags', () => {
    create(cli('team.mjs'));
    const partial = [
      ['--role', 'people'],
      ['--tags', 'team'],
      ['--role', 'web'],
    ];
    assert.deepEqual(reports(...partial.map((args) => cli('team.mjs', ...args))), [true, true, false]);
  });
});
