import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { projectSettings } from '../../lib/load/configuration.ts';
import { Workplace } from '../cli/command.ts';

const PLAYBOOK = `import { definePlaybook } from 'ts-play';
export default definePlaybook({ plays: [{ name: 'p', hosts: 'all', tasks: () => [] }] });
`;
const CONFIG = `import { defineConfig } from 'ts-play';
export default defineConfig({ inventory: 'inventory/hosts.ts', forks: 5 });
`;
const HOSTS = `import { defineInventory } from 'ts-play';
const names: readonly string[] = ['web1', 'web2'];
export default defineInventory(async () => ({ web: { hosts: Object.fromEntries(names.map((name) => [name, { rack: 1 }])) } }));
`;

describe('the configuration of a project @ci', () => {
  const place = new Workplace();
  before(() => {
    for (const name of ['playbooks/deep', 'inventory']) mkdirSync(place.path(name), { recursive: true });
    place.write({
      'ts-play.config.ts': CONFIG,
      'playbooks/deep/site.ts': PLAYBOOK,
      'inventory/hosts.ts': HOSTS,
    });
  });
  after(() => place.dispose());

  const args = ['playbooks/deep/site.ts', '--list-hosts'];
  const refused = async (...words: readonly RegExp[]) => {
    const { code, stderr } = await place.run(...args);
    assert.equal(code, 1, stderr);
    for (const each of words) assert.match(stderr, each);
  };

  it('has defaults in a file above the playbook, which variables and options override', async () => {
    const listed = 'play p (all): 2 hosts\n  web1\n  web2\n';
    assert.deepEqual(await place.run(...args), { code: 0, stdout: listed, stderr: '' });
    assert.equal((await place.run(...args, '-i', 'other,')).stdout, 'play p (all): 1 host\n  other\n');
    process.env['TS_PLAY_INVENTORY'] = 'fromenv,';
    try {
      assert.equal((await place.run(...args)).stdout, 'play p (all): 1 host\n  fromenv\n');
      assert.equal((await place.run(...args, '-i', 'other,')).stdout, 'play p (all): 1 host\n  other\n');
    } finally {
      delete process.env['TS_PLAY_INVENTORY'];
    }
    assert.match((await place.run('lint', 'playbooks/deep/site.ts')).stdout, /no findings|ok/i);
  });

  it('is refused with mistakes in its files, with their place', async () => {
    place.write({ 'ts-play.config.ts': CONFIG.replace('forks: 5', 'froks: 5') });
    await refused(/froks/, /ts-play\.config\.ts:2:\d+/);
    place.write({ 'ts-play.config.ts': CONFIG, 'inventory/hosts.ts': HOSTS.replace('hosts:', 'host:') });
    await refused(/hosts\.ts:3:\d+/);
    place.write({ 'inventory/hosts.ts': HOSTS });
  });

  it('can have its defaults in JSON', async () => {
    place.write({ 'playbooks/ts-play.config.json': '{\n  "inventory": ["json1,"],\n  "forks": 0\n}\n' });
    await refused(/"forks" must be a whole number above 0/, /ts-play\.config\.json:3:3/);
    place.write({ 'playbooks/ts-play.config.json': '{ "inventory": ["json1,"] }\n' });
    assert.equal((await place.run(...args)).stdout, 'play p (all): 1 host\n  json1\n');
    rmSync(place.path('playbooks/ts-play.config.json'));
  });

  it('takes further defaults from ansible.cfg, and says so', async () => {
    place.write({
      'ansible.cfg':
        '[defaults]\ninventory = locked.yml ; all\nvault_password_file=.pass\nremote_user = deploy\n',
      'locked.yml': 'all: {hosts: {locked1: {tls: no}}}\n',
      '.pass': 'right',
    });
    assert.doesNotMatch((await place.run('inventory', '--graph')).stdout, /locked1|^$/);
    rmSync(place.path('ts-play.config.ts'));
    await place.run('vault', 'encrypt', 'locked.yml');
    assert.match(readFileSync(place.path('locked.yml'), 'utf8'), /^\$ANSIBLE_VAULT;1\.1/);
    const { stdout, stderr } = await place.run('inventory', '--host', 'locked1');
    assert.equal(stderr, 'using defaults from ansible.cfg (inventory, remote_user, vault_password_file)\n');
    assert.deepEqual(JSON.parse(stdout), { tls: false });
    place.write({ 'ts-play.config.json': '{ "user": "ours" }' });
    assert.match((await place.run('inventory', '--explain', 'ansible_user', 'locked1')).stdout, /ours/);
    rmSync(place.path('ts-play.config.json'));
    rmSync(place.path('ansible.cfg'));
    place.write({ 'ts-play.config.ts': CONFIG });
  });

  it('refuses the file of another user in a folder where everybody can write', async function () {
    if (process.getuid?.() !== 0) this.skip();
    chmodSync(place.folder, 0o777);
    chownSync(place.path('ts-play.config.ts'), 12345, 12345);
    await refused(/the configuration file belongs to another user/);
    chmodSync(place.folder, 0o755);
    assert.equal((await place.run(...args)).code, 0);
  });

  it('names the vault passwords, also for ts-play vault; every option for them overrides it', async () => {
    const config = '{ "inventory": ["json1,"], "vaultId": "prod@password" }\n';
    place.write({ 'ts-play.config.json': config, password: 'one', other: 'two', 'vars.yml': 'rack: 1\n' });
    rmSync(place.path('ts-play.config.ts'));
    const run = async (...words: readonly string[]) => {
      const { code, stdout, stderr } = await place.run(...words);
      return code === 0 ? stdout : stderr;
    };
    assert.match(await run('vault', 'encrypt', 'vars.yml'), /^$/);
    assert.match(readFileSync(place.path('vars.yml'), 'utf8'), /^\$ANSIBLE_VAULT;1\.2;AES256;prod\n/);
    assert.equal(await run('vault', 'view', 'vars.yml'), 'rack: 1\n');
    const host = ['inventory', '--host', 'json1', '-e', '@vars.yml'];
    assert.match(await run(...host), /"rack": /);
    for (const option of ['--vault-password-file', '--vault-pass-file'])
      assert.match(await run(...host, option, 'other'), /no vault password decrypts the file/, option);
    rmSync(place.path('ts-play.config.json'));
    place.write({ 'ts-play.config.ts': CONFIG });
  });
});

describe('projectSettings @ci', () => {
  const place = new Workplace();
  after(() => place.dispose());

  it('reads paths from the folder of the file, but no list of hosts and no prompt', async () => {
    const config = {
      inventory: 'a,b',
      privateKey: 'key',
      journal: 'runs',
      vaultId: ['dev@pass', 'prod@prompt'],
    };
    mkdirSync(place.path('sub'));
    place.write({ 'ts-play.config.mjs': `export default ${JSON.stringify(config)};` });
    const { inventory, privateKey = '', vaultId = [] } = await projectSettings(place.path('sub'));
    assert.deepEqual(inventory, ['a,b']);
    assert.equal(resolve(privateKey), place.path('key'));
    assert.deepEqual(
      [resolve(vaultId[0]?.slice('dev@'.length) ?? ''), vaultId[1]],
      [place.path('pass'), 'prod@prompt'],
    );
  });
});
