import { type GitWant, git } from '../../../lib/tasks/git/git.ts';
import { decides } from '../../support/decisions.ts';

describe('what git decides', () => {
  const [one, two] = ['1'.repeat(12).padEnd(40, 'a'), '2'.repeat(40)];
  const MOVE = 'commit 111111111111 → 222222222222';
  /** A clone at the first commit. Rows of the same kind hide the later defaults. */
  const clone = (remote: string, ...rows: readonly string[]) =>
    [...rows, 'origin /repo', `head ${one}`, 'branch refs/heads/main', `${remote}\trefs/heads/main`].join(
      '\n',
    );
  const force = { force: true };
  const [MAIN, DETACHED] = ['unpushed refs/heads/main', 'branch HEAD'];

  decides(
    (want: Partial<GitWant>) => git({ repo: '/repo', path: '/srv/shop', ref: 'main', ...want }),
    [
      ['clones', {}, `${two}\trefs/heads/main`, 'commit absent → 222222222222'],
      ['leaves a current clone', {}, clone(one), ''],
      ['takes an abbreviated commit', { ref: '1111111' }, clone(two), ''],
      ['leaves any clone without update', { update: false }, clone(two, 'modified a'), ''],
      ['follows the remote', {}, clone(two), MOVE],
      ['switches the branch', {}, clone(one, 'branch refs/heads/old'), 'branch old → main'],
      ['leaves a detached head', {}, clone(one, DETACHED), 'branch detached → main'],
      ['takes a path as a URL', {}, clone(one, 'origin file:///repo'), ''],
      [
        'hides the login of an old origin',
        {},
        clone(one, 'origin https://a:b@c/d'),
        'origin https://***@c/d → /repo',
      ],
      [
        'adds a missing origin',
        {},
        `head ${one}\nbranch refs/heads/main\n${one}\trefs/heads/main`,
        'origin /repo',
      ],
      ['keeps local changes', {}, clone(one, 'modified a'), /local changes in a: /],
      [
        'discards them with force',
        force,
        clone(one, 'modified a', 'modified b'),
        'local changes a, b → discarded',
      ],
      [
        'keeps the commits of a branch that moves',
        {},
        clone(two, MAIN),
        /local commits in refs\/heads\/main/,
      ],
      ['keeps the commits of a branch that it switches to', {}, clone(one, DETACHED, MAIN), /local commits/],
      ['leaves the commits of a branch that stays', {}, clone(one, MAIN), ''],
      ['leaves the commits of other branches', {}, clone(two, 'unpushed refs/heads/old'), MOVE],
      [
        'keeps the commits of a detached head',
        { ref: two },
        clone(two, DETACHED, 'unpushed HEAD'),
        /commits in HEAD/,
      ],
      ['leaves those of a head that stays', { ref: one }, clone(two, DETACHED, 'unpushed HEAD'), ''],
      [
        'discards commits with force',
        force,
        clone(two, MAIN),
        `${MOVE}; local commits refs/heads/main → discarded`,
      ],
      ['updates submodules', {}, clone(one, 'submodule s'), 'submodules updated'],
      ['keeps the commits of a submodule', {}, clone(one, 'submodule-unpushed s'), /local commits in s/],
      ['leaves changes in a submodule to git', {}, clone(two, 'submodule-modified s/a'), MOVE],
      ['leaves them if nothing else differs', force, clone(one, 'submodule-modified s/a'), ''],
      [
        'ignores submodules if asked to',
        { ...force, submodules: false },
        clone(two, 'submodule s', 'submodule-unpushed s', 'submodule-modified s/a'),
        MOVE,
      ],
      ...(
        [
          [clone(two), `${MOVE}; local changes s/a`],
          [clone(one, DETACHED), 'branch detached → main; local changes s/a'],
          [clone(one, 'submodule s'), 'submodules updated; local changes s/a'],
          [clone(one, 'modified a'), 'local changes a, s/a'],
        ] as const
      ).map(
        ([host, changes]) =>
          [
            `names all that force discards: ${changes}`,
            force,
            `${host}\nsubmodule-modified s/a`,
            `${changes} → discarded`,
          ] as const,
      ),
    ],
  );
});
