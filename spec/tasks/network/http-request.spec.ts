import assert from 'node:assert/strict';
import { type HttpWant, http, secret } from '../../../lib/index.ts';
import { parseResponse } from '../../../lib/tasks/network/http-request.ts';

describe('the arguments of http', () => {
  const url = 'https://example.org/';
  const wrong: readonly (readonly [string, HttpWant, RegExp])[] = [
    [
      'another protocol, without showing a secret URL',
      { url: secret('ftp://token') },
      /GET \*\*\*: this is not an http/,
    ],
    ['two bodies', { url, method: 'POST', body: '', json: {} }, /only one of body, json and form/],
    ['a password without a user', { url, password: 'a' }, /a password, but no user/],
    ['no time', { url, timeout: 0 }, /timeout .* above 0/],
    ['a relative certificate', { url, ca: 'ca.pem' }, /absolute/],
  ];
  for (const [what, want, error] of wrong)
    it(`are refused with ${what}`, () => assert.throws(() => http(want), error));
});

describe('a response in an unknown encoding', () => {
  it('names the argument that accepts it', () => {
    const reply = { code: 0, stdout: '\nstatus 200, exit 61', stderr: 'curl: (61) Unknown.' };
    assert.match(String(parseResponse(reply)), /Unknown\. .* decompress: false/);
  });
});
