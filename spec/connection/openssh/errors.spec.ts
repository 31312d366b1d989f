import assert from 'node:assert/strict';
import { opensshError } from '../../../lib/connection/openssh/errors.ts';

describe('the error when ssh could not log in @ci', () => {
  it('names an expired password', () => {
    const target = { host: 'web1', address: '192.0.2.11' } as Parameters<typeof opensshError>[0];
    const output = 'WARNING: Your password has expired.\nPassword change required but no TTY available.\n';
    assert.equal(opensshError(target, output).what, 'the password of the login user has expired');
  });
});
