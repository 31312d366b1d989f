import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatError, inputError, PlayError } from '../../../lib/util/errors.ts';
import { excerpt } from '../../../lib/util/text/excerpt.ts';

describe('excerpt', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'excerpt-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  function written(text: string, name = 'hosts.yml'): string {
    const file = join(folder, name);
    writeFileSync(file, text);
    return file;
  }

  it('shows the line with a caret below the column', () => {
    const file = written('all:\n  hosts:\n    web1: { prot: 22 }\n');
    assert.equal(excerpt({ file, line: 3, column: 13 }), '3 |     web1: { prot: 22 }\n  |             ^');
  });

  it('is part of errors in what the user wrote', () => {
    const file = written('a:\n  b: 1\n');
    const where = { file, line: 2, column: 3 };
    assert.equal(
      formatError(inputError('no', { where, next: 'yes' })),
      `no\n  at: ${file}:2:3\n       2 |   b: 1\n         |   ^\n  next: yes`,
    );
    assert.equal(formatError(new PlayError({ kind: 'failed', what: 'no', where })), `no\n  at: ${file}:2:3`);
  });

  it('is missing for a place that is no line of a text file', () => {
    const file = written('a: 1\n\n');
    for (const place of [
      {},
      { file },
      { file, line: 1 },
      { file, line: 2, column: 1 },
      { file, line: 9, column: 1 },
      { file: '-e "{…}"', line: 1, column: 1 },
      { file: folder, line: 1, column: 1 },
      { file: written('$ANSIBLE_VAULT;1.1;AES256\n6162\n', 'vault.yml'), line: 2, column: 1 },
    ])
      assert.equal(excerpt(place), undefined);
    const script = written('#!/bin/sh\necho\n', 'hosts');
    assert.ok(excerpt({ file: script, line: 2, column: 1 }));
    chmodSync(script, 0o755);
    assert.equal(excerpt({ file: script, line: 2, column: 1 }), undefined);
  });

  it('cuts a long line around the column', () => {
    const file = written(`a: ${'x'.repeat(300)}Y${'z'.repeat(300)}`);
    const [line = '', caret = ''] = excerpt({ file, line: 1, column: 304 })?.split('\n') ?? [];
    assert.ok(line.length < 110);
    assert.equal(line.charAt(caret.indexOf('^')), 'Y');
    assert.match(line, /^1 \| …x/);
  });

  it('puts the caret below wide characters, and shows no control characters', () => {
    const file = written('名字: x\n\ta: \u001b[31mred\n');
    assert.equal(excerpt({ file, line: 1, column: 5 }), '1 | 名字: x\n  | \u3000\u3000  ^');
    assert.equal(excerpt({ file, line: 2, column: 2 }), '2 |  a: ·[31mred\n  |  ^');
  });

  it('masks values that may be secret', () => {
    const text = `all:
  vars:
    db_password: "hunter2" hunter3
    login: { token: hunter2, user: joe }
    url: https://joe:hunter2@example.org/x
    passwords:
      alice: hunter2
      - hunter2
    private_key: |
      BEGIN: hunter2
      hunter2=
    ansible_ssh_pass hunter2
    ansible_ssh_private_key_file: id_rsa
    api-key=hunter2
    admin_password: "a
hunter2"
    port: 22
`;
    const file = written(text);
    const shown = text
      .split('\n')
      .flatMap((_, index) => excerpt({ file, line: index + 1, column: 30 })?.split('\n')[0] ?? []);
    assert.doesNotMatch(shown.join('\n'), /hunter/);
    assert.equal(shown[2], '3 |     db_password: ***');
    assert.equal(shown[4], '5 |     url: https://joe:***@example.org/x');
    assert.equal(shown[6], '7 |       alice: ***');
    assert.equal(shown[12], '13 |     ansible_ssh_private_key_file: id_rsa');
    assert.equal(shown[16], '17 |     port: 22');
    const code = written(
      "const login = {\n  password: 'hunter2',\n  token:\n    'hunter2',\n  port: 22,\n};",
      'a.ts',
    );
    const lines = [2, 4, 5].map((line) => excerpt({ file: code, line, column: 3 })?.split('\n')[0]);
    assert.deepEqual(lines, ['2 |   password: ***', '4 |     ***', '5 |   port: 22,']);
  });

  it('points at the beginning of a masked value', () => {
    const file = written('password: "a" hunter2\n');
    assert.equal(excerpt({ file, line: 1, column: 15 }), '1 | password: ***\n  |           ^');
  });
});
