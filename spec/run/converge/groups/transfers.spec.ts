import assert from 'node:assert/strict';
import { archive, directory, download, file, type Task, tree } from '../../../../lib/index.ts';
import { eachWorld, rewriting } from '../../../features/undo/world.ts';

describe('adjacent small transfers @ci', () => {
  const world = eachWorld();
  const local = (name: string) => `${world().top}/${name}`;
  beforeEach(() => {
    world().sh(`cd ..; mkdir -p site/sub; echo 1 >site/run; chmod +x site/run; echo 2 >site/sub/page; ln -s run site/link
      tar -czf site.tgz -C site .; head -c 40000 /dev/urandom >binary`);
  });
  const transfers = (): readonly Task[] =>
    ['a', 'b'].flatMap((name) => {
      const at = (leaf: string) => world().at(`${name}/${leaf}`);
      return [
        directory({ path: world().at(name) }),
        tree({ source: local('site'), path: at('tree'), delete: true }),
        archive({ source: { path: local('site.tgz') }, to: at('archive'), mode: '0750' }),
        download({ source: { path: local('binary') }, to: at('upload') }),
        download({ source: { onHost: local('site/run') }, to: at('copy') }),
        file({ source: local('binary'), path: at('file') }),
      ];
    });
  const connect =
    (code = ':') =>
    async () =>
      rewriting(world(), [
        ['umask 022; cd /\n', `${code}; umask 022; cd /\n`],
        ['/var/lib/ts-play/transfers', local('transfers')],
      ]);

  it('show no content of the first one either', async () => {
    const tasks = ['a', 'b'].map((to) => download({ source: { path: local('binary') }, to: world().at(to) }));
    const { events } = await world().change(tasks, { scripts: true, connect: connect() });
    assert.equal(JSON.stringify(events).includes('base64 -d'), false);
    assert.equal(world().sh('cmp a ../binary; cmp b ../binary'), '');
  });

  it('share a round trip, show no content, and are undone', async () => {
    const empty = world().state();
    const played = await world().change(transfers(), { scripts: true, connect: connect() });
    assert.equal(played.roundTrips, 2);
    assert.doesNotMatch(JSON.stringify(played.events), /base64 -d/);
    assert.equal(
      world().sh('cmp b/file ../binary; cmp b/upload ../binary; cat b/tree/link b/archive/sub/page b/copy'),
      '1\n2\n1',
    );
    await world().undo();
    assert.equal(world().state(), empty);
  });

  it('need no separate upload for the first, and may share a missing parent', async () => {
    const tasks = ['a', 'b', 'c'].map((name) =>
      archive({ source: { path: local('site.tgz') }, to: world().at(`new/${name}`) }),
    );
    const played = await world().change(tasks, { scripts: true, connect: connect() });
    assert.equal(world().sh('cat new/*/sub/page'), '2\n2\n2');
    assert.equal(played.roundTrips, 2);
    assert.doesNotMatch(JSON.stringify(played.events), /base64 -d/);
  });

  for (const [what, fault, made] of [
    ['a tree lacks a mode', 'chmod() { case $* in *run) ;; *) command chmod "$@" ;; esac; }', 'tree'],
    [
      'an archive lacks its mode',
      'chmod() { case $1 in 00750) ;; *) command chmod "$@" ;; esac; }',
      'archive tree',
    ],
    [
      'a download is damaged',
      'mv() { command mv "$@" && case $* in */upload) echo >>"$4" ;; esac; }',
      'archive tree upload',
    ],
  ])
    it(`stop if ${what}`, async () => {
      const { said } = await world().play(transfers(), { connect: connect(fault), undo: false });
      assert.match(said, /still differs/);
      assert.equal(world().sh('ls; ls a | xargs'), `a\n${made}`);
    });
});
