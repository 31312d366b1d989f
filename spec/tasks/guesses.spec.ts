import assert from 'node:assert/strict';
import {
  archive,
  definePlaybook,
  defineRole,
  file,
  line,
  replace,
  secret,
  sh,
  type Task,
} from '../../lib/index.ts';
import { eachWorld } from '../features/undo/world.ts';

describe('a task that has to guess @ci', () => {
  const world = eachWorld();
  const password = secret('Zx81-kq77-Tt0p');
  const warnings = async (tasks: readonly Task[]) =>
    (await world().change(tasks)).events
      .flatMap((event) => (event.type === 'warning' ? `${event.code}: ${event.text}` : []))
      .join('\n');

  for (const [how, tasksFor] of Object.entries<(path: string) => readonly Task[]>({
    'in a series of files': (path) => [
      file({ path: `${path}.first`, content: 'a' }),
      file({ path, content: password }),
    ],
    'in a group of edits': (path) => [line({ path, line: 'first' }), line({ path, line: password })],
    'in a replacement': (path) => [replace({ path, match: /old/, with: password })],
  }))
    it(`writes no secret without a mode, ${how}`, async () => {
      world().sh('echo old >conf; chmod 644 conf');
      const tasks = tasksFor(world().at('conf'));
      const { exitCode, said } = await world().play(tasks);
      assert.equal(exitCode, 2);
      assert.match(said, /set mode/);
      assert.doesNotMatch(world().sh('cat conf'), /Zx81/);
    });

  it('writes no edit of a validated group if one of them needs a mode', async () => {
    world().sh('echo old >conf; chmod 644 conf');
    const validate = () => sh`true`;
    const tasks = ['first', password, 'last'].map((text) =>
      line({ path: world().at('conf'), line: text, secret: true, validate }),
    );
    const { exitCode, said } = await world().play(tasks);
    assert.deepEqual([exitCode, world().sh('cat conf')], [2, 'old']);
    assert.match(said, /set mode/);
  });

  it('writes no secret to a public file even if its role allows a guess', async () => {
    world().sh('echo old >conf; chmod 644 conf');
    const role = defineRole({
      name: 'r',
      allow: ['guessed-mode'],
      tasks: [file({ path: world().at('conf'), content: password })],
    });
    await world().run(definePlaybook({ plays: [{ name: 'p', hosts: 'all', roles: [role()] }] }));
    assert.equal(world().sh('cat conf'), 'old');
  });

  const release = (version: number, files: string, series?: string | false): readonly Task[] => {
    world().sh(
      `mkdir -p ../v${version}; cd ../v${version}; for f in ${files}; do echo ${version} >$f; done; tar -cf ../v${version}.tar .`,
    );
    return [
      archive({
        source: { onHost: `${world().top}/v${version}.tar` },
        to: world().at('opt'),
        merge: true,
        series,
      }),
    ];
  };
  const extracted = () => world().sh('cd opt; grep -H . * | xargs');

  it('keeps an earlier archive that shares a single file', async () => {
    await world().change(release(1, 'index a b'));
    assert.match(await warnings(release(2, 'index c d')), /^task: .*keeps files.*: a, b\./);
    assert.equal(extracted(), 'a:1 b:1 c:2 d:2 index:2');
  });

  it('does not delete the files of an archive without series, and names them', async () => {
    await world().change(release(1, 'a b old'));
    const next = release(2, 'a b');
    const { events } = await world().change(next, { check: true });
    assert.match(JSON.stringify(events), /"only if obsolete:","from":"old"/);
    for (const options of [{}, { undo: false }])
      assert.match((await world().play(next, options)).said, /would lose .*: old, 1 in total/);
    assert.equal(extracted(), 'a:1 b:1 old:1');
  });

  for (const [how, files, series, result] of [
    ['nothing is obsolete', 'a b old', undefined, 'a:2 b:2 old:2'],
    ['it has a series', 'a b', 'app', 'a:2 b:2'],
    ['it has series: false', 'a b', false, 'a:2 b:2 old:1'],
  ] as const)
    it(`extracts the next archive if ${how} @full`, async () => {
      await world().change(release(1, 'a b old'));
      assert.equal(await warnings(release(2, files, series)), '');
      assert.equal(extracted(), result);
    });
});
