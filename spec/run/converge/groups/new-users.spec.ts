import assert from 'node:assert/strict';
import {
  action,
  command,
  defineFact,
  defineTask,
  directory,
  file,
  line,
  sh,
  type Task,
} from '../../../../lib/index.ts';
import { eachWorld, rewriting } from '../../../features/undo/world.ts';

describe('tasks as a user that an earlier task creates @ci', () => {
  const world = eachWorld();
  const at = (name: string) => world().at(name);

  /** An account is a directory with the file `profile`. */
  const account = defineTask<{ readonly name: string }, string>({
    name: 'account',
    title: ({ name }) => name,
    resources: ({ name }) => [{ kind: 'user', id: name, state: { exists: true } }],
    fact: ({ name }) =>
      defineFact({ name, script: sh`[ ! -d ${at(name)} ] || echo yes`, parse: ({ stdout }) => stdout }),
    diff: (found) => (found ? [] : [{ what: 'account' }]),
    apply: ({ name }) => sh`mkdir ${at(name)}; echo default >${at(`${name}/profile`)}`,
    expects: () => () => sh`yes`,
  });

  /** Switches only to such accounts, and logs each attempt. */
  const play = (count: number, tasksOf: (name: string) => readonly Task[]) => {
    const code = `sudo() {
  until [ "$1" = -u ]; do shift; done; echo "$2" >>${world().top}/switches
  [ -d ${world().root}/"$2" ] || { echo "sudo: unknown user $2" >&2; return 1; }
  shift 3; "$@"
}; runuser() { sudo "$@"; }; umask 022; cd /\n`;
    const names = Array.from({ length: count }, (_, i) => `new${count}-${i}`);
    return world().change(
      names.flatMap((name) => [account({ name }), ...tasksOf(name)]),
      { undo: false, connect: async () => rewriting(world(), [['umask 022; cd /\n', code]]) },
    );
  };

  it('share a round trip with it', async () => {
    const { roundTrips } = await play(3, (as) => [
      directory({ path: at(`${as}/bin`) }, { as }),
      file({ path: at(`${as}/bin/tool`), content: 'tool\n' }, { as }),
      command({ run: sh`echo key >${at(`${as}/key`)}`, creates: at(`${as}/key`) }, { as }),
      action({ title: as, run: sh`echo ran >>${at(`${as}/log`)}` }, { as }),
    ]);
    assert.equal(world().sh('cat */bin/tool */key */log | uniq -c | xargs'), '3 tool 3 key 3 ran');
    // Only root has a record of its account to delete after the login test.
    assert.equal(roundTrips, process.getuid?.() === 0 ? 3 : 2);
  });

  it('keep what the new account has, and lose a round trip only once', async () => {
    const { roundTrips } = await play(4, (as) => [
      line({ path: at(`${as}/profile`), line: 'own', create: true }, { as }),
      command({ run: sh`rm ${at(`${as}/profile`)}`, creates: at(`${as}/profile`) }, { as }),
    ]);
    assert.equal(world().sh('cat */profile | xargs'), 'default own '.repeat(4).trim());
    assert.equal(roundTrips, 7);
  });

  it('are not probed far ahead if each ends its sequence', async () => {
    await play(20, (as) => [line({ path: at(`${as}/profile`), line: 'own' }, { as })]);
    // Five for each change and its probes, and one for each probe of a later user.
    assert.ok(Number(world().sh('wc -l <../switches')) < 20 * 9);
  });
});
