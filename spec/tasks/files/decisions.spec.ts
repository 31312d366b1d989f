import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { type DirectoryWant, directory } from '../../../lib/tasks/files/directory.ts';
import { file } from '../../../lib/tasks/files/file.ts';
import { Secret } from '../../../lib/util/secrets/secret.ts';
import { assessed, decides, entry, scriptOf } from '../../support/decisions.ts';

const path = '/srv/app';

describe('what directory decides', () => {
  const gone = { path, state: 'absent' } as const;
  const all = { ...gone, recurse: true };
  const there = entry('directory', 0o755);
  const child = () => [file({ path: `${path}/a`, content: '' })];
  const REMOVED = 'directory present → absent';

  decides(
    (want: DirectoryWant) => directory(want),
    [
      ['never removes /', { ...all, path: '/' }, 'full', /refusing to remove/],
      [
        'never removes a directory at the top',
        { ...all, path: '//etc/' },
        'full',
        /refusing to remove \/etc/,
      ],
      ['creates one at the top', { path: '/srv' }, 'absent', 'directory absent → present'],
      ['refuses recurse without a purpose', { path, recurse: true }, there, /recurse needs/],
      ['refuses a wrong mode', { path, mode: '999' }, there, /must be an octal/],
      ['leaves a missing one', all, 'absent', ''],
      ['leaves one without a parent', all, 'orphan', ''],
      ['removes an empty one', gone, 'empty', REMOVED],
      ['keeps contents without recurse', gone, 'full', /not empty/],
      ['keeps what an earlier task puts there', gone, 'empty', /not empty/, child],
      ['removes contents with recurse', all, 'full', REMOVED],
      ['does not remove through a link', all, 'link', /symbolic link/],
      ['does not remove a mount point', all, 'empty\n.', /: \/srv\/app is a mount point/],
      ['does not remove a mount below it', all, 'full\n./data', /: \/srv\/app\/data is a mount point/],
      ['refuses a link to nothing', { path }, 'dangling', /dangling/],
      ['refuses a link into a missing directory', { path }, 'broken', /dangling/],
      ['refuses a file in its place', { path }, entry('file', 0o644), /not a directory/],
      ['leaves one that is right', { path, mode: '0755' }, there, ''],
      ['changes the mode', { path, mode: '0700' }, there, 'mode 0755 → 0700'],
      [
        'knows the mode of an earlier task’s parent',
        { path, mode: '0700' },
        'absent',
        'mode 0755 → 0700',
        child,
      ],
      ['keeps the mode of an existing parent', { path, mode: '0700' }, entry('directory', 0o700), '', child],
      [
        'changes the contents with recurse',
        { path, owner: '0', recurse: true },
        `${there}\n${entry('file', 0o644, 7)}`,
        'owner of contents 7 → 0',
      ],
      ['takes a group for recurse', { path, group: '0', recurse: true }, there, ''],
      ['does not predict new contents', { path, mode: '0755', recurse: true }, there, /not known yet/, child],
    ],
  );

  it('removes contents only with recurse, after another look for mounts', () => {
    assert.match(scriptOf(directory(gone), 'empty'), /^if .* then rmdir -- \S+; fi$/);
    assert.match(
      scriptOf(directory(all), 'full'),
      /^mounted=.*\/srv\/app.*exit 1; fi\nrm -rf -- '?\/srv\/app'?$/s,
    );
  });

  it('opens a new directory to nobody before it has its octal mode', () => {
    const script = (mode?: string) => scriptOf(directory({ path, mode }), 'absent');
    assert.match(script('0750'), /mkdir -p -- '?\/srv'?\).*mkdir -m 0700 .*chmod \S*750/s);
    for (const mode of [undefined, 'g+w'])
      assert.match(script(mode), /^\(umask 022; mkdir -p -- '?\/srv\/app/m);
  });

  it('changes only the attributes of an existing directory, and its contents only with recurse', () => {
    assert.match(scriptOf(directory({ path, mode: '0700' }), there), /^chmod \S+ '?\/srv\/app'?$/);
    assert.match(
      scriptOf(directory({ path, owner: '0', recurse: true }), `${there}\n${entry('file', 0o644, 7)}`),
      /cd '?\/srv\/app'? && find \. .* chown -h/,
    );
  });
});

describe('what file decides', () => {
  const want = { path, content: 'new' };
  const has = (text: string) =>
    [entry('file', 0o644), createHash('sha256').update(text).digest('hex'), btoa(text)].join('\n');

  decides(
    (each: Parameters<typeof file>[0]) => file(each),
    [
      ['removes a file', { path, state: 'absent' }, 'present', 'file present → absent'],
      ['leaves a missing one', { path, state: 'absent' }, 'absent', ''],
      ['does not remove a directory', { path, state: 'absent' }, 'directory', /is a directory/],
      ['creates one', want, 'absent', 'file absent → present'],
      ['needs its parent', want, 'orphan', /doesn't exist/],
      ['does not replace a directory', want, entry('directory', 0o755), /is a directory/],
      ['does not replace a pipe', want, entry('pipe', 0o644), /not a regular file/],
      ['leaves an equal one', want, has('new'), ''],
      ['replaces another text', { ...want, mode: '0600' }, has('old'), 'content; mode 0644 → 0600'],
      ['keeps another text without update', { ...want, update: false }, has('old'), ''],
    ],
  );

  it('shows both texts, if both are known', () => {
    const shown = (stdout: string, more = {}) =>
      assessed(file({ ...want, ...more }), stdout).changes[0]?.text;
    assert.deepEqual(shown(has('old')), { before: 'old', after: 'new', path });
    assert.deepEqual(shown('absent'), { before: '', after: 'new', path });
    assert.equal(shown(has('\0')), undefined);
    assert.equal(shown(has('old'), { content: new Secret('new'), mode: '0640' }), undefined);
  });
});
