import assert from 'node:assert/strict';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { COMMANDS } from '../../lib/cli/commands.ts';
import { topics } from '../../lib/cli/reference/topics.ts';
import { FORKS } from '../../lib/run/schedule/play-hosts.ts';
import type * as tasks from '../../lib/tasks/index.ts';
import { packageRoot } from '../../lib/util/package.ts';
import { WARNING_CODES } from '../../lib/validation/rules/warning-codes.ts';
import { Workplace } from './command.ts';

describe('help @ci', () => {
  let place: Workplace;
  before(() => {
    place = new Workplace({ typeCheck: false, inProcess: true });
  });
  after(() => place.dispose());

  it('lists exactly the shipped playbooks', async () => {
    const { stdout } = await place.run('--help');
    const listed = stdout.match(/(?<=^ {2})[\w-]+\.ts(?= )/gm) ?? [];
    const shipped = readdirSync(join(packageRoot, 'playbooks')).filter((name) => name.endsWith('.ts'));
    assert.deepEqual([...listed].sort(), shipped.sort());
  });

  it("begins with a playbook's description, example and parameters", async () => {
    const { stdout } = await place.run('stop-cluster.ts', '--help');
    assert.match(
      stdout,
      /^Usage: ts-play stop-cluster\.ts \[options\]\n\nStops the whole cluster.*\n\nExamples:\n {2}ts-play stop-cluster\.ts -i .*\n\nParameters of stop-cluster/,
    );
  });

  it('does not print the empty default of repeatable options', async () => {
    for (const topic of [[], ['lint'], ['status.ts']]) {
      const { stdout } = await place.run(...topic, '--help');
      assert.match(stdout, /--extra-vars/);
      assert.doesNotMatch(stdout, /default:\s+\[\]/);
    }
  });

  for (const topic of [[], ['status.ts']]) {
    it(`is also printed by ts-play help ${topic.join(' ')}`, async () => {
      const printed = await place.run('help', ...topic);
      assert.equal(printed.code, 0);
      assert.deepEqual(printed, await place.run(...topic, '--help'));
    });
  }

  for (const [typed, usage, page] of [
    ['vault', 'vault', 'guide/secrets.md'],
    ['vault view', 'vault view', 'guide/secrets.md'],
    ['status', 'status.ts', 'rabbitmq/runbook.md'],
  ] as const) {
    it(`prints the usage of ${usage} for help ${typed}, and leads to the guide`, async () => {
      const { code, stdout } = await place.run('help', ...typed.split(' '));
      assert.ok(stdout.startsWith((await place.run(...usage.split(' '), '--help')).stdout), stdout);
      assert.ok(stdout.includes(join(packageRoot, 'docs', page)), stdout);
      assert.equal(code, 0);
    });
  }

  it('searches for a word that is also a directory of the project', async () => {
    mkdirSync(place.path('group_vars'));
    assert.match((await place.run('help', 'group_vars')).stdout, /^group_vars and host_vars\n/);
  });

  for (const topic of [[], ['status.ts'], ['undo', '--yes']]) {
    it(`accepts an option before help ${topic.join(' ')}`, async () => {
      assert.deepEqual(await place.run('-v', 'help', ...topic), await place.run('help', ...topic));
    });
  }

  it('begins with all commands and three examples, within 24 lines', async () => {
    const screen = (await place.run('--help')).stdout.split('\n').slice(0, 24).join('\n');
    for (const { name, hidden } of COMMANDS) assert.ok(hidden || screen.split(/\s/).includes(name), name);
    assert.equal(screen.match(/^ {2}ts-play /gm)?.length, 3);
  });

  for (const [name, pattern] of Object.entries({
    file: /^file \(task type\).*sh`visudo -cf \$\{candidate\}`.*^ {2}path \(string; required\)\n {6}Absolute path\./ms,
    pruned: /^ {2}adopt \(boolean; default: false\)/m,
    withResult: /^ {2}stdout \(string\)/m,
    facts: /^Usage: ts-play facts .*^ {2}network\.interfaces\[\]\.mtu \(number\)/ms,
    rabbit_failover: /\(cluster variable\).*^ {2}type: /ms,
    'lock-out': /^ {2}cause: A new login/m,
    'vip-slow': /\(lint rule\)\n\n {2}problem: The virtual IP/,
    diffScripts: /\(setting\).*TS_PLAY_DIFF_SCRIPTS/s,
  }))
    it(`prints the reference of ${name}`, async () => {
      const { code, stdout } = await place.run('help', name);
      assert.match(stdout, pattern);
      assert.doesNotMatch(stdout, /\]\(\.|```|\*\*/);
      assert.equal(code, 0);
    });

  it('has an entry for each warning and task type', () => {
    const names = new Set(topics().map(({ name }) => name));
    assert.deepEqual(
      Object.keys(WARNING_CODES).filter((name) => !names.has(name)),
      [],
    );
    for (const name of ['action', 'compose', 'user'] satisfies (keyof typeof tasks)[])
      assert.ok(names.has(name), name);
  });

  it('completes the names of entries and commands', async () => {
    assert.match(
      (await place.run('complete', 'ts-play help prun')).stdout,
      /^pruned-blocks\t.*^pruned\tfunction$/ms,
    );
  });

  it('omits the options that a command does not use, and rejects them', async () => {
    assert.doesNotMatch(
      (await place.run('ping', '--help')).stdout,
      /--resume|--diff-scripts|--run-validators/,
    );
    assert.doesNotMatch((await place.run('drift', '--help')).stdout, /--step/);
    assert.equal(
      (await place.run(...'ping all -i a, -e ansible_connection=local --diff-scripts'.split(' '))).code,
      1,
    );
  });

  it("begins with the task for a command that is also Ansible's module", async () => {
    assert.match(
      (await place.run('help', 'copy')).stdout,
      /^For Ansible's copy, write file\(.*^file \(task type\).*^Usage: ts-play copy /ms,
    );
    assert.match((await place.run('copy', '--help')).stdout, /^Usage: ts-play copy /);
  });

  it('accepts the topic after --help', async () => {
    assert.match((await place.run('--help', 'undo')).stdout, /^Usage: ts-play undo /);
  });

  for (const typed of ['-h undo', 'help status.ts --report', 'help exec all -- true']) {
    it(`runs nothing for ${typed}`, async () => {
      const words = typed.split(' ');
      const { stdout } = await place.run(...words);
      assert.ok(stdout.startsWith(`Usage: ts-play ${words[1]} `), stdout);
    });
  }

  it('passes on the options after --', async () => {
    const typed = 'exec all -i a, -e ansible_connection=local -- echo -u --check';
    assert.match((await place.run(...typed.split(' '))).stdout, /a \| -u --check/);
  });

  it("suggests the user's playbook before a command", async () => {
    place.write({ 'revert.ts': '' });
    assert.match((await place.run('revert')).stderr, /did you mean revert\.ts\?/);
  });

  it('states the real default of --forks', async () => {
    const { stdout } = await place.run('--help');
    assert.equal(/--forks [^(]*\(default:\s+(\d+)/.exec(stdout)?.[1], String(FORKS));
  });

  it('keeps a long example on one line', async () => {
    const example = `-e note=${'x'.repeat(60)} --check`;
    place.write({
      'long.mjs': `import { definePlaybook } from 'ts-play';
export default definePlaybook({ examples: ['${example}'], plays: [{ name: 'p', hosts: 'all', tasks: [] }] });`,
    });
    const { stdout } = await place.run('long.mjs', '--help');
    assert.ok(stdout.includes(`\n  ts-play long.mjs ${example}\n`), stdout);
  });

  for (const [typed, advice] of [
    ['rollback', 'ts-play undo'],
    ['rollback 42 --yes', 'ts-play undo 42'],
    ['run shop.ts', 'ts-play shop.ts'],
    ['run shop.ts --check', 'ts-play shop.ts OPTIONS'],
    ['rollback --yes 42', 'ts-play undo RUN'],
    ['site.ts -u --check', '-u needs a value'],
    ['backup.ts --to -C', '--to needs a value'],
    ['undo --yes --report --check', '--report needs a value'],
    ['site.ts --become-password-file f', 'use -K'],
    ['check shop.ts', 'ts-play shop.ts --check'],
    ['vault nope', 'subcommands of vault are: encrypt, decrypt, view'],
    ['ansible nope', 'subcommands of ansible are: add, remove'],
    ['drain.ts mq2', 'pass values as options'],
    ['help tempalte', 'did you mean "template"?'],
    ['help haproxy_chek', 'haproxy_check'],
    ['help undoo', 'did you mean ts-play undo?'],
    ['-i inventory.yml undo', 'undo must be the first argument'],
    ['-v ping all', 'ping must be the first argument'],
    ['undo --resume 1', "unknown option '--resume'"],
    ['apply plan.json --dry-run', 'no option for a dry run'],
    ['site.ts --dry-run', '--check'],
    ['undo --dry-run', '--check'],
  ] as const) {
    it(`answers ${typed} with ${advice}`, async () => {
      const { code, stderr } = await place.run(...typed.split(' '));
      assert.equal(code, 1);
      assert.ok(stderr.includes(advice), stderr);
    });
  }
});
