import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { replace } from '../../../lib/index.ts';
import { describeChanges } from '../../../lib/report/text/changes.ts';
import { emptyFolder, meetContract, runHere, textCases } from '../../support/local-contract.ts';

describe('replace', () => {
  const root = emptyFolder();
  const path = `${root}/f`;
  const x = { path, match: 'x', with: 'y' };

  meetContract(
    root,
    textCases(path, [
      [
        'replaces all matches, and keeps other bytes',
        'a=1\r\n\\351\n a=2',
        replace({ path, match: /^\s*a=(.*)$/, with: 'b=\\1\\t$&' }),
        'b=1\t$&\r\n\\351\nb=2\t$&',
      ],
      [
        'sees no empty line within CRLF',
        'a\r\n\r\nb',
        replace({ path, match: '^$', with: '#' }),
        'a\r\n#\r\nb',
      ],
      ['stays between after and before', 'x<\nx>x>', replace({ ...x, after: '<', before: '>' }), 'x<\ny>x>'],
      ['stays before the last match of before', 'x>x>x', replace({ ...x, before: '>' }), 'y>y>x'],
      ['fails without the place', 'x', replace({ ...x, after: '<' }), /"after" does not match/],
      [
        'refuses to grow the file in each run',
        'x',
        replace({ ...x, with: 'xx' }),
        /a second run would change/,
      ],
      ['needs the file', undefined, replace(x), /doesn't exist/],
    ]),
  );

  it('refuses $1 where it may mean a group', () => {
    assert.throws(() => replace({ path, match: /(a)/, with: '$1' }), /for the group/);
    assert.doesNotThrow(() => replace({ path, match: /a/, with: '$1' }));
  });
});

describe('the report of replace', () => {
  const root = emptyFolder();
  for (const [name, text, match, mode, report] of [
    ['new lines', 'a nullok\nb nullok\n', ' nullok', 0o644, 'content: a nullok → a, line: b nullok → b'],
    ['deleted lines', 'a\nb\nc\n', '[ab]\n', 0o644, 'content a → none, line b → removed'],
    ['no value of a private file', 'a x nullok\n', ' nullok', 0o600, 'content: a … → rewritten'],
    ['no password', 'password=old-4711\n', 'password=', 0o644, 'content password=*** → rewritten'],
  ] as const)
    it(`names ${name}`, async () => {
      const path = `${root}/${name}`;
      writeFileSync(path, text, { mode });
      const { tasks } = await runHere([replace({ path, match, with: '' })]);
      assert.equal(describeChanges(tasks[0]?.changes ?? []), report);
    });
});
