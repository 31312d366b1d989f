import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { encryptVault } from '../../lib/index.ts';
import { quote } from '../../lib/util/sh.ts';
import { Workplace } from './command.ts';

/** Each task writes its name and host to a file. On the host `two`, the task `b` fails until the file `repaired` exists. */
const SITE = `import { action, definePlaybook, sh } from 'ts-play';
export default definePlaybook({
  plays: ['first', 'second'].map((play) => ({
    name: play, hosts: 'all',
    tasks: ({ name, vars }) => ['a', 'b'].map((task) => action({
      title: task,
      run: sh\`cd \${String(vars.folder)}; test \${name + task + play} != twobfirst || test -e repaired; echo \${play + ' ' + task + ' ' + name} >> log\`,
    })),
  })),
});
`;

describe('a run that failed @ci', () => {
  const place = new Workplace({ typeCheck: false, inProcess: true });
  const site = ['site.ts', '-i', 'hosts.yml'];
  const done = () => {
    const log = place.path('log');
    const lines = existsSync(log) ? readFileSync(log, 'utf8').trimEnd().split('\n').sort() : [];
    rmSync(log, { force: true });
    return lines;
  };
  before(() =>
    place.write({
      'site.ts': SITE,
      'hosts.yml': `all:\n  vars: { ansible_connection: local, ansible_become: false, folder: ${place.folder} }\n  hosts: { one: , two: }\n`,
    }),
  );
  beforeEach(() => rmSync(place.path('repaired'), { force: true }));
  after(() => place.dispose());

  it('can be resumed: only roles and hosts that are not finished run again', async () => {
    const run = await place.run(...site);
    assert.equal(run.code, 2);
    assert.equal(run.stderr, '');
    done();
    place.write({ repaired: '' });
    const resumed = await place.run('resume');
    assert.equal(resumed.code, 0, resumed.stderr);
    assert.match(resumed.stderr, /^ts-play site\.ts -i hosts\.yml --resume \S+1\.ndjson\n$/);
    assert.deepEqual(done(), ['first a two', 'first b two', 'second a two', 'second b two']);
    const again = await place.run('resume');
    assert.deepEqual([again.code, /it finished everything/.test(again.stderr)], [1, true]);
    assert.equal((await place.run('resume', '1')).code, 0, 'also after other runs');
  });

  it('can be resumed with another output', async () => {
    await place.run(...site, '--output=plain');
    place.write({ repaired: '' });
    const { code, stdout, stderr } = await place.run('resume', '--output', 'json');
    const events = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    assert.deepEqual([code, events.at(-1).type], [0, 'recap']);
    assert.doesNotMatch(stderr, /plain/);
    done();
  });

  it('can be resumed with its vault password file, or with another file', async () => {
    place.write({ 'vault.yml': await encryptVault('token: k7-example', { passwords: ['example'] }) });
    writeFileSync(place.path('old'), 'example', { mode: 0o600 });
    await place.run(...site, '-e', '@vault.yml', '--vault-password-file', 'old');
    assert.equal((await place.run('resume')).code, 2);
    renameSync(place.path('old'), place.path('new'));
    place.write({ repaired: '' });
    const { code, stderr } = await place.run('resume', '--vault-password-file', 'new');
    assert.equal(code, 0, stderr);
  });

  it('leaves a list of its hosts for --limit', async () => {
    const output = await answering([], ...site);
    const [, run, list = ''] =
      /to continue: ts-play resume (\d+); to repeat your command for the unfinished hosts, add --limit (@\S+)/.exec(
        output,
      ) ?? [];
    assert.equal(list, `@${place.path(`state/runs/${run}.retry`)}`);
    done();
    place.write({ repaired: '' });
    assert.equal((await place.run(...site, '--limit', list)).code, 0);
    assert.deepEqual(done(), ['first a two', 'first b two', 'second a two', 'second b two']);
  });

  it('can’t be resumed without the secrets of its command line, in check mode, or with another playbook', async () => {
    await place.run(...site, '-e', 'db_password=geheim');
    const secret = await place.run('resume');
    assert.equal(secret.code, 1);
    assert.match(
      secret.stderr,
      /had secrets[\s\S]* next: .*: cd \S+ && ts-play .*'db_password=\*\*\*' --resume /,
    );
    await place.run(...site, '--check');
    assert.match((await place.run('resume')).stderr, /it was in check mode/);
    place.write({ 'other.ts': SITE });
    const other = await place.run('other.ts', '-i', 'hosts.yml', '--resume', '1');
    assert.match(other.stderr, /can't resume run 1: it was a run of another playbook, site\.ts/);
  });

  it('can be repeated from a task, or step by step with questions on a terminal', async () => {
    place.write({ repaired: '' });
    done();
    assert.equal((await place.run(...site, '--start-at-task', 'b', '-l', 'one')).code, 0);
    assert.deepEqual(done(), ['first b one', 'second a one', 'second b one']);
    assert.match(
      (await place.run(...site, '--step')).stderr,
      /--step can't ask questions: there is no terminal/,
    );
    assert.match((await place.run(...site, '--step', '--check')).stderr, /--step has no effect with --check/);
    // On the first host: `a` on all hosts, not `b`. On the second host: not `b`. Then everything.
    await answering(['a', 'n', '', 'c'], ...site, '--step');
    assert.deepEqual(done(), [
      'first a one',
      'first a two',
      'second a one',
      'second a two',
      'second b one',
      'second b two',
    ]);
  });

  /** Runs the program on a terminal and answers its questions. */
  async function answering(answers: readonly string[], ...words: readonly string[]): Promise<string> {
    const { argv, options } = place.commandLine(...words);
    const child = spawn('script', ['-qec', argv.map(quote).join(' '), '/dev/null'], options);
    let output = '';
    let answered = 0;
    child.stdout.on('data', (text) => {
      output += text;
      const questions = output.split('without questions: ').length - 1;
      for (; answered < questions; answered += 1) child.stdin.write(`${answers[answered] ?? 'n'}\r`);
    });
    await once(child, 'close');
    assert.equal(answered, answers.length, output);
    return output;
  }
});
