import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { Workplace } from './command.ts';

const HOSTS = 'one ansible_connection=local java=11.0\ntwo ansible_connection=local java=11\n';
const VARS = `php: 8.0
go: { version: 1.10 }
ratio: 2.0
port: 80
ports: "[{{ port }}, 443]"
address: "[::{{ port }}]"
url: "{{ scheme }}://host"
`;
const ROLE = `import { debug, defineRole } from 'ts-play';
export const db = defineRole({ name: 'db', defaults: 'defaults/main.yml', tasks: ({ vars }) => [debug('v' + vars.db_version)] });`;
const VALUES = `import { definePlaybook, file } from 'ts-play';
import { db } from './roles/db/index.mjs';
const version = 2.20;
export default definePlaybook({ plays: [{ name: 'p', hosts: 'one', roles: [db()], tasks: ({ vars }) => [
  file({ path: process.cwd() + '/a', content: [vars.php, vars.java, vars.go.version, vars.ports, vars.release ?? version].join() }),
] }] });`;

describe('a mistake on the command line or in a variable @ci', () => {
  const place = new Workplace({ inProcess: true });
  const site = ['site.mjs', '-i', 'hosts'];
  const inSubdirectory = (...args: string[]) => {
    const { argv, options } = place.commandLine(...args);
    return spawnSync(process.execPath, argv.slice(1), {
      ...options,
      cwd: place.path('templates'),
      encoding: 'utf8',
    });
  };
  before(() => {
    for (const name of ['templates', 'group_vars', 'roles/db/defaults'])
      mkdirSync(place.path(name), { recursive: true });
    place.write({
      hosts: HOSTS,
      'group_vars/all.yml': VARS,
      'templates/late.j2': '{{ colour }} {{ ratio }}',
      'roles/db/index.mjs': ROLE,
      'roles/db/defaults/main.yml': 'db_version: 9.10\n',
      'values.mjs': VALUES,
      'site.ts': '// A playbook.',
      'site.mjs': `import { action, definePlaybook, sh } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: ({ name }) => [
  action({ title: 'deploy', cwd: process.cwd(), run: sh\`test -e ready; touch \${name}\` }),
] }] });`,
    });
  });
  after(() => place.dispose());

  it('rejects the run for each misspelled name and each changed value', async () => {
    const extra = 'relase=2 colour=red scheme=http';
    const { code, stderr } = await place.run('values.mjs', '-i', 'hosts', '-e', extra);
    assert.deepEqual([code, existsSync(place.path('a'))], [1, false], stderr);
    const expected = [
      /-e relase has no effect.*"release"/,
      /php .*8\.0 becomes 8 /,
      /java .*11\.0 becomes 11 /,
      /db_version .*9\.10 becomes 9\.1 /,
      /go\.version .*1\.10 becomes 1\.1 /,
      /2\.20 becomes 2\.2 /,
      /ports .*is a string/,
    ];
    for (const pattern of expected) assert.match(stderr, pattern);
    assert.equal(stderr.match(/breaks the rule/g)?.length, expected.length, stderr);
  });

  it('gets only a warning for a -e variable that is unlike all others', async () => {
    const { code, stdout, stderr } = await place.run(...site, '-C', '-e', 'build_number=7');
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^warning: -e build_number has no effect/m);
  });

  it('does not resume the run of another directory, and reads a limit file with any name', async () => {
    place.write({ 'my [old], hosts': 'one\ntwo\n' });
    assert.equal((await place.run(...site, '-l', '@my [old], hosts,!two')).code, 2);
    place.write({ ready: '' });
    const deployed = () => ['one', 'two'].filter((name) => existsSync(place.path(name)));
    const number = /to resume that run: ts-play resume (\d+)/.exec(inSubdirectory('resume').stderr)?.[1];
    assert.deepEqual(deployed(), []);
    assert.equal(inSubdirectory('resume', String(number)).status, 0);
    assert.deepEqual(deployed(), ['one']);
  });

  it("does not run the shipped playbook instead of a parent directory's playbook", () =>
    assert.match(inSubdirectory('site.ts').stderr, /did you mean \.\.\/site\.ts\?/));

  it('does not overwrite an input with a plan or a report', async () => {
    assert.match((await place.run(...site, '-C', '--report', './hosts')).stderr, /already uses this file/);
    assert.match((await place.run('plan', ...site, '-o', 'site.ts')).stderr, /a file of the project/);
    assert.equal(readFileSync(place.path('hosts'), 'utf8'), HOSTS);
  });

  it('does not read the -h of a remote command as --help', async () => {
    const { code, stdout, stderr } = await place.run('exec', 'one', '-i', 'hosts', 'df', '-h');
    assert.deepEqual([code, stdout], [1, '']);
    assert.match(stderr, /-- df -h/);
  });
});
