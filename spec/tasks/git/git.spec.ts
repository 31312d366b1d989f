import assert from 'node:assert/strict';
import { type GitWant, git, lines, type Script, sh } from '../../../lib/index.ts';
import { FIRST_COMMIT, makeRemote } from '../../support/git-remote.ts';
import { emptyFolder, meetContract } from '../../support/local-contract.ts';

describe('git', () => {
  const root = emptyFolder();
  const [remote, path] = [`${root}/remote`, `${root}/my app`];
  const repo = `file://${remote}`;
  const clone = sh`git clone -q ${repo} ${path}`;
  const inClone = (script: Script) => sh`${clone}; cd ${path}; ${script}`;

  /** The result is the text of the file, the branch and the number of commits; or an error. */
  const cases: readonly (readonly [string, Script, Partial<GitWant>, string | RegExp])[] = [
    ['clones the default branch', sh`:`, {}, '2 main 2'],
    ['clones only an annotated tag (ansible#7340, #21316)', sh`:`, { ref: 'v1', depth: 1 }, '1 HEAD 1'],
    ['clones only a commit', sh`mkdir ${path}`, { ref: FIRST_COMMIT, depth: 1 }, '1 HEAD 1'],
    [
      'finds a short commit from a shallow clone',
      sh`${clone} --depth 1`,
      { ref: FIRST_COMMIT.slice(0, 8) },
      '1 HEAD 1',
    ],
    ['stays shallow (ansible#14954)', sh`${clone} --depth 1; commit 4`, { depth: 1 }, '4 main 1'],
    ['follows a forced push', sh`${clone}; git reset -q --hard v1; commit 4`, { ref: 'main' }, '4 main 2'],
    [
      'follows a moved tag (ansible#21899)',
      sh`${clone} -b v1; git tag -f v1 next`,
      { ref: 'v1' },
      '3 HEAD 3',
    ],
    [
      'switches to a branch at the same commit (ansible-modules-core#527)',
      clone,
      { ref: 'same', repo: `${remote}/.git` },
      '2 same 2',
    ],
    ['leaves a clone without update', sh`${clone}; rm -rf .git`, { ref: 'next', update: false }, '2 main 2'],
    ['keeps local changes', inClone(sh`echo 9 >f`), { ref: 'next' }, /local changes in f/],
    ['keeps local commits (ansible#83367)', inClone(sh`commit 9`), {}, /local commits in refs\/heads\/main/],
    [
      'discards both with force',
      inClone(sh`git checkout -q --detach; commit 8; echo 9 >f`),
      { force: true },
      '2 main 2',
    ],
    [
      'refuses a folder with other files',
      sh`mkdir ${path}; touch ${path}/x`,
      { force: true },
      /neither empty nor a clone/,
    ],
    ['names a missing ref', sh`:`, { ref: 'v9' }, /has no branch or tag v9/],
  ];
  meetContract(root, [
    ...cases.map(([title, given, want, result]) => ({
      title,
      given: lines(makeRemote(remote), given),
      tasks: git({ repo, path, ...want }),
      ...(result instanceof RegExp
        ? { refused: result }
        : {
            shows: [
              sh`cd ${path}; echo $(cat f; git rev-parse --abbrev-ref HEAD; git rev-list --count HEAD)`,
              result,
            ] as const,
            changes: [`content ${path}*`],
          }),
    })),
    {
      title: 'takes a path for its file URL',
      given: lines(makeRemote(remote), clone),
      tasks: git({ repo: remote, path }),
    },
    {
      title: 'leaves nothing of a failed clone',
      given: makeRemote(remote),
      tasks: git({ repo, path, ref: 'abcdef0' }),
      fails: /has no commit abcdef0/,
    },
  ]);

  it('refuses invalid arguments', () => {
    assert.throws(() => git({ repo: 'https://u:pw@example.org/r', path }), /use user and password/);
    assert.throws(() => git({ repo: '--help', path }), /neither a URL/);
    assert.throws(() => git({ repo, path, ref: '-f' }), /not the name/);
    assert.throws(() => git({ repo, path, user: 'app' }), /give the task as/);
  });
});
