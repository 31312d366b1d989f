import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PlayError } from '../../lib/util/errors.ts';
import { formatEnvelope, parseEnvelope } from '../../lib/vault/envelope.ts';
import { environmentOptions, openVault } from '../../lib/vault/identities.ts';
import { type Identity, seal, Vault } from '../../lib/vault/vault.ts';

const identity = (id: string, password: string): Identity => ({
  id,
  from: 'a spec',
  password: () => Buffer.from(password),
});
const dev = identity('dev', 'for-dev');
const prod = identity('prod', 'for-prod');

function refusal(act: () => unknown): PlayError {
  try {
    act();
  } catch (error) {
    assert.ok(error instanceof PlayError, String(error));
    assert.equal(error.kind, 'input');
    return error;
  }
  throw new Error('no error');
}

describe('Vault @ci', () => {
  it('decrypts what it has encrypted, of any length', () => {
    for (const length of [0, 1, 15, 16, 17, 31, 1000]) {
      const plain = Buffer.alloc(length, 'é');
      const opened = new Vault([dev]).open(seal(plain, dev, 'dev'), 'it', {});
      assert.deepEqual(opened.plain, plain);
    }
  });

  it('writes the vault id in format 1.2, and format 1.1 without one', () => {
    assert.match(
      seal(Buffer.from('x'), dev, 'dev'),
      /^\$ANSIBLE_VAULT;1\.2;AES256;dev\n(?:[0-9a-f]{80}\n)+[0-9a-f]{1,80}\n$/,
    );
    for (const id of [undefined, 'default'])
      assert.match(seal(Buffer.from('x'), dev, id), /^\$ANSIBLE_VAULT;1\.1;AES256\n/);
  });

  it('never encrypts twice with the same key', () => {
    const salts = [0, 1].map(() => parseEnvelope(seal(Buffer.from('x'), dev, 'dev')).salt.toString('hex'));
    assert.notEqual(salts[0], salts[1]);
  });

  it('tries the password with the right vault id first, then all others', () => {
    const asked: string[] = [];
    const watched = [dev, prod].map((each) => ({
      ...each,
      password: () => {
        asked.push(each.id);
        return each.password();
      },
    }));
    const vault = new Vault(watched);
    assert.equal(vault.open(seal(Buffer.from('x'), prod, 'prod'), 'it', {}).identity.id, 'prod');
    assert.deepEqual([...new Set(asked)], ['prod']);
    assert.equal(vault.open(seal(Buffer.from('x'), prod, 'other'), 'it', {}).identity.id, 'prod');
  });

  it('names what it tried and what to type if no password fits', () => {
    const text = seal(Buffer.from('x'), prod, 'prod');
    const where = { file: 'hosts.yml', line: 3, column: 15 };
    const wrong = refusal(() => new Vault([dev]).open(text, 'the value', where));
    assert.equal(wrong.what, 'no vault password decrypts the value');
    assert.deepEqual(wrong.where, where);
    assert.match(wrong.why ?? '', /vault id "prod"; tried: dev \(a spec\)/);
    assert.match(wrong.next ?? '', /vaultId: 'prod@FILE'/);
    const none = refusal(() => new Vault([]).open(text, 'the file', where));
    assert.match(none.what, /^the file is encrypted with Ansible Vault, but there is no vault password$/);
  });

  it('refuses a text that was changed, or is no text of Ansible Vault', () => {
    const text = seal(Buffer.from('x'), dev, 'dev');
    const envelope = parseEnvelope(text);
    const changed = formatEnvelope({ ...envelope, bytes: envelope.bytes.map((byte) => byte ^ 1) as Buffer });
    assert.match(refusal(() => new Vault([dev]).open(changed, 'it', {})).what, /no vault password/);
    for (const [bad, why] of [
      [text.replace('1.2', '1.0'), /format 1\.0 is unsupported/],
      [text.replaceAll('\n', ' '), /must end after AES256|not hex digits|incomplete/],
      [text.slice(0, -20), /incomplete/],
      [text.replace(/\n./, '\nx'), /not hex digits/],
      ['$ANSIBLE_VAULT', /without a version/],
    ] as const) {
      assert.match(refusal(() => new Vault([dev]).open(bad, 'it', {})).why ?? '', why);
    }
  });

  it('derives the keys of 200 values once each, at the same time in other threads', async () => {
    const texts = Array.from({ length: 200 }, (_, index) => seal(Buffer.from(`value ${index}`), dev, 'dev'));
    const vault = new Vault([dev]);
    const begun = new Set<number>();
    /** For each key that another thread has derived, how many were begun by then. */
    const ended: number[] = [];
    const hook = createHook({
      init: (id, type) => type === 'PBKDF2REQUEST' && begun.add(id),
      before: (id) => begun.has(id) && ended.push(begun.size),
    }).enable();
    const opened = await Promise.all(texts.map((text) => vault.openLater(text, 'it', {}))).finally(() =>
      hook.disable(),
    );
    assert.equal(opened.at(-1)?.plain.toString(), 'value 199');
    assert.equal(begun.size, 200);
    assert.deepEqual(ended, Array(200).fill(200));
  });
});

