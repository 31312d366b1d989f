import assert from 'node:assert/strict';
import {
  action,
  archive,
  directory,
  download,
  file,
  git,
  link,
  secret,
  sh,
  type Task,
  tree,
} from '../../../lib/index.ts';
import { makeRemote } from '../../support/git-remote.ts';
import { eachWorld, rewriting } from './world.ts';

describe('undo without the copy of a file @full', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  /** Lowers the limit for a file to 8 KiB. */
  const options = {
    connect: async () =>
      rewriting(world(), [
        ['-size -16385k', '-size -9k'],
        ['[0-9]'.repeat(8), '[0-9]'],
      ]),
  };
  const LARGE = 'seq 5000';
  const RELEASES = `for v in 1 2; do mkdir ../$v; echo $v >../$v/start; seq $v 5000 >../$v/app.jar; tar -cf ../$v.tar -C ../$v .; done`;
  const copy = () => download({ source: { onHost: at('old') }, to: at('new') });
  const remove = () => file({ path: at('old'), state: 'absent' });
  const unpack = (version: number) =>
    archive({ source: { onHost: `${world().top}/${version}.tar` }, to: at('app') });

  /** Requires that undo restores an unrelated file, leaves everything else as it is, and exits with 2. */
  async function keepsAll(tasks: readonly Task[]): Promise<void> {
    world().sh('echo old >../unrelated');
    await world().change([...tasks, file({ path: `${world().top}/unrelated`, content: 'new\n' })], options);
    const changed = world().state();
    const { exitCode, said } = await world().undo({}, options);
    assert.deepEqual([exitCode, world().state(), world().sh('cat ../unrelated')], [2, changed, 'old'], said);
    assert.match(said, /--force/);
  }

  const cases: readonly (readonly [string, string, () => readonly Task[]])[] = [
    ['a moved file', `${LARGE} >old`, () => [copy(), remove()]],
    ['a file that was moved over another', `${LARGE} >old; touch new`, () => [copy(), remove()]],
    [
      'the backup of an overwritten file',
      `${LARGE} >old`,
      () => [copy(), file({ path: at('old'), content: '' })],
    ],
    [
      'a new release and its link',
      `mkdir old; touch old/start; ${LARGE} >old/app.jar; ln -s old current`,
      () => [
        directory({ path: at('new') }),
        link({ path: at('current'), to: 'new' }),
        directory({ path: at('old'), state: 'absent', recurse: true }),
      ],
    ],
    [
      'a whole tree',
      `${RELEASES}; cp -r ../1 app`,
      () => [tree({ source: `${world().top}/2`, path: at('app') })],
    ],
  ];
  for (const [what, given, tasks] of cases)
    it(`keeps ${what}${what === 'a moved file' ? ' @ci' : ''}`, () => {
      world().sh(given);
      return keepsAll(tasks());
    });

  it('moves the last copy of a private key to the trash @ci', async () => {
    world().sh(`echo '-----BEGIN PRIVATE KEY-----' >old`);
    await world().change([copy(), action({ title: 'remove', run: sh`rm ${at('old')}` })]);
    await world().undo({ force: true });
    assert.match(world().sh('cat ../store/trash-*/files$PWD/new'), /PRIVATE KEY/);
  });

  it('is announced by the run that changes the file, and not for a change of its mode', async () => {
    const content = `${world().sh(`${LARGE} | tee old`)}\n`;
    assert.equal(
      (await world().change([file({ path: at('old'), content, mode: '0600' })], options)).said,
      '',
    );
    assert.match(
      (await world().change([remove()], options)).said,
      /not be able to restore .*old: it exceeds/,
    );
  });

  it('counts a link that format 2 did not record as remaining, and keeps its target', async () => {
    await world().change([file({ path: at('new'), content: '' })]);
    world().sh(String.raw`cd ../store/*/; sed -i 's/"version":4/"version":2/' run
sed -i 's|"lost":.*|"lost":["\\"link /srv/***/current\\""]}|' *.about`);
    const { exitCode, said } = await world().undo();
    assert.deepEqual([exitCode, world().sh('ls')], [2, 'new']);
    assert.match(said, /current": its files have no record/);
  });

  it('keeps a whole archive', async () => {
    world().sh(RELEASES);
    await world().change([unpack(1)], { undo: false });
    await keepsAll([unpack(2)]);
  });

  it('restores a clone that has a password', async () => {
    const [remote, repo] = [`${world().top}/remote`, 'https://localhost/app'];
    world().sh(makeRemote(remote).reveal());
    world().sh(
      `git clone -q ${remote} app; cd ${remote}; touch added; git add added; git -c user.name=t -c user.email=t@example.org commit -q -m 4`,
    );
    world().sh(`git -C app config url.${remote}.insteadOf ${repo}`);
    const first = world().state();
    await world().change([git({ repo, path: at('app'), password: secret('hunter-1') })]);
    world().sh('touch app/*; git -C app status');
    assert.deepEqual([(await world().undo()).exitCode, world().state()], [0, first]);
  });

  it('keeps new files if the records are incomplete', async () => {
    await world().change([file({ path: at('new'), content: '' })]);
    world().sh('cd ../store/*/; touch incomplete');
    assert.deepEqual([(await world().undo()).exitCode, world().sh('ls')], [2, 'new']);
  });

  it('removes new files with force', async () => {
    world().sh(`${LARGE} >old`);
    await world().change([copy(), remove()], options);
    assert.deepEqual([(await world().undo({ force: true }, options)).exitCode, world().sh('ls')], [2, '']);
  });

  it('removes new files if the run itself created the file without a copy', async () => {
    await world().plays([file({ path: at('old'), content: secret('hunter-1') }), copy(), remove()]);
    assert.deepEqual([(await world().undo()).exitCode, world().sh('ls')], [0, '']);
  });
});
