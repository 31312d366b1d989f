import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { type GitWant, git, lines, type Script, sh } from '../../../lib/index.ts';
import { FIRST_COMMIT, makeRemote } from '../../support/git-remote.ts';
import { emptyFolder, meetContract, runHere, statuses } from '../../support/local-contract.ts';

describe('git @full', () => {
  const root = emptyFolder();
  const [remote, path] = [`${root}/remote`, `${root}/my app`];
  const repo = `file://${remote}`;
  const clone = sh`git clone -q ${repo} ${path}`;
  const inClone = (script: Script) => sh`${clone}; cd ${path}; ${script}`;

  /** The result is the text of the file, the branch and the number of commits; or an error. */
  const cases: readonly (readonly [string, Script, Partial<GitWant>, string | RegExp])[] = [
    ['clones the default branch @ci', sh`:`, {}, '2 main 2'],
    ['clones only an annotated tag (ansible#7340, #21316) @ci', sh`:`, { ref: 'v1', depth: 1 }, '1 HEAD 1'],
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
      'keeps local commits that have a local tag',
      inClone(sh`commit 9; git tag hotfix`),
      {},
      /local commits in refs\/heads\/main/,
    ],
    [
      'keeps commits that no branch holds',
      inClone(sh`git checkout -q --detach; commit 9`),
      {},
      /local commits in HEAD/,
    ],
    [
      'keeps the commits of a branch while an orphan is checked out',
      inClone(sh`commit 9; git checkout -q --orphan new; git rm -qrf .`),
      {},
      /local commits in refs\/heads\/main/,
    ],
    [
      'keeps a commit that only the local tag in ref holds',
      inClone(sh`git checkout -q --detach; commit 9; git tag -f v1; git checkout -q main`),
      { ref: 'v1' },
      /local commits in refs\/tags\/v1/,
    ],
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
    ...(
      [
        ['a new tag', sh`${clone}; git tag -am v2 v2`, { ref: 'v2' }],
        [
          'a new tag into a shallow clone',
          sh`${clone} --depth 1; git tag -am v2 v2`,
          { ref: 'refs/tags/v2', depth: 1 },
        ],
        ['a moved tag', sh`git tag v2 next; ${clone}; git tag -fam v2 v2`, { ref: 'v2' }],
        ['the new annotation of a tag', sh`git tag v2; ${clone}; git tag -fam v2 v2`, { ref: 'v2' }],
      ] as const
    ).map(([what, given, want]) => ({
      title: `fetches ${what} although its commit is checked out`,
      given: lines(makeRemote(remote), given),
      tasks: git({ repo, path, ...want }),
      shows: [sh`git -C ${path} describe`, 'v2'] as const,
      changes: [`content ${path}*`],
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

  describe('with local work that git status does not show', () => {
    /** The remote has the submodule `sub`. Both get a commit that changes `f` and begins to track the ignored `.env`. */
    function cloneThenAdvance(work: Script): void {
      const advance = sh`echo example >.env; git add -f .env; commit 5`;
      const script = lines(
        makeRemote(`${root}/sub`),
        sh`echo .env >.gitignore; git add .; commit 4`,
        makeRemote(remote),
        sh`echo .env >.gitignore; git -c protocol.file.allow=always submodule -q add ${root}/sub sub; git add .; commit 4
git -c protocol.file.allow=always clone -q --recurse-submodules ${repo} ${path}
cd ${root}/sub; ${advance}; cd ${remote}; git -C sub pull -q; git add sub; ${advance}
git -C ${path}/sub config protocol.file.allow always; cd ${path}; ${work}`,
      );
      execFileSync('sh', ['-ec', script.reveal()], { stdio: 'pipe' });
    }
    const kinds: readonly (readonly [string, string, Script, RegExp])[] = [
      ['an ignored file', '.env', sh`echo own >.env`, /\.env/],
      ['an ignored folder', '.env/a', sh`mkdir .env; echo own >.env/a`, /\.env/],
      ['a file with assume-unchanged', 'f', sh`git update-index --assume-unchanged f; echo own >f`, /\bf\b/],
      ['a file with skip-worktree', 'f', sh`git update-index --skip-worktree f; echo own >f`, /\bf\b/],
      ['an ignored file of a submodule', 'sub/.env', sh`echo own >sub/.env`, /\.env/],
      [
        'an ignored file of a submodule with submodule.recurse',
        'sub/.env',
        sh`git config submodule.recurse true; git -C sub fetch -q; echo own >sub/.env`,
        /\.env/,
      ],
      [
        'a file in a submodule that is not checked out',
        'sub/f',
        sh`git submodule -q deinit sub; echo own >sub/f`,
        /submodule sub has local files/,
      ],
      [
        'a file in a submodule that becomes a file',
        'sub/new',
        sh`echo own >sub/new; cd ${remote}; git rm -qf sub; echo 1 >sub; git add sub; commit 6`,
        /submodule sub has local files/,
      ],
      ['a changed file of a submodule', 'sub/f', sh`echo own >sub/f`, /\bf\b/],
      ['a commit in a submodule', 'sub/f', sh`cd sub; commit own`, /local commits in sub/],
    ];
    for (const [kind, name, work, reason] of kinds)
      it(`keeps ${kind}, also in a second run${kind === 'an ignored file' ? ' @ci' : ''}`, async () => {
        cloneThenAdvance(work);
        for (const _ of [1, 2]) {
          const [task] = (await runHere([git({ repo, path })])).tasks;
          assert.equal(task?.status, 'failed');
          assert.match(`${task.error?.what} ${task.error?.why}`, reason);
          assert.equal(readFileSync(`${path}/${name}`, 'utf8'), 'own\n');
        }
      });

    it('foresees which files are in the way', async () => {
      cloneThenAdvance(
        sh`echo own >.env; echo own >other; git update-index --assume-unchanged f; echo own >f`,
      );
      assert.match(String(await statuses([git({ repo, path })], true)), /would overwrite: \.env, f: save/);
    });

    it('names a folder in the way, a file where a folder comes, and a hidden change that force resets', async () => {
      cloneThenAdvance(sh`mkdir .env; echo own | tee .env/a d >>.gitignore; git update-index --assume-unchanged .gitignore
cd ${remote}; mkdir d; echo 1 >d/a; git add d; commit 6`);
      const [task] = (await runHere([git({ repo, path, force: true })], { check: true })).tasks;
      const named = task?.changes.filter(({ what }) => what === 'local file').map(({ from }) => from);
      assert.deepEqual(named, ['.env/a', 'd', '.gitignore']);
    });

    it('updates a submodule without local work', async () => {
      cloneThenAdvance(sh`:`);
      assert.deepEqual(await statuses([git({ repo, path })]), ['changed']);
      assert.equal(readFileSync(`${path}/sub/f`, 'utf8'), '5\n');
    });

    it('names what force discards in a submodule', async () => {
      cloneThenAdvance(sh`echo own >.env; cd sub; commit own; echo more >f`);
      const [task] = (await runHere([git({ repo, path, force: true })])).tasks;
      const discarded = task?.changes.filter(({ to }) => to === 'discarded').map(({ from }) => from);
      assert.deepEqual(discarded, ['sub/f', 'sub']);
      assert.deepEqual(task?.changes.at(-1), { what: 'local file', from: '.env', to: 'removed' });
      assert.equal(
        readFileSync(`${path}/.env`, 'utf8') + readFileSync(`${path}/sub/f`, 'utf8'),
        'example\n5\n',
      );
    });
  });

  it('leaves a local tag that the remote has too, and names the one that it moves', async () => {
    const shell = (script: Script) => String(execFileSync('sh', ['-ec', script.reveal()])).trim();
    shell(
      lines(
        makeRemote(remote),
        inClone(sh`git tag v2 v1^{}; cd ${remote}; commit 4; git tag v2; git tag v3`),
      ),
    );
    assert.deepEqual(await statuses([git({ repo, path })]), ['changed']);
    assert.equal(shell(sh`cd ${path}; echo $(cat f; git show v2:f v3:f)`), '4 1 4');
    shell(sh`git -C ${remote} tag -f v2 next`);
    const [task] = (await runHere([git({ repo, path, ref: 'v2' })])).tasks;
    assert.equal(task?.changes.at(-1)?.from, `refs/tags/v2 at ${FIRST_COMMIT.slice(0, 12)}`);
    assert.equal(shell(sh`cd ${path}; echo $(cat f; git show v2:f)`), '3 3');
  }).timeout('1m');

  it('refuses invalid arguments', () => {
    assert.throws(() => git({ repo: 'https://u:pw@example.org/r', path }), /use user and password/);
    assert.throws(() => git({ repo: '--help', path }), /neither a URL/);
    assert.throws(() => git({ repo, path, ref: '-f' }), /not the name/);
    assert.throws(() => git({ repo, path, user: 'app' }), /use the task option "as"/);
  });
});
