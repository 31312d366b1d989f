import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { Workplace } from './command.ts';

const HOSTS = `web:
  hosts:
    # Nothing answers at these addresses.
    web1: { ansible_host: 192.0.2.1, ansible_user: root }
    web2: { ansible_host: 192.0.2.2, ansible_user: root }
`;

const PLAYBOOK = `import { definePlay, definePlaybook, file } from 'ts-play';
const web = definePlay({
  name: 'web',
  hosts: 'web',
  vars: {
    type: 'object',
    additionalProperties: false,
    properties: { port: { type: 'integer', default: 80, description: 'The port.' } },
  },
  tasks: ({ vars }) => [file({ path: '/etc/port', content: String(vars.port) })],
});
export default definePlaybook({ plays: [web] });
`;

describe('--syntax-check @ci', () => {
  const place = new Workplace({ inProcess: true });
  before(() =>
    place.write({
      'hosts.yml': HOSTS,
      'site.ts': PLAYBOOK,
      'site.mjs': PLAYBOOK,
      'types.ts': PLAYBOOK.replace("hosts: 'web'", 'hosts: 3'),
      'item.mjs': `import { definePlaybook, defineRole, group } from 'ts-play';
const tasks = ({ vars }) => vars.users.map(({ name }) => group({ name }));
const role = defineRole({ name: 'r', defaults: { users: [{ username: 'bob' }] }, tasks });
export default definePlaybook({ plays: [{ name: 'p', hosts: 'web', roles: [role()] }] });`,
      'throws.ts': PLAYBOOK.replace(
        '[file(',
        '[...[undefined as unknown as string].map((text) => file({ path: text.trim() })), file(',
      ),
    }),
  );
  after(() => place.dispose());

  const check = (playbook: string, ...args: readonly string[]) =>
    place.run(playbook, '-i', 'hosts.yml', '--syntax-check', ...args);

  it('prints what it checked, and contacts no host', async () => {
    let contacts = 0;
    const server = createServer((socket) => {
      contacts += 1;
      socket.destroy();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = `ansible_host=127.0.0.1 ansible_port=${(server.address() as AddressInfo).port}`;
    const { code, stdout, stderr } = await check('site.ts', '-e', address).finally(() => server.close());
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^no errors in site\.ts; no host was contacted\n/);
    assert.match(stdout, /inventory: hosts\.yml, 2 hosts\n/);
    assert.match(stdout, /play web: variables and connection settings of 2 hosts\n/);
    assert.equal(contacts, 0);
  });

  for (const [playbook, options, line] of [
    ['site.ts', [], 'types: the playbook'],
    ['site.ts', ['--no-type-check'], 'types: not checked'],
    ['site.mjs', [], 'types: only imported TypeScript files'],
  ] as const) {
    it(`prints "${line}" for ${[playbook, ...options].join(' ')}`, async () => {
      const { stdout } = await check(playbook, ...options);
      assert.ok(stdout.includes(`\n  ${line}`), stdout);
    });
  }

  it('finds missing key files and vault password files, with the message of a run', async () => {
    const missing = 'ansible_ssh_private_key_file=gone';
    for (const [args, code, message] of [
      // The machine that checks may not have the keys.
      [['--private-key', 'gone'], 0, /warning: the private key \S+gone does not exist/],
      [
        ['-e', missing, '-e', 'ansible_ssh_common_args="-o IdentityAgent=none"'],
        0,
        /warning: the private key \S+gone does not exist/,
      ],
      // ssh itself tries other keys.
      [
        ['-e', missing, '-e', 'ansible_connection=openssh'],
        0,
        /warning: the private key \S+gone does not exist/,
      ],
      [['--vault-password-file', 'gone'], 1, /there is no vault password file "gone"/],
      [['--vault-id', 'prod@gone'], 1, /there is no vault password file "gone"/],
    ] as const) {
      const { code: actual, stderr } = await check('site.ts', ...args);
      assert.match(stderr, message);
      assert.equal(actual, code, args.join(' '));
    }
  });

  it('finds wrong types, variables and connection settings, and errors in functions', async () => {
    for (const [args, message] of [
      [['types.ts'], /type error in the playbook[\s\S]*types\.ts:4:\d+/],
      [['site.ts', '-e', 'port=many'], /variable port of play web must be integer/],
      [['site.ts', '-e', 'ansible_port=many'], /ansible_port must be a whole number/],
      [['site.ts', '-e', 'ansible_hots=a'], /did you mean "ansible_host"/],
      [['item.mjs'], /not set: users\.0\.name/],
      [['throws.ts'], /throws\.ts:\d+:\d+/],
    ] as const) {
      const [playbook, ...more] = args;
      const { code, stdout, stderr } = await check(playbook, ...more);
      assert.equal(code, 1, args.join(' ') + stdout + stderr);
      assert.match(stderr, message);
    }
  });
});