describe('openVault @ci', () => {
  let folder: string;
  const path = (name: string) => join(folder, name);
  const write = (name: string, text: string, mode = 0o600) => writeFileSync(path(name), text, { mode });
  const passwords = async (options: Parameters<typeof openVault>[0]) =>
    (await openVault(options)).identities.map(({ id, password }) => `${id} ${password()}`);
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-vault-'));
    write('plain', '  a word \n');
    write('script', '#!/bin/sh\necho "printed $*"\n', 0o700);
    write(
      'keys-client.sh',
      '#!/bin/sh\n[ "$2" = none ] && { echo "who?" >&2; exit 2; }\necho "$1 $2"\n',
      0o700,
    );
    write('failing', '#!/bin/sh\nexit 7\n', 0o700);
    write('empty', '\n');
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  it('reads passwords from files, scripts and client scripts, as Ansible does', async () => {
    const vaultIds = [`dev@${path('plain')}`, path('script'), `prod@${path('keys-client.sh')}`];
    assert.deepEqual(await passwords({ vaultIds, passwordFiles: [path('plain')] }), [
      'dev a word',
      'default printed ',
      'prod --vault-id prod',
      'default a word',
    ]);
  });

  it('keeps the last byte of a non-ASCII password, and opens data that was encrypted without it', async () => {
    write('accent', 'voilà\n');
    const options = { passwordFiles: [path('accent')] };
    assert.deepEqual(await passwords(options), ['default voilà']);
    const truncated = { id: 'default', from: 'given', password: () => Buffer.from('voilà').subarray(0, -1) };
    const stored = seal(Buffer.from('x'), truncated, undefined);
    assert.equal((await openVault(options)).open(stored, 'it', {}).asText(), 'x');
  });

  it('reads a password file that an earlier password decrypts', async () => {
    write('locked', seal(Buffer.from('inner\n'), identity('default', 'a word'), undefined));
    assert.deepEqual(await passwords({ vaultIds: [path('plain'), `x@${path('locked')}`] }), [
      'default a word',
      'x inner',
    ]);
  });

  it('refuses sources without a password', async () => {
    const error = async (word: string) => {
      const { identities } = await openVault({ vaultIds: [word] });
      return refusal(() => identities[0]?.password());
    };
    assert.match((await error(path('empty'))).what, /is empty/);
    assert.match((await error(path('failing'))).what, /failed with exit code 7/);
    const unknown = await error(`none@${path('keys-client.sh')}`);
    assert.match(unknown.what, /has no password for the vault id "none"/);
    assert.equal(unknown.why, 'who?');
    await assert.rejects(
      openVault({ vaultIds: ['dev@/nowhere'] }),
      /there is no vault password file "\/nowhere"/,
    );
    await assert.rejects(openVault({ vaultIds: ['dev@'] }), /names no source/);
    await assert.rejects(openVault({ vaultIds: ['a;b@x'] }), /not a valid vault id/);
  });

  it('knows the variables of Ansible, and its own, which come first', () => {
    const ansible = { ANSIBLE_VAULT_IDENTITY_LIST: 'dev@a, prod@b', ANSIBLE_VAULT_PASSWORD_FILE: 'c' };
    assert.deepEqual(environmentOptions(ansible), { vaultIds: ['dev@a', 'prod@b'], passwordFiles: ['c'] });
    assert.deepEqual(environmentOptions({ ...ansible, TS_PLAY_VAULT_PASSWORD_FILE: 'd' }).passwordFiles, [
      'd',
    ]);
    assert.deepEqual(environmentOptions({}), { vaultIds: [], passwordFiles: [] });
  });
});
