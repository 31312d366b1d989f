import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VarReader } from '../../lib/connection/var-reader.ts';
import type { InventoryHost } from '../../lib/inventory/inventory.ts';
import { loadInventory, parseInventory } from '../../lib/inventory/load.ts';
import { parseExtraVars } from '../../lib/inventory/vars/extra-vars.ts';
import { PlayError } from '../../lib/util/errors.ts';
import { Secret, secret } from '../../lib/util/secrets/secret.ts';
import type { VarsSchema } from '../../lib/validation/schema/schema.ts';
import { checkValues } from '../../lib/validation/schema/values.ts';
import { encryptedValue } from '../../lib/vault/actions.ts';
import { useVaultPasswords } from '../../lib/vault/current.ts';
import { type Identity, seal } from '../../lib/vault/vault.ts';

const identity: Identity = { id: 'default', from: 'a spec', password: () => Buffer.from('right') };
const vaulted = (name: string, value: string) =>
  encryptedValue(value, name, identity).replaceAll(/^/gm, '    ');

function hostOf(vars: string): InventoryHost {
  const [host] = parseInventory(`all:\n  hosts: { web1: }\n  vars:\n${vars}\n`, 'hosts.yml').hosts.values();
  assert.ok(host);
  return host;
}

describe('secrets in an inventory', () => {
  let folder: string;
  const path = (name: string) => join(folder, name);
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-secrets-'));
    writeFileSync(path('right'), 'right');
    writeFileSync(path('wrong'), 'wrong');
  });
  beforeEach(() => useVaultPasswords({ passwordFiles: [path('right')] }));
  after(async () => {
    await useVaultPasswords({});
    rmSync(folder, { recursive: true, force: true });
  });

  it('are Secrets at any depth, and the same one through an alias', () => {
    const { vars } = hostOf(`${vaulted('a', 'x')}\n    b: { c: [&c !secret y] }\n    d: *c`);
    assert.ok(vars['a'] instanceof Secret);
    assert.equal(vars['a'].reveal(), 'x');
    assert.equal(JSON.stringify(vars), '{"a":"***","b":{"c":["***"]},"d":"***"}');
    assert.equal(vars['d'], (vars['b'] as { c: unknown[] }).c[0]);
  });

  it('that no password decrypts are errors with their place, but only when they are used', async () => {
    await useVaultPasswords({ passwordFiles: [path('wrong')] });
    const { vars } = hostOf(`    port: 80\n${vaulted('a', 'x')}`);
    assert.equal(vars['port'], 80);
    assert.throws(
      () => (vars['a'] as Secret).reveal(),
      (error) => {
        assert.ok(error instanceof PlayError);
        assert.deepEqual(error.where, { file: 'hosts.yml', line: 5, column: 15 });
        assert.match(error.why ?? '', /tried: default \(.*wrong\)/);
        return true;
      },
    );
  });

  it('can be any variable of a connection', () => {
    const reader = new VarReader(
      hostOf(
        `${vaulted('ansible_port', '22')}\n${vaulted('ansible_host', 'h')}\n    ansible_password: !secret p`,
      ),
    );
    assert.equal(reader.whole(['ansible_port'], 1, 99), 22);
    assert.equal(reader.text(['ansible_host']), 'h');
    assert.equal(reader.secret(['ansible_password'])?.reveal(), 'p');
    assert.throws(() => reader.whole(['ansible_host'], 1, 2), /from 1 to 2, not "\*\*\*"/);
  });

  it('get the type that a role expects, although an encrypted value is always text', () => {
    const described = { description: 'x' };
    const schema: VarsSchema = {
      type: 'object',
      additionalProperties: false,
      properties: {
        port: { type: 'integer', ...described },
        hosts: { type: 'array', items: { type: 'string' }, ...described },
        name: { type: 'string', ...described },
        password: { type: 'string', format: 'secret', ...described },
      },
    };
    const given = { port: secret('80'), hosts: secret('["a"]'), name: secret('1'), password: secret('2') };
    const { values } = checkValues(schema, given);
    assert.deepEqual({ ...values, password: null }, { port: 80, hosts: ['a'], name: '1', password: null });
    assert.ok(values['password'] instanceof Secret);
    const {
      problems: [problem],
    } = checkValues(schema, { port: secret('eighty') });
    assert.equal(problem?.rule, 'must be integer');
    assert.equal(problem.why, 'it is ***; x');
  });

  it('are all strings of a file that is encrypted as a whole, but not its names and templates', async () => {
    const text = 'all:\n  hosts: web1\n  vars: { a: x, b: [y, 1], t: "{{ a }}" }\n';
    writeFileSync(path('hosts.yml'), seal(Buffer.from(text), identity, undefined));
    writeFileSync(path('vars.yml'), seal(Buffer.from('c: z\n'), identity, undefined));
    const { vars } = (await loadInventory(path('hosts.yml'))).hosts.get('web1') ?? {};
    assert.ok(vars?.['a'] instanceof Secret);
    assert.equal(JSON.stringify(vars['b']), '["***",1]');
    const extra = await parseExtraVars([`@${path('vars.yml')}`], '/');
    assert.equal((extra.vars['c'] as Secret).reveal(), 'z');
    await useVaultPasswords({ passwordFiles: [path('wrong')] });
    await assert.rejects(loadInventory(path('hosts.yml')), /no vault password decrypts the file/);
  });
});
