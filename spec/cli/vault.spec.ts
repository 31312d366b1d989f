import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { quote } from '../../lib/util/sh.ts';
import { Workplace } from './command.ts';

const PLAIN = 'db_password: hunter2\n';

describe('ts-play vault @ci', () => {
  const place = new Workplace({ typeCheck: false });
  const read = (name: string) => readFileSync(place.path(name), 'utf8');
  const vault = async (...args: string[]) => {
    const ended = await place.run('vault', ...args);
    assert.equal(ended.code, 0, ended.stderr);
    return ended;
  };
  const OLD = ['--vault-password-file', 'old'];

  before(() => place.write({ old: 'first', new: 'second', 'a.yml': PLAIN, 'b.yml': 'b: 2\n' }));
  after(() => place.dispose());

  /** Runs it on a terminal. `typed` is entered once the output contains the question. */
  async function onTerminal(
    args: readonly string[],
    typed: readonly (readonly [question: RegExp, answer: string])[],
    env = {},
  ) {
    const { argv, options } = place.commandLine(...args);
    const child = spawn('script', ['-qec', argv.map(quote).join(' '), '/dev/null'], {
      ...options,
      env: { ...options.env, ...env },
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    let output = '';
    const left = [...typed];
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (left[0]?.[0].test(output)) child.stdin.write(left.shift()?.[1] ?? '');
    });
    const [code] = await once(child, 'close');
    assert.deepEqual(left, [], output);
    return { code, output };
  }

  it('encrypts, shows, rekeys and decrypts files in place, and keeps their mode', async () => {
    chmodSync(place.path('a.yml'), 0o640);
    symlinkSync('a.yml', place.path('link.yml'));
    await vault('encrypt', 'link.yml', 'b.yml', ...OLD);
    for (const name of ['a.yml', 'b.yml']) assert.match(read(name), /^\$ANSIBLE_VAULT;1\.1;AES256\n/);
    assert.equal(statSync(place.path('a.yml')).mode & 0o777, 0o640);
    assert.equal((await vault('view', 'a.yml', ...OLD)).stdout, PLAIN);
    await vault('rekey', 'a.yml', ...OLD, '--new-vault-id', 'prod@new');
    assert.match(read('a.yml'), /^\$ANSIBLE_VAULT;1\.2;AES256;prod\n/);
    const wrong = await place.run('vault', 'view', 'a.yml', ...OLD);
    assert.equal(wrong.code, 1);
    assert.match(wrong.stderr, /no vault password decrypts the file[\s\S]*--vault-id prod@prompt/);
    await vault('decrypt', 'a.yml', '--output', 'plain.yml', '--vault-id', 'prod@new');
    assert.equal(read('plain.yml'), PLAIN);
    assert.equal(statSync(place.path('plain.yml')).mode & 0o777, 0o600);
    await vault('decrypt', 'a.yml', '--vault-id', 'prod@new');
    assert.equal(read('a.yml'), PLAIN);
    assert.ok(readdirSync(place.folder).every((name) => !name.startsWith('.')));
  });

  it('changes no file if one of them is wrong', async () => {
    const { code, stderr } = await place.run('vault', 'encrypt', 'a.yml', 'b.yml', ...OLD);
    assert.equal(code, 1);
    assert.match(stderr, /b\.yml is encrypted already/);
    assert.equal(read('a.yml'), PLAIN);
  });

  it('encrypts values for an inventory, which a playbook then uses', async () => {
    const { stdout } = await vault('encrypt-string', '--name', 'motd', 'hello from the vault', ...OLD);
    assert.match(stdout, /^motd: !vault \|\n {10}\$ANSIBLE_VAULT;1\.1;AES256\n/);
    place.write({
      'hosts.yml': `all:\n  vars:\n    ansible_connection: local\n    ansible_become: false\n${stdout.replace(/^/gm, '    ').trimEnd()}\n  hosts: { one: }\n`,
      'site.ts': `import { action, definePlaybook, sh } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'one', tasks: ({ vars }) => [
  action({ title: 'greet', run: sh\`echo \${vars['motd'] as string} | tee \${import.meta.dirname}/greeting\` }),
] }] });\n`,
    });
    const ended = await place.run('site.ts', '-i', 'hosts.yml', '-vvv', ...OLD);
    assert.equal(ended.code, 0, ended.stdout + ended.stderr);
    assert.equal(read('greeting'), 'hello from the vault\n');
    assert.match(ended.stdout, /one \| \*\*\*/);
    assert.doesNotMatch(ended.stdout + ended.stderr, /from the vault/);
  });

  it('names the place of a value that no password decrypts, before any host is contacted', async () => {
    const { code, stderr } = await place.run('site.ts', '-i', 'hosts.yml');
    assert.equal(code, 1);
    assert.match(stderr, /the value is encrypted with Ansible Vault, but there is no vault password/);
    assert.match(stderr, /hosts\.yml:5:18/);
    assert.match(stderr, /next: add --ask-vault-pass/);
  });

  it('asks for passwords on the terminal without showing them', async () => {
    const args = ['vault', 'encrypt', 'a.yml', '--vault-id', 'dev@prompt'];
    const { code, output } = await onTerminal(args, [
      [/New vault password \(dev\): $/, 'typod\u007f\u007fed\r'],
      [/Confirm new vault password \(dev\): $/, 'typed\r'],
    ]);
    assert.equal(code, 0, output);
    assert.doesNotMatch(output, /typ/);
    const shown = await onTerminal(['vault', 'view', 'a.yml', '-J'], [[/Vault password: $/, 'typed\r']], {
      PAGER: 'cat',
    });
    assert.match(shown.output, /hunter2/);
    const interrupted = await onTerminal(['vault', 'view', 'a.yml', '-J'], [[/Vault password: $/, '\u0003']]);
    assert.equal(interrupted.code, 130, interrupted.output);
  });

  it('refuses to ask without a terminal, and says what to do instead', async () => {
    const { argv, options } = place.commandLine('vault', 'view', 'a.yml');
    const child = spawn('setsid', ['--wait', ...argv], { ...options, stdio: ['ignore', 'ignore', 'pipe'] });
    let errors = '';
    child.stderr.on('data', (text) => {
      errors += text;
    });
    assert.deepEqual(await once(child, 'close'), [1, null]);
    assert.match(errors, /there is no terminal[\s\S]*--vault-password-file FILE/);
  });

  it('edits a file in a private folder that is removed, also after an interrupt', async () => {
    place.write({ typed: 'typed' });
    const password = ['--vault-id', 'dev@typed'];
    const seen = place.path('seen');
    // The editor notes where it works, and with which permissions.
    const note = `stat -c '%a %n' "$1" "$(dirname "$1")" >${seen}`;
    place.write({
      editor: `#!/bin/sh\n${note}\necho "more: 1" >>"$1"\n`,
      stuck: `#!/bin/sh\n${note}\nexec sleep 60\n`,
    });
    for (const name of ['editor', 'stuck']) chmodSync(place.path(name), 0o755);
    const folderOf = () => {
      const [file = '', folder = ''] = read('seen').trim().split('\n');
      assert.match(file, /^600 .*\/a\.yml$/);
      assert.match(folder, /^700 /);
      return folder.slice(4);
    };
    const edited = await onTerminal(['vault', 'edit', 'a.yml', ...password], [], {
      EDITOR: place.path('editor'),
    });
    assert.equal(edited.code, 0, edited.output);
    assert.equal(existsSync(folderOf()), false);
    assert.match(read('a.yml'), /^\$ANSIBLE_VAULT;1\.2;AES256;dev\n/);
    assert.equal((await vault('view', 'a.yml', ...password)).stdout, `${PLAIN}more: 1\n`);

    const { argv, options } = place.commandLine('vault', 'edit', 'a.yml', ...password);
    place.write({ seen: '' });
    const [program = '', ...rest] = argv;
    const env = { ...options.env, EDITOR: place.path('stuck') };
    const child = spawn(program, rest, { ...options, env, stdio: 'ignore' });
    const ended = once(child, 'close');
    while (read('seen').split('\n').length < 3) await new Promise((resolve) => setTimeout(resolve, 50));
    const folder = folderOf();
    assert.ok(existsSync(folder));
    child.kill('SIGTERM');
    assert.deepEqual(await ended, [130, null]);
    assert.equal(existsSync(folder), false);
  });
});
