import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadInventory } from '../../lib/inventory/load.ts';
import { reveal } from '../../lib/util/secrets/secret.ts';
import { encryptedValue } from '../../lib/vault/actions.ts';
import { useVaultPasswords } from '../../lib/vault/current.ts';
import { openVault } from '../../lib/vault/identities.ts';
import { seal, type Vault } from '../../lib/vault/vault.ts';
import { hasAnsibleVault } from './ansible.ts';

describe('ts-play and the real ansible-vault @ci', function () {
  this.timeout('5m');

  let folder: string;
  let vault: Vault;
  const path = (name: string) => join(folder, name);
  const PLAIN = 'password: "hunter2"\nünï: ☃\n';

  before(async function () {
    if (!hasAnsibleVault()) this.skip();
    folder = mkdtempSync(join(tmpdir(), 'ts-play-ansible-'));
    writeFileSync(path('default'), 'first\n');
    writeFileSync(path('prod'), 'päss wörd\n');
    vault = await openVault({ vaultIds: [`prod@${path('prod')}`], passwordFiles: [path('default')] });
  });
  after(() => folder && rmSync(folder, { recursive: true, force: true }));

  function ansible(args: readonly string[], input = ''): string {
    const ids = ['--vault-id', `prod@${path('prod')}`, '--vault-id', path('default')];
    const { status, stdout, stderr } = spawnSync('ansible-vault', [...args, ...ids], {
      input,
      encoding: 'utf8',
    });
    assert.equal(status, 0, stderr);
    return stdout;
  }

  it('read what the other writes, with and without a vault id', () => {
    for (const id of ['prod', 'default']) {
      const theirs = ansible(['encrypt', '--encrypt-vault-id', id, '--output', '-'], PLAIN);
      const opened = vault.open(theirs, 'it', {});
      assert.equal(opened.plain.toString(), PLAIN);
      assert.equal(opened.identity.id, id);
      const identity = vault.identities.find((each) => each.id === id);
      assert.ok(identity);
      const ours = seal(Buffer.from(PLAIN), identity, id);
      assert.equal(ours.split('\n')[0], theirs.split('\n')[0]);
      assert.equal(ansible(['decrypt', '--output', '-'], ours), PLAIN);
    }
  });

  it('read the encrypted values of the same inventory', async () => {
    const [prod] = vault.identities;
    assert.ok(prod);
    const theirs = ansible([
      'encrypt_string',
      '--encrypt-vault-id',
      'default',
      '--name',
      'theirs',
      'their word',
    ]);
    const indented = `${theirs.trimEnd()}\n${encryptedValue('our word', 'ours', prod)}`.replaceAll(
      /^(?=\S)/gm,
      '    ',
    );
    writeFileSync(path('hosts.yml'), `all:\n  hosts:\n    web1:\n  vars:\n${indented}\n`);
    const ids = ['--vault-id', `prod@${path('prod')}`, '--vault-id', path('default')];
    const show = ['-i', path('hosts.yml'), 'web1', '-m', 'debug', '-a', 'msg={{ ours }}/{{ theirs }}'];
    const { stdout, stderr } = spawnSync('ansible', [...show, ...ids], { encoding: 'utf8' });
    assert.match(stdout, /our word\/their word/, stderr);
    await useVaultPasswords({ vaultIds: [`prod@${path('prod')}`], passwordFiles: [path('default')] });
    const vars = (await loadInventory(path('hosts.yml'))).hosts.get('web1')?.vars ?? {};
    assert.deepEqual(
      ['ours', 'theirs'].map((name) => reveal(vars[name] as string)),
      ['our word', 'their word'],
    );
    assert.doesNotMatch(readFileSync(path('hosts.yml'), 'utf8'), /word/);
  });
});
