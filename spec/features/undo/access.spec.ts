import assert from 'node:assert/strict';
import { directory, file, line, permissions, secret } from '../../../lib/index.ts';
import { leftOut } from '../../support/left-out.ts';
import { eachWorld, IS_ROOT, rewriting } from './world.ts';

describe('undo of permissions @ci', () => {
  const world = eachWorld();
  beforeEach(() => void world().sh('mkdir -m 755 d; echo user=a >d/f; chmod 644 d/f'));
  const chmod = (name: string, mode: string) => permissions({ path: world().at(name), mode });
  const addSecret = (mode?: string) =>
    line({ path: world().at('d/f'), line: secret('password=hunter-1'), secret: true, mode });
  const modeOf = (name: string) => world().sh(`stat -c %a ${name}`);

  for (const force of [false, true])
    it(`keeps the mode of a file whose secret stays${force ? ', also with force' : ''}`, async () => {
      await world().change([chmod('d/f', '0600'), addSecret()]);
      assert.match((await world().undo({ force })).said, /d\/f: no copy was kept/);
      assert.equal(modeOf('d/f'), '600');
    });

  it('keeps the mode of a file that got its secret in a later run', async () => {
    const { id } = await world().change([chmod('d/f', '0600')]);
    await world().change([addSecret()]);
    assert.deepEqual([(await world().undo({ id })).exitCode, modeOf('d/f')], [2, '600']);
  });

  if (IS_ROOT)
    it('keeps the owner of a file that got its secret in a later run', async () => {
      world().sh('chown 65534 d/f; chmod 600 d/f');
      const { id } = await world().change([permissions({ path: world().at('d/f'), owner: 'root' })]);
      await world().change([addSecret()]);
      assert.deepEqual([(await world().undo({ id })).exitCode, world().sh('stat -c %u d/f')], [2, '0']);
    });
  else leftOut('the owner of a secret file', 'needs root');

  it('keeps the mode of the directory that protects a secret', async () => {
    await world().change([chmod('d', '0700'), addSecret('0644')]);
    assert.deepEqual([(await world().undo()).exitCode, modeOf('d')], [2, '700']);
  });

  it('keeps the mode of the directory that hides a secret from its group', async () => {
    world().sh('chmod 640 d/f');
    await world().change([chmod('d', '0700'), addSecret()]);
    assert.deepEqual([(await world().undo()).exitCode, modeOf('d')], [2, '700']);
  });

  it('restores the mode of a directory whose secret it removes', async () => {
    await world().change([
      chmod('d', '0700'),
      file({ path: world().at('d/new'), content: secret('hunter-1'), mode: '0640' }),
    ]);
    assert.deepEqual([(await world().undo()).exitCode, modeOf('d')], [0, '755']);
  });

  it('restores a stricter mode of a secret file', async () => {
    await world().change([chmod('d/f', '0600'), addSecret()]);
    await world().change([chmod('d/f', '0644')]);
    assert.deepEqual([(await world().undo()).exitCode, modeOf('d/f')], [0, '600']);
  });

  it('keeps the mode of a file that was edited manually after the run', async () => {
    await world().change([chmod('d/f', '0600')]);
    world().sh('echo password=hunter-1 >>d/f');
    assert.deepEqual([(await world().undo({ force: true })).exitCode, modeOf('d/f')], [2, '600']);
  });

  it('keeps the mode of a directory into which a later run wrote a secret', async () => {
    const { id } = await world().change([chmod('d', '0700')]);
    await world().change([file({ path: world().at('d/new'), content: secret('hunter-1'), mode: '0640' })]);
    assert.deepEqual([(await world().undo({ id })).exitCode, modeOf('d')], [2, '700']);
  });

  it('restores the modes of a directory in which an application writes', async () => {
    await world().change([directory({ path: world().at('d'), mode: 'go=', recurse: true })]);
    world().sh('echo row | tee d/upload >>d/f');
    assert.deepEqual([(await world().undo()).exitCode, modeOf('d d/f')], [0, '755\n644']);
  });

  it('restores the mode together with the content that had no secret', async () => {
    const first = world().state();
    await world().change([chmod('d/f', '0600'), line({ path: world().at('d/f'), line: secret('hunter-1') })]);
    assert.deepEqual([(await world().undo()).exitCode, world().state()], [0, first]);
  });

  it('gives the group no access to a directory whose ACL it could not record', async () => {
    const withAcl = `ls() { command ls "$@" | sed s/^drwxr-xr-x/drwxr-xr-x+/; }; umask 022; cd /\n`;
    const connect = async () =>
      rewriting(world(), [
        ['command -v getfacl', 'false'],
        ['umask 022; cd /\n', withAcl],
      ]);
    await world().change([directory({ path: world().at('d'), state: 'absent', recurse: true })], { connect });
    assert.deepEqual([(await world().undo()).exitCode, modeOf('d d/f')], [2, '705\n644']);
  });
});
