import assert from 'node:assert/strict';
import { file } from '../../../lib/tasks/files/file.ts';
import { newEntry } from '../../../lib/tasks/files/support/entry.ts';
import { type ArchiveWant, archive } from '../../../lib/tasks/transfers/archive.ts';
import { compare } from '../../../lib/tasks/transfers/tree/compare.ts';
import type { SourceEntry } from '../../../lib/tasks/transfers/tree/source.ts';
import type { TreeWant } from '../../../lib/tasks/transfers/tree/want.ts';
import { decides, entry } from '../../support/decisions.ts';

describe('what archive decides @ci', () => {
  const [sha256, old] = ['a'.repeat(64), 'b'.repeat(64)];
  const folder = entry('directory', 0o755);
  const [FIRST, NEXT] = ['archive absent → aaaaaaaaaaaa', 'archive bbbbbbbbbbbb → aaaaaaaaaaaa'];
  const onHost = (path: string) => ({ source: { onHost: path } });
  const child = () => [file({ path: '/opt/app/a', content: '' })];

  decides(
    (want: Partial<ArchiveWant>) =>
      archive({ source: { url: 'https://example.org/a.tgz' }, sha256, to: '/opt/app', ...want }),
    [
      ['never replaces /', { to: '//', force: true }, folder, /can't be unpacked/],
      ['does not delete its own source', onHost('/opt/app/a.tgz'), folder, /would be deleted/],
      ['takes a source beside it', onHost('/opt/app.tgz'), `source ${sha256} 644\nabsent`, FIRST],
      ['needs no source for what is unpacked', onHost('/opt/app.tgz'), `${folder}\nfull\n${sha256}`, ''],
      ['refuses a wrong mode', { mode: '999' }, folder, /must be an octal/],
      ['refuses a wrong checksum', { sha256: 'a' }, folder, /sha256/],
      ['refuses to write elsewhere', { args: ['-C/'] }, folder, /can't have -C/],
      ['refuses a link to nothing', {}, 'dangling', /dangling/],
      ['refuses a link into a missing directory', {}, 'broken', /dangling/],
      ['does not replace a file', { force: true }, entry('file', 0o644), /not a directory/],
      ['fills an empty directory', {}, `${folder}\nempty\n`, FIRST],
      ['keeps foreign files', {}, `${folder}\nfull\n`, /set force/],
      ['keeps the files of an earlier task', {}, 'absent', /set force/, child],
      ['replaces foreign files with force', { force: true }, `${folder}\nfull\n`, FIRST],
      ['replaces another archive', {}, `${folder}\nfull\n${old}`, NEXT],
      [
        'only changes the mode of its own',
        { mode: '0700' },
        `${folder}\nfull\n${sha256}`,
        'mode 0755 → 0700',
      ],
      ['fills a mount point', {}, `${folder}\nfull\n${old}\n.`, NEXT],
      [
        'keeps a mount below it',
        { force: true },
        `${folder}\nfull\n${old}\n.\n./data`,
        /app\/data is a mount/,
      ],
    ],
  );
});

describe('what tree decides @ci', () => {
  /** `a/` is a directory, `a@` a link, and `a=text` a file. */
  const entries = (words: string): readonly SourceEntry[] => [
    { name: '.', type: 'directory', size: 0, mode: 0o755 },
    ...(words.match(/\S+/g) ?? []).map((word): SourceEntry => {
      const [name, content = ''] = word.replace(/[/@]$/, '').split('=');
      const type = word.endsWith('/') ? 'directory' : word.endsWith('@') ? 'link' : 'file';
      return { name: `./${name}`, type, content, size: 0, mode: 0o644 };
    }),
  ];

  /** `-` removes, `!` removes first, `+` writes, and `~` changes attributes. */
  function decided(source: string, host: string, want: Partial<TreeWant>, mounts: readonly string[] = []) {
    const there = entries(host);
    const found = new Map(there.map((each) => [each.name, { ...each, entry: newEntry('file', 0o644) }]));
    const listed = new Map(there.map(({ name, type }) => [name, type === 'directory']));
    const state = { found, listed, mounts, hasTar: true };
    const { removals, updates } = compare(state, { source: '/s', path: '/www', ...want }, entries(source));
    return [
      ...removals.map(({ name, isInTheWay }) => `${isInTheWay ? '!' : '-'}${name.slice(2)}`),
      ...updates.map(
        ({ wanted, isWritten, attributes }) =>
          `${isWritten ? '+' : ''}${'~'.repeat(attributes.length)}${wanted.name.slice(2)}`,
      ),
    ].join(' ');
  }

  const purge = { delete: true };
  const CASES: readonly (readonly [string, Parameters<typeof decided>, string | RegExp])[] = [
    ['leaves what is equal', ['d/ d/a=1', 'd/ d/a=1', purge], ''],
    ['writes what differs or is missing', ['a=1 b=1 d/', 'a=2', {}], '+a +b +d'],
    ['changes only attributes', ['a=1', 'a=1', { mode: '0600' }], '~a'],
    ['keeps other files without delete', ['', 'a d/', {}], ''],
    [
      'removes each directory after its contents',
      ['b', 'd/e/ a b d/ d/e/f c', purge],
      '-d/e/f -d/e -d -c -a',
    ],
    [
      'spares what is excluded, and its parents',
      ['', 'd/ d/a.log d/b', { ...purge, exclude: '*.log' }],
      '-d/b',
    ],
    ['spares mounts, and their parents', ['', 'd/ d/m/ d/b', purge, ['./d/m']], '-d/b'],
    ['replaces a link by a file', ['a=1', 'a@', {}], '+a'],
    ['keeps a directory that is in the way', ['a=1', 'a/', {}], /www\/a is not a file/],
    ['keeps a file that is in the way', ['a/', 'a=1', {}], /www\/a is not a directory/],
    ['first removes what is in the way', ['a=1', 'a/ a/b c', purge], '-c !a/b !a +a'],
    [
      'keeps a mount that is in the way',
      ['a=1', 'a/ a/m/', purge, ['./a/m']],
      /an excluded path or a mount point/,
    ],
    ['trusts nothing behind a replaced link', ['d/ d/a=1', 'd@ d/a=1', purge], '!d +d +d/a'],
  ];
  for (const [title, given, expected] of CASES)
    it(title, () => {
      if (expected instanceof RegExp) assert.throws(() => decided(...given), expected);
      else assert.equal(decided(...given), expected);
    });
});
