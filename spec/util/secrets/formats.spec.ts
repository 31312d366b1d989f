import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { parse } from 'yaml';
import { DeferredSecret, secret, secretEnv, secretJoin, secretJson, secretYaml } from '../../../lib/index.ts';
import { oddTexts } from '../../support/odd-text.ts';

describe('texts with several secrets', () => {
  const texts = oddTexts(300);
  const data = <T>(wrap: (text: string) => T) => ({
    no: [1.5, true, null],
    items: texts.map((text) => ({ value: wrap(text) })),
  });
  const withSecrets = data((text) => secret(text));

  it('keep every value in JSON', () => {
    assert.deepEqual(JSON.parse(secretJson(withSecrets).reveal()), data(String));
  });

  for (const version of ['1.1', '1.2'] as const)
    it(`keep every value in YAML ${version}`, () => {
      assert.deepEqual(parse(secretYaml(withSecrets).reveal(), { version }), data(String));
    });

  for (const shell of ['sh', 'bash'])
    it(`keep every value in an env file that ${shell} reads`, () => {
      const values = texts.filter((text) => !text.includes('\0'));
      const env = secretEnv(Object.fromEntries(values.map((text, index) => [`V${index}`, secret(text)])));
      const input = `${env.reveal()}printf '%s\\0' ${values.map((_, index) => `"$V${index}"`).join(' ')}`;
      assert.deepEqual(execFileSync(shell, { input, encoding: 'utf8' }).split('\0').slice(0, -1), values);
    });

  it('are joined with the separator', () => {
    assert.equal(secretJoin(['ann', secret('hunter-1'), 5], ':').reveal(), 'ann:hunter-1:5');
  });

  it('read no secret before they are used', () => {
    const unread = new DeferredSecret({
      read: () => assert.fail('read'),
      readNow: () => assert.fail('read'),
    });
    const joined = secretJoin([secretJson([unread]), secretYaml([unread]), secretEnv({ A: unread })]);
    assert.throws(() => joined.reveal(), /read/);
  });

  const WRONG: readonly (readonly [make: () => unknown, message: RegExp])[] = [
    [() => secretJson({ a: [new Map()] }), /a\.0 in secretJson is of type Map/],
    [() => secretYaml({ a: Number.NaN }), /a in secretYaml is NaN/],
    [() => secretJoin([undefined as never]), /item 0 of secretJoin is undefined/],
    [() => secretEnv({ 'A B': '' }), /"A B" in secretEnv is not a variable name/],
    [() => secretEnv({ A: secret('\0') }).reveal(), /A in secretEnv contains a NUL/],
  ];
  for (const [make, message] of WRONG) it(`say: ${message.source}`, () => assert.throws(make, message));
});
