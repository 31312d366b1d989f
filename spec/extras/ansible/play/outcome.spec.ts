import assert from 'node:assert/strict';
import type { Result, ResultMessage } from '../../../../lib/extras/ansible/play/messages.ts';
import { messagesOf, outcomeOf } from '../../../../lib/extras/ansible/play/outcome.ts';

const TASK = {
  host: 'h',
  id: '1',
  role: 0,
  title: 't',
  tags: [],
  isHandler: false,
  isReal: false,
  pendingHandlers: [],
};
const RUN = { check: false, drift: false };
const item = (label: unknown, more: Result) => ({ ansible_loop_var: 'item', item: label, ...more });

function message(status: ResultMessage['status'], result: Result, action = 'thing'): ResultMessage {
  return { ...TASK, status, result, action };
}

describe('a result of Ansible @ci', () => {
  it('is a failure if the host is unreachable', () => {
    assert.equal(outcomeOf(message('unreachable', {}), RUN).status, 'failed');
  });

  it('is unknown for a command that check mode skips', () => {
    assert.equal(outcomeOf(message('skipped', {}, 'raw'), { ...RUN, check: true }).status, 'unknown');
  });

  for (const [cause, more, expected] of [
    ['check mode', {}, 'unknown'],
    ['a condition', { skip_reason: 'Conditional result was False' }, 'skipped'],
    ['creates', { msg: '/a exists, matching creates option' }, 'skipped'],
  ] as const)
    it(`is ${expected} for a loop of commands that ${cause} skips`, () => {
      const given = message('skipped', { results: [item(1, { skipped: true, ...more })] }, 'script');
      assert.equal(outcomeOf(given, { ...RUN, check: true }).status, expected);
    });

  it('prints a field of ansible_loop that debug names', () => {
    const results = [item('x', { ansible_loop: { index: 1 }, 'ansible_loop.index': 1 })];
    const [text = ''] = messagesOf(message('ok', { results }, 'debug'));
    assert.deepEqual(JSON.parse(text), { item: 'x', 'ansible_loop.index': 1 });
  });

  it('has the changes of its items', () => {
    const results = [
      item(1, {
        changed: true,
        diff: { before: { path: '/a', mode: '0644' }, after: { path: '/a', mode: '0600' } },
      }),
      item(2, { changed: false, diff: { before: 'x', after: 'y' } }),
      item(3, { changed: true, diff: [{ before: 'a\n', after: 'b\n', before_header: '/b (content)' }, {}] }),
      item(4, { changed: true, diff: { prepared: 'installs jq' } }),
    ];
    assert.deepEqual(outcomeOf(message('ok', { changed: true, results }), RUN).changes, [
      { what: 'item 1' },
      { what: 'mode', from: '0644', to: '0600' },
      { what: 'item 3' },
      { what: 'content', text: { before: 'a\n', after: 'b\n', path: '/b' } },
      { what: 'item 4' },
      { what: 'content', text: { before: '', after: 'installs jq' } },
    ]);
  });

  it('names the items that have failed, with their output', () => {
    const results = [
      item('a', { msg: 'fine' }),
      item({ n: 1 }, { failed: true, msg: 'non-zero return code', rc: 3, stderr: 'no such file\n' }),
      item('secret', { failed: true, _ansible_item_label: 'c', failed_when_result: true, rc: 0 }),
    ];
    const { error } = outcomeOf(message('failed', { msg: 'One or more items failed', results }), RUN);
    assert.equal(error?.what, 'item {"n":1}: non-zero return code (exit code 3)');
    assert.equal(error?.why, 'no such file\nitem c: failed_when is true');
  });

  it('is a real change in check mode with check_mode: false', () => {
    const given = { ...message('ok', { changed: true }), isReal: true };
    assert.equal(outcomeOf(given, { ...RUN, check: true }).status, 'changed');
  });

  it('names the assertion that has failed', () => {
    assert.equal(outcomeOf(message('failed', { assertion: 'port > 0' }), RUN).error?.why, 'port > 0');
  });

  it('names an unreachable item', () => {
    const results = [item('db', { unreachable: true, msg: 'timeout' })];
    assert.equal(outcomeOf(message('unreachable', { results }), RUN).error?.what, 'item db: timeout');
  });

  it('says why facts could not be gathered', () => {
    const setup = { failed: true, msg: 'set the interpreter', rc: 127, module_stderr: 'python3: not found' };
    const { error } = outcomeOf(message('failed', { msg: 'failed', failed_modules: { setup } }), RUN);
    assert.deepEqual(
      [error?.what, error?.why],
      ['set the interpreter (exit code 127)', 'python3: not found'],
    );
  });

  it('is counted as not checked if drift has skipped a command', () => {
    const { reason = '' } = outcomeOf(message('skipped', {}, 'raw'), { check: true, drift: true });
    assert.match(reason, /^not checked: /);
  });

  it('is unknown if check mode has skipped it, but an action has no drift', () => {
    const blind = { msg: 'remote module (thing) does not support check mode', skipped: true };
    const statusOf = (given: ResultMessage, drift = false) => outcomeOf(given, { check: true, drift }).status;
    assert.equal(statusOf(message('skipped', blind)), 'unknown');
    assert.equal(statusOf(message('skipped', blind), true), 'unknown');
    assert.equal(statusOf(message('ok', { results: [item(1, blind), item(2, {})] })), 'unknown');
    assert.equal(statusOf(message('skipped', {}, 'raw'), true), 'skipped');
    assert.equal(
      statusOf(message('skipped', { skip_reason: 'Conditional result was False' }, 'raw')),
      'skipped',
    );
  });

  it('prints the messages of debug, unless no_log hides them', () => {
    const results = [item(1, { msg: 'one' }), item(2, { skipped: true }), item(3, { msg: null })];
    assert.deepEqual(messagesOf(message('ok', { results }, 'debug')), ['one', '']);
    assert.deepEqual(messagesOf(message('ok', { port: 80, changed: false }, 'debug')), [
      '{\n  "port": 80\n}',
    ]);
    assert.deepEqual(messagesOf(message('ok', { censored: 'hidden' }, 'debug')), []);
  });
});
