import assert from 'node:assert/strict';
import { readPayload } from '../../lib/testing/sent-payload.ts';

describe('a batch that a scripted host receives @ci', () => {
  const rest = ` | timeout -k 10 30 sh; printf 'over %s\\n' MARK "$?"`;

  it('is read with every way of quoting', () => {
    const payload = `printf '%s' 'frame 0 here id;\nframe 1 as app '\\''a b'\\''\\c\n'${rest}`;
    assert.deepEqual(readPayload(payload), {
      mark: 'MARK',
      limit: 30,
      parts: [
        { id: '0', as: undefined, code: 'id' },
        { id: '1', as: 'app', code: 'a bc' },
      ],
    });
  });

  it('is refused if it is something else', () => {
    assert.throws(() => readPayload('uptime'), /^Error: not a batch: uptime$/);
    assert.throws(() => readPayload("printf '%s' x"), /not a batch/);
    assert.throws(() => readPayload("printf '%s' 'x"), /unclosed quote: 'x/);
  });
});
