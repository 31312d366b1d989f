import assert from 'node:assert/strict';
import { maskLines, maskText } from '../../../../lib/extras/ansible/play/masking.ts';
import { Redactor } from '../../../../lib/util/secrets/redact.ts';

function knowing(...secrets: readonly string[]): Redactor {
  const redactor = new Redactor();
  for (const secret of secrets) redactor.learn(secret);
  return redactor;
}

describe("masking Ansible's output @ci", () => {
  it('keeps the names and counts of a recap, and masks its other text', () => {
    const masked = maskText('prod1 : ok=10 pin=77', knowing('prod', 'ok', '10', '77'), ['ok', '10']);
    assert.equal(masked, '***1 : ok=10 pin=***');
  });

  it('keeps JSON valid, and masks a string that equals a count', () => {
    const text = JSON.stringify({ ok: 10, pin: 77, msg: '10', sesame: 'a "b" \name' }, undefined, 2);
    const masked = maskText(text, knowing('ok', '10', '77', 'sesame', '"b"', 'name'), ['ok', '10']);
    assert.deepEqual(JSON.parse(masked), { ok: 10, pin: '***', msg: '***', '***': 'a *** \name' });
  });

  it('masks each line of JSON, and a secret that is JSON itself', () => {
    const secret = '{"user": "ann", "key": "sesame"}';
    assert.equal(maskLines(`{"n": 77}\n\n ${secret}\n`, knowing(secret, '77')), '{"n": "***"}\n\n ***\n');
  });
});
