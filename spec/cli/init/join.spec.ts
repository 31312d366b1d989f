import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { ansibleRepository } from '../../../lib/cli/init/ansible-repository.ts';
import { version } from '../../../lib/util/package.ts';
import { Repository } from './repository.ts';

type Files = Readonly<Record<string, string>>;

const SITE = '- { hosts: all, become: true, tasks: [ping: ] }\n';
const HOSTS = '[web]\nweb1.invalid\n';
const CONFIG = '[defaults]\ninventory = hosts\n';
const TARBALL = `vendor/ts-play-${version()}.tgz`;

describe('ts-play init in an Ansible repository @ci', () => {
  let place: Repository;
  beforeEach(() => {
    place = new Repository({ inProcess: true, typeCheck: false });
  });
  afterEach(() => place.dispose());

  const read = (path: string) => readFileSync(place.path(path), 'utf8');
  const contents = () =>
    Object.fromEntries(
      readdirSync(place.folder, { recursive: true, encoding: 'utf8' })
        .filter((path) => !/^(cache|state)\//.test(path) && statSync(place.path(path)).isFile())
        .map((path) => [path, read(path)]),
    );

  /** Runs `init`, and returns the files that it has created or changed with its output. */
  async function init(files: Files, ...args: readonly string[]) {
    place.write(files);
    const before = contents();
    const output = await place.run('init', ...args);
    const changed = Object.entries(contents()).filter(([path, text]) => before[path] !== text);
    return { ...output, changed: changed.map(([path]) => path).sort() };
  }

  it('adds no example, and keeps the inventory of ansible.cfg', async () => {
    const { code, stdout, changed } = await init({ 'ansible.cfg': CONFIG, hosts: HOSTS, 'site.yml': SITE });
    assert.equal(code, 0);
    assert.deepEqual(changed, ['.gitignore', 'package.json', 'ts-play.config.ts', 'tsconfig.json', TARBALL]);
    assert.match(stdout, /^ {2}npm install\n.*\n {2}npx ts-play drift site\.yml +#/m);
    assert.match((await place.run('inventory', '--list')).stdout, /web1\.invalid/);
    const again = await init({});
    assert.deepEqual([again.code, again.changed], [0, []]);
  });

  for (const [before, after] of [
    ['*.retry\n', '*.retry\nnode_modules/\n'],
    ['*.retry', '*.retry\nnode_modules/\n'],
    ['a\r\nb', 'a\r\nb\r\nnode_modules/\r\n'],
    ['/node_modules\r\n', '/node_modules\r\n'],
    ['app/node_modules/\n', 'app/node_modules/\nnode_modules/\n'],
    ['', 'node_modules/\n'],
  ] as const)
    it(`makes git ignore node_modules after ${JSON.stringify(before)}`, async () => {
      await init({ 'site.yml': SITE, '.gitignore': before });
      assert.equal(read('.gitignore'), after);
    });

  it('keeps an existing package and configuration', async () => {
    const files = { 'site.yml': SITE, 'package.json': '{}', 'ts-play.config.json': '{}' };
    const { stdout, changed } = await init(files);
    assert.deepEqual(changed, ['.gitignore', TARBALL]);
    assert.ok(stdout.includes(`  npm install file:${TARBALL}\n`), stdout);
  });

  it('leaves the choice among several inventories to the user', async () => {
    const { stdout } = await init(
      {
        'my infra/playbooks/a.yml': SITE,
        'my infra/playbooks/main.yml': '- ansible.builtin.import_playbook: a.yml\n',
        'my infra/envs/dev/hosts': HOSTS,
        'my infra/envs/live/hosts.yml': 'web: { hosts: { web2.invalid: } }',
        'my infra/roles/a/hosts': HOSTS,
      },
      'my infra',
    );
    assert.match(stdout, /cd 'my infra'\n.*\n.*\n.* drift playbooks\/main\.yml -i envs\/dev\/hosts /);
    assert.match(stdout, /^Your inventories: envs\/dev\/hosts, envs\/live\/hosts\.yml$/m);
    assert.doesNotMatch(read('my infra/ts-play.config.ts'), /inventory|vaultId/);
  });

  it('runs no inventory or password script, and leaves CommonJS scripts working', async () => {
    const script = `#!/usr/bin/env node\nrequire('node:fs').writeFileSync('${place.path('ran')}', '');\n`;
    const { stdout } = await init({
      'ansible.cfg': '[defaults]\nvault_password_file = password.js\n',
      'password.js': script,
      'inventory/cloud.js': script,
      'inventory/sealed': '$ANSIBLE_VAULT;1.1;AES256\n6162\n',
      'site.yml':
        '- hosts: all\n  vars:\n    a: !vault |\n      $ANSIBLE_VAULT;1.1;AES256\n      6162\n  roles: [a]\n',
    });
    assert.match(stdout, /drift site\.yml -i inventory\/cloud\.js [\s\S]*, inventory\/sealed$/m);
    assert.ok(!existsSync(place.path('ran')));
    execFileSync(place.path('inventory/cloud.js'));
    assert.ok(existsSync(place.path('ran')));
  });

  it('refuses if Ansible would read the new files as inventories', async () => {
    const { code, stderr, changed } = await init({
      'ansible.cfg': '[defaults]\ninventory = .\n',
      live: HOSTS,
    });
    assert.deepEqual([code, changed], [1, []]);
    assert.match(stderr, /whole directory is Ansible's inventory[\s\S]*inventory = live$/m);
    const files = { 'ansible.cfg': '[defaults]\ninventory = all\n', 'all/hosts': HOSTS };
    assert.equal((await init(files)).code, 0);
  });

  it('refuses a template, which has its own inventory', async () => {
    const { code, stderr, changed } = await init({ 'site.yml': SITE }, '--template', 'server');
    assert.deepEqual([code, changed], [1, []]);
    assert.match(stderr, /a template would replace the inventory/);
  });

  it('writes a template next to an ansible.cfg that has only settings', async () => {
    const { changed } = await init({ 'ansible.cfg': '[defaults]\nforks = 9\n' }, '--template', 'patch');
    assert.ok(changed.includes('inventory.yml'));
  });

  const cases: readonly (readonly [isRepository: boolean, Files])[] = [
    [true, { 'ansible.cfg': '' }],
    [true, { 'playbooks/web.yaml': SITE }],
    [true, { production: HOSTS }],
    [true, { machines: 'web1 ansible_host=192.0.2.1\n' }],
    [true, { 'inventories/live/hosts.yml': 'all: { hosts: { web1: } }' }],
    [true, { 'live.aws_ec2.yml': 'plugin: amazon.aws.aws_ec2\n' }],
    [false, { 'site.yml': 'title: hosts and tasks\n', 'tls.yml': '- { hosts: [a], secretName: b }\n' }],
    [false, { NOTES: 'ansible\n', 'README.md': HOSTS, hosts: '127.0.0.1 localhost\n' }],
    [false, { 'tox.ini': '[tox]\nenvlist = py3\n', 'app.ini': '[main]\nport=80\n' }],
    [false, { 'compose.yml': 'services: { web: { image: nginx } }\n', 'lint.yml': 'plugin: other\n' }],
    [false, { 'other/site.yml': SITE, 'other/hosts': HOSTS, 'inventory/manage.py': '#!/usr/bin/python3\n' }],
    [false, { 'ts-play.config.ts': '', 'inventory.yml': 'all: { hosts: { web1: } }' }],
  ];
  for (const [isRepository, files] of cases)
    it(`${isRepository ? 'recognizes' : 'does not recognize'} ${Object.keys(files).join(', ')}`, () => {
      place.write(files);
      assert.equal(ansibleRepository(place.folder) !== undefined, isRepository);
    });
});
