import assert from 'node:assert/strict';
import { Redactor } from '../../../lib/util/secrets/redact.ts';
import { secret } from '../../../lib/util/secrets/secret.ts';
import { sh } from '../../../lib/util/sh.ts';

function cleaned(text: string, ...values: string[]): string {
  const redactor = new Redactor();
  for (const value of values) redactor.add(secret(value));
  return redactor.clean(text);
}

describe('Redactor', () => {
  it('removes a secret anywhere in the text', () => {
    assert.equal(cleaned('x hunter2 yhunter2z', 'hunter2'), 'x *** y***z');
    assert.equal(cleaned('nothing here', 'hunter2'), 'nothing here');
  });

  it('removes the whole of a secret that begins or ends with another one', () => {
    const both = ['pass', 'password123', '123word'];
    for (const values of [both, [...both].reverse()]) {
      assert.equal(cleaned('is password123!', ...values), 'is ***!');
    }
  });

  it('removes every line of a long secret, with any line ending', () => {
    const key = '-----BEGIN KEY-----\r\nabcdef\r\nghijkl\n-----END KEY-----\n';
    assert.equal(cleaned('abcdef then ghijkl\r\n', key), '*** then ***\r\n');
  });

  it('finds a secret in the quoting of a shell trace and of JSON', () => {
    const value = 'it\'s "so"\\';
    assert.equal(cleaned(`+ login 'it'\\''s "so"\\'`, value), "+ login '***'");
    assert.equal(cleaned(JSON.stringify({ value }), value), '{"value":"***"}');
  });

  it("finds a secret in Python's texts and bytes", () => {
    assert.equal(cleaned(String.raw`'it\'s "é"\\' b'it\'s "\xc3\xa9"\\'`, 'it\'s "é"\\'), "'***' b'***'");
    assert.equal(cleaned(String.raw`'a"b\\c'`, 'a"b\\c'), "'***'");
  });

  it('learns secrets from the scripts that contain them, quoted or not', () => {
    const redactor = new Redactor();
    redactor.add(...sh`eval ${sh`login ${secret("it's me")}`.quoted()}`.secrets);
    assert.equal(redactor.clean("it's me"), '***');
  });

  it('searches a long text again after it has learned another secret', () => {
    const text = `${'filler '.repeat(1000)}hunter2 Xk3vq9ZpL0aa`;
    const redactor = new Redactor();
    const end = () => redactor.clean(text).slice(7000);
    redactor.learn('unrelated');
    assert.equal(end(), 'hunter2 Xk3vq9ZpL0aa');
    redactor.learnCredential('Xk3vq9ZpL0aa7Tt');
    assert.equal(end(), 'hunter2 ***');
    assert.equal(redactor.clean(text.slice(0, 7007)).slice(7000), 'hunter2');
    redactor.learn('hunter2');
    assert.equal(redactor.clean(text.slice(0, 7007)).slice(7000), '***');
    assert.equal(end(), '*** ***');
  });

  it('does not read a secret as a pattern', () => {
    assert.equal(cleaned('a.*b $& axxb', 'a.*b'), '*** $& axxb');
    assert.equal(cleaned('x', '$&$1'), 'x');
  });

  it('finds short secrets where they stand alone, and ignores single characters', () => {
    assert.equal(cleaned('a cat, a lab and a label', 'a', 'lab', ''), 'a cat, a *** and a label');
    assert.equal(cleaned('-p7! (x-y)', '7!', 'x-y'), '-p7! (***)');
  });

  it('ignores words that every text contains', () => {
    assert.equal(cleaned('true, no, null', 'true', 'no', 'null'), 'true, no, null');
  });

  it('finds a secret in base64 wherever it begins, in URLs, forms and backslashes', () => {
    const value = 'p/w+d: é & "1"';
    for (const before of ['', 'u', 'u:', 'us:']) {
      for (const after of ['', '!', '!!']) {
        const encoded = Buffer.from(`${before}${value}${after}`).toString('base64');
        for (const text of [encoded, encoded.replaceAll('+', '-').replaceAll('/', '_')]) {
          const found = cleaned(text, value);
          assert.match(found, /^\S{0,4}\*\*\*\S{0,6}$/, `${text} became ${found}`);
        }
      }
    }
    for (const text of [
      encodeURIComponent(value),
      encodeURIComponent(value).toLowerCase(),
      new URLSearchParams({ p: value }).toString().slice(2),
      'p/w+d:\\ é\\ \\&\\ \\"1\\"',
      'p/w+d: \\u00e9 & \\"1\\"',
    ])
      assert.equal(cleaned(`<${text}>`, value), '<***>', text);
  });

  it('finds the whole of a long secret in wrapped base64', () => {
    const key = Array.from({ length: 9 }, (_, index) => `line ${index} of a long key`).join('\n');
    const wrapped = Buffer.from(key).toString('base64').replaceAll(/.{76}/g, '$&\n');
    assert.match(cleaned(wrapped, key), /^(?:\*\*\*\n)+\*\*\*$/);
  });

  it('removes secrets that overlap', () => {
    assert.equal(cleaned('x abcdefgh y', 'abcdef', 'efgh'), 'x *** y');
    assert.equal(cleaned('abcdabcd', 'abcd'), '******');
  });

  it('searches a megabyte for a thousand secrets', () => {
    const secrets = Array.from({ length: 1000 }, (_, index) => `secret number ${index}`);
    const redactor = new Redactor();
    redactor.add(...secrets.map((value) => secret(value)));
    const output = 'some output of a host\n'.repeat(50_000);
    assert.equal(redactor.clean(`${output}secret number 999\n`), `${output}***\n`);
  });

  it('keeps quotes that are part of a secret', () => {
    assert.equal(cleaned("'abc'", "'abc'"), '***');
    assert.equal(cleaned('abc', "'abc'"), 'abc');
  });
});
