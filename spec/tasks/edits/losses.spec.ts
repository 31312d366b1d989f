import assert from 'node:assert/strict';
import { cron, iniSetting, line, replace, secret, type Task, textBlock } from '../../../lib/index.ts';
import { describeChange } from '../../../lib/run/converge/outcome.ts';
import { inNewScope } from '../../../lib/util/run-scope.ts';
import { announce } from '../../../lib/util/secrets/secret.ts';
import { assessed } from '../../support/decisions.ts';

describe('what an edit removes', () => {
  const path = '/f';
  const told = (task: Task, text: string, mode = '81a4') =>
    assessed(task, `9:${mode}:0:0:root:root\n${btoa(text)}`).changes.map(({ from }) => from);

  it('is named by every type, line by line', () => {
    assert.deepEqual(told(line({ path, match: '^a', line: 'a 2' }), 'a 1\nb\n'), ['a 1']);
    assert.deepEqual(told(line({ path, match: '^a', state: 'absent' }), 'a 1\nb\na 2\n'), ['a 1', 'a 2']);
    assert.deepEqual(told(replace({ path, match: '1', with: '2' }), 'a 1\nb\n'), ['a 1']);
    assert.deepEqual(told(iniSetting({ path, key: 'a', value: 2 }), 'a = 1\na = 2\n'), ['a = 1']);
    const block = textBlock({ path, marker: '# {mark}', content: 'new' });
    assert.deepEqual(told(block, '# BEGIN\nmine\n\n# END\n'), ['mine']);
    const [change] = assessed(cron({ name: 'MAILTO', value: 'b' }), btoa('MAILTO=a\n')).changes;
    assert.match(change ? describeChange(change) : '', /MAILTO= …/);
  });

  it('is named although an equal line stays elsewhere', () => {
    const setting = iniSetting({ path, section: 't', key: 'k', value: 2 });
    assert.deepEqual(told(setting, '[s]\nk = 1\n[t]\nk = 1\nk = 2\n'), ['k = 1']);
    const first = line({ path, match: '^a', line: 'a 2', firstMatch: true, secret: true });
    assert.deepEqual(told(first, 'a 1\nb\na 1\n'), ['number 1']);
    assert.deepEqual(told(replace({ path, match: 'a\nb\n', with: 'b\na\n' }), 'a\nb\n'), [undefined]);
  });

  it('hides a line that gives way to a known secret in plain text', () => {
    const token = 'a-token-of-this-spec';
    inNewScope(() => {
      announce(token);
      assert.deepEqual(told(line({ path, match: '^pin', line: `pin ${token}` }), 'pin old\n'), ['pin …']);
    });
  });

  it('is counted if it is much', () => {
    const text = Array.from({ length: 30 }, (_, at) => `a${at}\n`).join('');
    assert.equal(told(line({ path, match: '^a', state: 'absent' }), text).at(-1), 'and 4 more');
  });

  it('shows no old secret', () => {
    const gone = line({ path, match: 'old', state: 'absent' });
    assert.deepEqual(told(gone, 'password = old\n'), ['password = ***']);
    assert.deepEqual(told(gone, 'pin: old\nold\n', '8180'), ['pin: …', 'number 2']);
    assert.deepEqual(told(line({ path, match: 'old', line: secret('brand-new') }), 'pin old\n'), [
      'number 1',
    ]);
  });
});
