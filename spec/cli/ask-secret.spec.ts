import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { newKey } from '../connection/keys.ts';
import { type SshServer, startSshServer } from '../connection/ssh-server.ts';
import { Workplace } from './command.ts';

describe('--ask-pass @ci', () => {
  const hostKey = newKey();
  let server: SshServer;
  let place: Workplace;

  before(async () => {
    server = await startSshServer({
      hostKeys: [hostKey.pem],
      methods: ['password'],
      authenticate: (context) => context.method === 'password' && context.password === 'hunter2',
    });
    place = new Workplace({ typeCheck: false });
    place.write({
      known_hosts: `[127.0.0.1]:${server.port} ${hostKey.line}\n`,
      'hosts.yml': [
        'all:',
        '  vars:',
        '    ansible_host: 127.0.0.1',
        `    ansible_port: ${server.port}`,
        '    ansible_become: false',
        `    ansible_ssh_common_args: -F none -o IdentityAgent=none -o UserKnownHostsFile=${place.path('known_hosts')}`,
        '  hosts:',
        '    web1:',
        '',
      ].join('\n'),
      'site.ts': `import { command, definePlaybook, sh } from 'ts-play';
export default definePlaybook({
  plays: [{ name: 'hello', hosts: 'web1', tasks: [command({ run: sh\`true\`, unless: sh\`true\` }, { title: 'greet' })] }],
});
`,
    });
  });
  after(async () => {
    await server.close();
    place.dispose();
  });

  const run = (password: string, ...more: readonly string[]) =>
    typed(password, 'site.ts', '-i', 'hosts.yml', '-k', '--output', 'plain', ...more);

  async function typed(text: string, ...words: readonly string[]) {
    const { argv, options } = place.commandLine(...words);
    const [program = '', ...args] = argv;
    const child = spawn(program, args, { ...options, stdio: 'pipe' });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        output += chunk;
      });
    child.stdin.end(`${text}\n`);
    const [code] = await once(child, 'close');
    return { code, output };
  }

  it('reads the password from standard input when there is no terminal, and never shows it', async () => {
    const right = await run('hunter2');
    assert.equal(right.code, 0, right.output);
    const wrong = await run('hunter3');
    assert.equal(wrong.code, 4, wrong.output);
    assert.match(wrong.output, /web1 refused the login/);
    assert.ok(!wrong.output.includes('hunter3'), wrong.output);
  });

  it('uses the same password for -K if the answer is empty, as Ansible does', async () => {
    const { code, output } = await run('hunter2', '-K');
    assert.equal(code, 0, output);
  });

  it('is refused if a script already uses standard input', async () => {
    for (const [option, variable] of [
      ['-k', 'ansible_password'],
      ['-K', 'ansible_become_password'],
    ] as const) {
      const script = ['exec', 'all', '-i', 'hosts.yml', option, '--script', '-'];
      const { code, output } = await typed('echo hunter2', ...script);
      assert.equal(code, 1);
      const [what, why, next, or, ...more] = output.trimEnd().split('\n');
      assert.equal(what, `--script - and ${option} can't both read stdin`);
      assert.match(why ?? '', /why: there is no terminal/);
      assert.equal(next, `  next: save the script and type: --script FILE ${option}`);
      assert.equal(or, `       or set ${variable} in the inventory instead of ${option}`);
      assert.deepEqual(more, []);
    }
  });
});
