import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { ends } from '../host/processes.ts';
import { Workplace } from './command.ts';

const HOSTS = `all:
  vars: { ansible_connection: local, ansible_become: false, note: ${'x'.repeat(100)} }
  hosts:
    one:
`;

const site = (pidFile: string) => `import { action, definePlaybook, sh } from 'ts-play';
const tasks = [action({ title: 'talk', run: sh\`echo $$ >${pidFile}; while sleep 0.1; do echo more; done\` })];
export default definePlaybook({ plays: [{ name: 'talk', hosts: 'all', tasks }] });
`;

describe('a program that reads the output and ends @ci', () => {
  const place = new Workplace({ typeCheck: false });
  before(() =>
    place.write({
      'hosts.yml': HOSTS,
      'many.yml': `${HOSTS}    web[1:3000]:\n`,
      'site.mjs': site(place.path('talk.pid')),
    }),
  );
  after(() => place.dispose());

  /** Runs `ts-play … | READER`. The last line of stdout is the exit code of ts-play. */
  function piped(
    args: string,
    reader: string,
  ): Promise<{ readonly stdout: string; readonly stderr: string }> {
    const { argv, options } = place.commandLine();
    const command = `{ ${argv.join(' ')} ${args}; echo $? >code; } | ${reader}; cat code`;
    return new Promise((resolve) => {
      execFile('/bin/sh', ['-c', command], { ...options, timeout: 120_000 }, (_error, stdout, stderr) =>
        resolve({ stdout, stderr }),
      );
    });
  }

  /** The shell on the host writes its process id into the file. */
  const hasEnded = (file: string) => ends(Number(readFileSync(place.path(file), 'utf8')), 10_000);

  it('ends an ad hoc command, also on the hosts', async () => {
    const endless = `'echo $$ >${place.path('exec.pid')}; while echo more; do sleep 0.1; done'`;
    const { stdout, stderr } = await piped(`exec all -i hosts.yml ${endless}`, 'head -n 1');
    assert.equal(stdout, 'one | more\n130\n', stderr);
    assert.match(stderr, /^1 host: 1 not finished, .*\n {2}interrupted on: one\ninterrupted, because .*\n$/);
    assert.ok(await hasEnded('exec.pid'), 'it is still running');
  });

  it('ends the run of a playbook, also on the hosts', async () => {
    const { stdout, stderr } = await piped('site.mjs -i hosts.yml --output json', 'grep -m 1 more');
    assert.match(stdout, /^\{"type":"output",.*\n130\n$/);
    assert.equal(stderr, 'interrupted, because the program that read the output has ended\n');
    assert.ok(await hasEnded('talk.pid'), 'it is still running');
  });

  it('does no harm to a command that only prints', async () => {
    const { stdout, stderr } = await piped('inventory -i many.yml --list', 'head -n 1');
    assert.deepEqual({ stdout, stderr }, { stdout: '{\n0\n', stderr: '' });
  });

  it('is not a full disk, which is an error', async () => {
    const { stdout, stderr } = await piped('inventory -i hosts.yml --list >/dev/full', 'cat');
    assert.equal(stdout, '1\n');
    assert.match(stderr, /^can't write the output\n {2}why: ENOSPC.*\n {2}next: check .*\n$/);
  });
});
