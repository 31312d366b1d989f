import assert from 'node:assert/strict';
import { type IniSettingWant, iniSetting } from '../../../lib/index.ts';
import { ResourceBook } from '../../../lib/run/predict/resource-book.ts';
import { assessed } from '../../support/decisions.ts';

describe('iniSetting and the dialects of INI files', () => {
  const task = (want: Partial<IniSettingWant>) => iniSetting({ path: '/f', key: 'k', value: 2, ...want });
  const edited = (text: string, want: Partial<IniSettingWant>) =>
    assessed(task(want), `9:81a4:0:0:root:root\n${btoa(text)}`).changes[0]?.text?.after ?? text;
  const [unit, samba, mysql] = [{ path: '/a.service' }, { path: '/etc/samba/smb.conf' }, { path: '/my.cnf' }];
  const some = { exclusive: false };

  const cases: readonly (readonly [string, string, string | RegExp, Partial<IniSettingWant>?])[] = [
    ['replaces a second line with =', 'k = a[b=c]\n  d[e=f]\nz = 1\n', 'k = 2\nz = 1\n'],
    ['replaces the lines below an empty value', 'k =\n  a = 1\n\n  b = 2\nz = 1\n', 'k = 2\n\nz = 1\n'],
    ['replaces a line below the value', 'k = a=1\n    b=2\n', 'k = 2\n'],
    ['does not take such a line for its key', 'a =\n  k = 1\n', 'a =\n  k = 1\nk = 2\n'],
    [
      'refuses a deeper line that may be a setting',
      'k = 1\n\tb = 2\n',
      /line 2 .* may continue the value of k/,
    ],
    ['refuses to be that line', 'b = 1\n\tk = 1\n', /line 2 .* may continue the value of b/],
    ['leaves such a line if it has the value', 'b = 1\n\tk = 2\n', 'b = 1\n\tk = 2\n'],
    ['knows that Samba indents freely', 'k = 1\n\tb = 2\n', 'k = 2\n\tb = 2\n', samba],
    ['knows that MySQL does', 'k = 1\n  skip-networking\n', 'k = 2\n  skip-networking\n', mysql],
    [
      'counts the lines of earlier sections',
      '[a]\nk = 1\n[b]\nK = 1\n[c]\n',
      /line 4 .* has the key K/,
      { section: 'b' },
    ],
    [
      'finds a section again after another one',
      '[b]\nj = 1\n[a]\n[b]\nk = 1\n[c]\nk = 1\n',
      '[b]\nj = 1\n[a]\n[b]\nk = 2\n[c]\nk = 1\n',
      { section: 'b' },
    ],
    [
      'does not take a comment for the section',
      '# [b]\n[a]\nk = 1\n',
      '# [b]\n[a]\nk = 1\n[b]\nk = 2\n',
      { section: 'b' },
    ],
    ['keeps a colon', 'k: a=b\n', 'k: 2\n'],
    ['finds a colon without a space', 'k:1\n', 'k:2\n'],
    ['finds a key with a colon', 'a * : b = 1\n', 'a * : b = 2\n', { key: 'a * : b' }],
    ["follows systemd's backslash", 'k=a \\\nb=c\nz=1\n', 'k = 2\nz=1\n', unit],
    ['follows a backslash before a deeper line', 'k=a \\\n b=c\n', 'k = 2\n'],
    ['refuses another backslash', 'k=C:\\\nz=1\n', /may continue/],
    ['refuses an open quote', 'k = "a\nb"\n', /may continue/],
    ['refuses an open list', 'k = [\n  1,\n]\n', /line 3 .* may continue/],
    ['refuses a key in braces', 'a = {\nk = 1\n}\n', /may continue the value of a/],
    ['edits a key after them', 'a = {\nb = 1\n}\nk = 1\n', 'a = {\nb = 1\n}\nk = 2\n'],
    ['does not cut a value at a comment', 'a = 1\n#k = 1\n  b\n', 'a = 1\n#k = 1\n  b\nk = 2\n'],
    ['refuses the key in other letters', 'K = 1\n', /has the key K/],
    ['refuses a file without =', 'k 1\n', /without '='/],
    ['refuses to take such a key for absent', 'k 1\n', /without '='/, { state: 'absent' }],
    ['indents a new key like the one above it', '  a = 1\nb = 1\n', '  a = 1\nb = 1\nk = 2\n'],
    ['refuses the section in other letters', '[S]\nk = 1\n', /has the section \[S\]/, { section: 's' }],
    ['refuses JSON', '{\n  "k": 1\n}\n', /looks like JSON/],
    ['adds a value to a repeated key', 'k = 1\nz = 1\n', 'k = 1\nk = 2\nz = 1\n', some],
    ['finds one there', 'k = 1\nk=2\n', 'k = 1\nk=2\n', some],
    ['removes only one', 'k = 1\nk=2\n', 'k = 1\n', { ...some, state: 'absent' }],
  ];
  for (const [title, before, after, want = {}] of cases)
    it(title, () => {
      if (after instanceof RegExp) return assert.throws(() => edited(before, want), after);
      assert.deepEqual([edited(before, want), edited(after, want)], [after, after]);
    });

  it('removes no section with subsections, or with a key of another task', () => {
    const gone = iniSetting({ path: '/f', section: 's', state: 'absent' });
    const text = btoa('[s]\na = 1\n[[sub]]\nb = 1\n');
    assert.throws(() => assessed(gone, `9:81a4:0:0:root:root\n${text}`), /line 3 .* a subsection of \[s\]/);
    assert.throws(() => new ResourceBook().add([gone, task({ section: 's' })]), /different states/);
    new ResourceBook().add([gone, task({ section: 't' }), task({ section: 's', state: 'absent' })]);
  });

  it('lets tasks add values to one key, unless another one removes them', () => {
    new ResourceBook().add([task(some), task({ ...some, value: 3 })]);
    for (const other of [task({ value: 3 }), task({ ...some, state: 'absent' })])
      assert.throws(() => new ResourceBook().add([task(some), other]), /different states/);
  });
});
