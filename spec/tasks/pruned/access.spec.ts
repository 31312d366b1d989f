// A run fails if something that has left a list still gives access.
import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { resolveBlock } from '../../../lib/adhoc/pruned-blocks.ts';
import {
  authorizedKey,
  block,
  definePlay,
  defineRole,
  defineTask,
  fail,
  file,
  type Play,
  pruned,
  type RunOptions,
  sh,
  type TaskList,
  user,
} from '../../../lib/index.ts';
import { eachWorld } from '../../features/undo/world.ts';

describe('access that has left a pruned block @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);
  const { username } = userInfo();
  const KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgI';
  const key = (name: string) =>
    authorizedKey({ user: username, path: at('keys'), key: `${KEY}${name} ${name}` }, { tags: [name] });
  const team = (names: string, more = {}) => pruned({ name: 'team', tasks: [...names].map(key), ...more });
  const other = () => file({ path: at('other'), content: '' }, { tags: ['other'] });
  const keys = () => world().sh("cut -d' ' -f3 keys | tr -d '\\n'");
  const run = (tasks: TaskList, options: Partial<RunOptions> = {}, play: Partial<Play> = {}) =>
    world().run(
      { plays: [{ ...definePlay({ name: 'p', hosts: 'all', tasks }), ...play }] },
      { playbookName: 'site.ts', undo: false, ...options },
    );
  async function succeeds(...given: Parameters<typeof run>): Promise<void> {
    const { exitCode, said } = await run(...given);
    assert.equal(exitCode, 0, said);
  }
  /** Requires the same error from a dry run, from drift and from a run. */
  async function fails(expected: RegExp, ...[tasks, options, play]: Parameters<typeof run>): Promise<void> {
    for (const mode of [{ check: true }, { drift: true }, {}]) {
      const { exitCode, events } = await run(tasks, { ...options, ...mode }, play);
      const errors = events.flatMap((event) => (event.type === 'task' && event.error) || []);
      assert.match(errors.map(({ what, next }) => `${what}; ${next}`).join(), expected);
      assert.equal(exitCode, 2);
    }
  }

  it('fails each run until the block adopts it, but does not stop other tasks @quick', async () => {
    world().sh(`echo '${KEY}B B' >keys`);
    await succeeds(team('AB'));
    await fails(/keeps key .* B.*adopt: true/, [team('A'), other()]);
    await fails(/keeps key .* B/, team('A'));
    assert.deepEqual([keys(), world().sh('ls other')], ['BA', 'other']);
    await succeeds(team('A', { adopt: true }));
    assert.equal(keys(), 'A');
  });

  it('is released by a task outside the block', async () => {
    await succeeds(team('', { tasks: [user({ name: username })] }));
    await fails(/keeps user/, team(''));
    await succeeds([team(''), user({ name: username })]);
    await succeeds(team(''));
  });

  it('is no failure once it is gone', async () => {
    world().sh(`echo '${KEY}B B' >keys`);
    await succeeds(team('AB'));
    world().sh('sed -i /B$/d keys');
    await succeeds(team('A'));
  });

  for (const [name, options] of Object.entries({
    'tags that select a part of the block': () => ({ tags: ['A'] }),
    'tags that exclude the block': () => ({ tags: ['other'] }),
    'a start within the block': () => ({ startAtTask: key('B').title }),
    'a start behind the block': () => ({ startAtTask: other().title }),
  }))
    it(`fails a run with ${name}, which succeeds without a leaver`, async () => {
      await succeeds(team('ABC'));
      await succeeds([team('ABC'), other()], options());
      await fails(/keeps key .* C .*without --tags/, [team('AB'), other()], options());
      assert.equal(keys(), 'ABC');
    });

  it('is removed by --role with its role, and fails --role with another role', async () => {
    const roles = (names: string) => ({
      roles: [
        defineRole({ name: 'team', tasks: team(names) })(),
        defineRole({ name: 'web', tasks: [other()] })(),
      ],
    });
    await succeeds([], {}, roles('AB'));
    await succeeds([], { roles: ['web'] }, roles('AB'));
    await fails(/keeps key .* B .*--role/, [], { roles: ['web'] }, roles('A'));
    await succeeds([], { roles: ['team'] }, roles('A'));
    assert.equal(keys(), 'A');
  });

  it('fails a run that has rescued a failure of the block, or has declined the removal', async () => {
    await succeeds(team('ABC'));
    const rescued = (tasks: TaskList) => block({ tasks, rescue: [other()] });
    for (const [tasks, options] of [
      [rescued(team('A')), {}],
      [team('', { tasks: [key('A'), key('B'), rescued([fail('no')])] }), {}],
      [team('AB'), { confirm: async () => false }],
    ] as const) {
      const { exitCode, said } = await run(tasks, options);
      assert.match(said, /keeps key .* C .*until/);
      assert.deepEqual([exitCode, keys()], [2, 'ABC']);
    }
  });

  it('fails a playbook that has lost the block, unless other tasks manage it', async () => {
    await succeeds(team('AB'));
    await succeeds(team('AB', { name: 'crew' }));
    world().sh('rm -r ../ts-play-pruned/crew');
    await fails(
      /pruned "team", including key [^,]* B of \S+, but.*--remove team/,
      team('A', { name: 'crew' }),
    );
    await world().run(resolveBlock('all', 'remove', { name: 'team' }));
    await succeeds(team('A', { name: 'crew' }));
    assert.equal(keys(), 'A');
  });

  it('fails for a key file that the block may not delete', async () => {
    const path = at('authorized_keys');
    await succeeds(team('', { tasks: [file({ path, content: `${KEY}A\n`, update: false })] }));
    await fails(/may still give access, but it is not empty; delete it/, team(''));
    world().sh('rm authorized_keys');
    await succeeds(team(''));
  });

  it('includes the account of a custom type with lock', async () => {
    const account = defineTask<object, boolean>({
      name: 'account',
      title: () => 'account',
      resources: () => [{ kind: 'account', id: 'a', state: 'present' }],
      fact: () => ({ name: 'account', script: sh`test -e ${at('a')}`, parse: ({ code }) => code === 0 }),
      diff: (exists) => (exists ? [] : [{ what: 'account' }]),
      apply: () => sh`touch ${at('a')}`,
      removal: () => ({ script: sh`rm -f ${at('a')}`, lock: sh`:`, exists: (exists) => exists }),
    });
    world().sh('touch a');
    await succeeds(team('', { tasks: [account({})] }));
    await fails(/keeps account, which it has not created/, team(''));
    await succeeds(team('', { adopt: true }));
    assert.equal(world().sh('ls'), '');
  });
});
