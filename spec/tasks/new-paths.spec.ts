import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { archive, directory, download, file, git, link, type Task, touch, tree } from '../../lib/index.ts';
import { eachWorld, rewriting } from '../features/undo/world.ts';
import { makeRemote } from '../support/git-remote.ts';

/** Notes the paths that the real one would label. */
const RESTORECON = `#!/bin/sh
depth='-maxdepth 0'
case "$*" in *' -0 -f -') exec xargs -0 -r "$0" -R ;; esac
for each; do case $each in
  -nv) cat "\${0%/*}/would-relabel" 2>/dev/null; exit 0 ;;
  -R) depth= ;;
  -*) ;;
  *) find "$(realpath -- "$(dirname -- "$each")")/\${each##*/}" $depth >>"\${0%/*}/labelled" ;;
esac; done`;

describe('with SELinux @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const connect = async () =>
    rewriting(world(), [['PATH=/usr/local/sbin:', `PATH=${world().top}/bin:/usr/local/sbin:`]]);
  const linesOf = (code: string) => world().sh(code).split('\n').filter(Boolean);
  const all = () => linesOf('find "$PWD" | sort');
  const labelled = () => linesOf('sort -u ../bin/labelled; : >../bin/labelled');

  beforeEach(() => {
    mkdirSync(`${world().top}/bin`);
    for (const [name, text] of Object.entries({ restorecon: RESTORECON, selinuxenabled: '#!/bin/sh\n' }))
      writeFileSync(`${world().top}/bin/${name}`, text, { mode: 0o755 });
  });

  async function labelsExactlyWhatIsNew(tasks: readonly Task[]): Promise<void> {
    const before = all();
    await world().change(tasks, { connect });
    assert.deepEqual(
      labelled(),
      all().filter((path) => !before.includes(path)),
    );
  }

  it('each new path and its new parents get a label, and no other path', async () => {
    world().sh(`mkdir -p old ../source/sub; echo 1 | tee old/f >../source/sub/f; tar -cf ../a.tar -C ../source .
ln -s old/target dangling`);
    const { top } = world();
    await labelsExactlyWhatIsNew([
      directory({ path: at('a/b/c') }),
      directory({ path: at('old/private/d'), mode: '0700' }),
      download({ source: { path: `${top}/a.tar` }, to: at('e/f g/h') }),
      archive({ source: { path: `${top}/a.tar` }, to: at('i/j/k') }),
      tree({ source: `${top}/source`, path: at('l/m') }),
      tree({ source: `${top}/source`, path: at('old') }),
      link({ path: at('link'), to: 'old' }),
      touch({ path: at('touched'), mode: '0600' }),
      touch({ path: at('dangling') }),
      file({ path: at('old/f'), content: '2', backup: true }),
      file({ path: at('new'), content: '2' }),
    ]);
  });

  it('git labels a new clone, and later only what it writes', async () => {
    const repo = `${world().top}/remote`;
    world().sh(
      `${makeRemote(repo).reveal()}; git checkout -q next; mkdir d; touch 'd/ü "x"'; git add d; commit 4`,
    );
    await labelsExactlyWhatIsNew([git({ repo, path: at('a/b'), ref: 'main' })]);
    world().sh('touch a/b/local');
    await world().change([git({ repo, path: at('a/b'), ref: 'next' })], { connect });
    const own = all().filter((path) => path.includes('/.git'));
    assert.deepEqual(labelled(), [...own, ...['a/b/d', 'a/b/d/ü "x"', 'a/b/f'].map(at)]);
  });

  it('nothing gets a label on a host that has the tools, but has switched it off', async () => {
    world().sh('echo exit 1 >>../bin/selinuxenabled; : >../bin/labelled');
    await world().change([directory({ path: at('a/b') })], { connect });
    assert.deepEqual(labelled(), []);
  });

  it('undo labels a directory that it brings back', async () => {
    world().sh('mkdir d');
    await world().change([directory({ path: at('d'), state: 'absent' })]);
    await world().undo({}, { connect });
    assert.deepEqual(labelled(), [at('d')]);
  });

  it('undo labels a file only if its copy has got the label of the store', async () => {
    for (const [wouldRelabel, expected] of [
      ['', [at('f')]],
      ['Would relabel the copy', []],
    ] as const) {
      world().sh(`echo old >f; printf '${wouldRelabel}' >../bin/would-relabel`);
      await world().change([file({ path: at('f'), content: 'new' })]);
      await world().undo({}, { connect });
      assert.deepEqual([labelled(), linesOf('cat f')], [expected, ['old']]);
    }
  });
});
