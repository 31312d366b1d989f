import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { ends } from '../host/processes.ts';
import { manual } from '../support/manual.ts';
import { Workplace } from './command.ts';

const INVENTORY = `all:
  vars:
    ansible_connection: local
    ansible_become: false
  children:
    web:
      hosts:
        one:
        two:
`;

/** The commands as users start them, with this machine as two hosts. */
describe('ad hoc commands on the command line @ci', () => {
  const place = new Workplace({ inProcess: true });
  before(() =>
    place.write({ 'hosts.yml': INVENTORY, motd: 'hello\n', 'fix.sh': '#!/bin/sh\necho "fixed $1"\n' }),
  );
  after(() => place.dispose());

  const run = async (words: string, code = 0) => {
    const outcome = await place.run(...words.split(' '));
    assert.equal(outcome.code, code, outcome.stdout + outcome.stderr);
    return outcome;
  };
  const sorted = (text: string) => text.trimEnd().split('\n').sort();

  it('exec: runs a command, shows its output and returns 2 if it fails', async () => {
    const { stdout, stderr } = await run('exec web -i hosts.yml -- echo -n up');
    assert.deepEqual(sorted(stdout), ['one | up', 'two | up']);
    assert.match(stderr, /^2 hosts: 2 ok, [\d.]+ s\n$/);
    const failed = await run('exec web -i hosts.yml -l one -- false', 2);
    assert.match(failed.stderr, /one \| failed: exit code 1\n1 host: 1 failed, .*\n {2}exit code 1: one\n/);
  });

  it('exec: runs a script of this machine', async () => {
    const { stdout } = await run('exec one -i hosts.yml --script fix.sh -- -l');
    assert.equal(stdout, 'one | fixed -l\n');
  });

  it('exec: refuses options whose meaning is unclear', async () => {
    assert.match(
      (await run('exec web ls -l one -i hosts.yml', 1)).stderr,
      /unclear[\s\S]*next: put -- before/,
    );
    assert.match((await run('exec web -i hosts.yml', 1)).stderr, /no command given/);
    const template = await run('exec web -i hosts.yml -- echo {{inventory_hostname}}', 1);
    assert.match(template.stderr, /contains a template, .*: \{\{inventory_hostname\}\}/);
    assert.match((await run('exec web -i hosts.yml --limti one -- ls', 1)).stderr, /Did you mean --limit/);
    const module = await run('exec web -i hosts.yml -m ping', 1);
    assert.match(module.stderr, /unknown option '-m'[\s\S]*instead of modules: ts-play ping/);
  });

  it('exec: lists its hosts without a command', async () => {
    assert.match((await run('exec web -i hosts.yml --list-hosts')).stdout, /\n {2}one\n {2}two\n$/);
  });

  it('exec: uses the variables in the current folder, as Ansible does', async () => {
    for (const name of ['inventories', 'group_vars']) mkdirSync(place.path(name), { recursive: true });
    place.write({ 'inventories/prod': '[cwd]\nfar.invalid\n' });
    place.write({ 'group_vars/cwd.yml': 'ansible_connection: local\n' });
    assert.equal((await run('exec cwd -i inventories/prod -- echo up')).stdout, 'far.invalid | up\n');
    const { stdout } = await run('inventory -i inventories/prod --host far.invalid');
    assert.match(stdout, /"ansible_connection": "local"/);
  });

  it('exec: ends the command on the host on Ctrl-C', async () => {
    const { child, ended } = place.start('exec', 'one', '-i', 'hosts.yml', 'echo $$; exec sleep 60');
    const pid = await new Promise<number>((resolve) => {
      child.stdout?.on('data', (chunk: Buffer) => resolve(Number(/\d+/.exec(chunk.toString())?.[0])));
    });
    child.kill('SIGINT');
    const { code, stderr } = await ended;
    assert.equal(code, 130, stderr);
    assert.match(stderr, /interrupted on: one/);
    assert.ok(await ends(pid, 10_000), 'it is still running');
  });

  it('ping: reports each host', async () => {
    const { stdout } = await run('ping all -i hosts.yml');
    assert.match(
      sorted(stdout).join(),
      /^one \| ok: connected in [\d.]+ s, answers in \d+ ms as \w+,two \| ok/,
    );
  });

  it('facts: prints a table, or one JSON object', async () => {
    assert.match((await run('facts web -i hosts.yml')).stdout, /^host +address +os .*\none .*\ntwo /);
    const { stdout } = await run('facts web -i hosts.yml --output json');
    const facts = JSON.parse(stdout) as Record<string, { readonly arch: string }>;
    assert.deepEqual(Object.keys(facts), ['one', 'two']);
    assert.match(facts['one']?.arch ?? '', /\w/);
  });

  it('copy: copies a file, and reports an equal one as unchanged', async () => {
    const to = place.path('copied/');
    const copy = `copy one motd ${to} -i hosts.yml --mode 0600`;
    assert.match((await run(`copy one motd ${place.path('x/y')} -i hosts.yml`, 2)).stderr, /directory/);
    await run(`exec one -i hosts.yml -- mkdir ${to}`);
    assert.match((await run(`${copy} --check`)).stdout, /one \| would change/);
    assert.match((await run(copy)).stdout, /one \| changed/);
    assert.equal(readFileSync(`${to}motd`, 'utf8'), 'hello\n');
    assert.equal(statSync(`${to}motd`).mode & 0o777, 0o600);
    assert.equal((await run(copy)).stdout, 'one | unchanged\n');
  });

  it('fetch: saves the file of each host in its own folder', async () => {
    const { stdout } = await run(`fetch web ${place.path('motd')} got -i hosts.yml`);
    assert.deepEqual(sorted(stdout), [
      `one | saved: got/one${place.path('motd')}`,
      `two | saved: got/two${place.path('motd')}`,
    ]);
    assert.equal(readFileSync(place.path(`got/two${place.path('motd')}`), 'utf8'), 'hello\n');
    assert.match((await run(`fetch one ${place.path('motd')} got -i hosts.yml`)).stdout, /unchanged/);
    assert.match((await run('fetch one /no/such got -i hosts.yml', 2)).stderr, /can't read \/no\/such/);
    assert.equal(existsSync(place.path('got/one/no/such')), false);
    const inFile = await run(`fetch one ${place.path('motd')} motd -i hosts.yml`, 2);
    assert.match(
      inFile.stderr,
      /can't save motd\/one\/.* on this machine\n {2}why: .*\n {2}next: use another/,
    );
    // The folder of the file exists on this machine already.
    const folder = dirname(place.path('motd'));
    assert.match(
      (await run(`fetch one ${folder} got -i hosts.yml`, 2)).stderr,
      /can't read \/.*\n {2}why: .*directory/,
    );
  });

  it('list the hosts without contacting them, also in each example of the documentation', async () => {
    const text = manual('guide/running.md', 'Ad hoc commands');
    const examples = [...text.matchAll(/^npx ts-play .*$/gm)].map(([line]) => line);
    assert.ok(examples.length >= 10);
    mkdirSync(place.path('docs/site'), { recursive: true });
    place.write({
      'docs/hosts.yml': INVENTORY.replace('one:', 'web1:').replace('two:', 'web2:\n        web3:'),
      'docs/nginx.conf': '',
      'docs/fix.sh': '',
    });
    const { argv, options } = place.commandLine();
    const outputs = await Promise.all(
      examples.map(async (line) => {
        const command = line.replace(/^npx ts-play (\w+)/, `${argv.join(' ')} $1 --list-hosts`);
        const { stdout } = await promisify(execFile)('/bin/sh', ['-c', command], {
          ...options,
          cwd: place.path('docs'),
        });
        return stdout;
      }),
    );
    for (const [i, output] of outputs.entries())
      assert.match(output, /: (1 host|[2-9] hosts)\n {2}web1\n/, examples[i]);
  });
});
