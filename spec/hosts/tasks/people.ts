import assert from 'node:assert/strict';
import { undoPlaybook } from '../../../lib/adhoc/index.ts';
import {
  action,
  authorizedKey,
  file,
  group,
  parseInventory,
  pruned,
  run,
  sh,
  type Task,
  user,
} from '../../../lib/index.ts';
import { publicKey } from '../../support/local-contract.ts';
import { LAB, on } from '../support/lab.ts';

const NAMES = ['zz0', 'zz1', 'zz2'];
const RESET = `for name in ${NAMES.join(' ')}; do userdel -r $name; groupdel $name-g; done 2>/dev/null
rm -rf /etc/sudoers.d/zz* /etc/skel/.ssh /srv/zz /var/lib/ts-play/undo /var/lib/ts-play-pruned/zz; useradd -D -b /home`;

const key = (name: string, number = 1) => authorizedKey({ user: name, key: publicKey(number) });
const rule = (name: string, content = `${name} ALL=(ALL) ALL\n`) =>
  file({ path: `/etc/sudoers.d/${name}`, content, mode: '0440', validate: (path) => sh`visudo -cf ${path}` });
const person = (name: string) => [user({ name }), key(name), rule(name)];

/** Adds tests of change sequences with users, groups and keys. */
export function describePeople(host: string): void {
  const play = async (playbook: Parameters<typeof run>[0]) => {
    const hosts = { [host]: { ansible_connection: 'lab', lab_name: LAB, ansible_user: 'root' } };
    const result = await run(playbook, {
      inventory: parseInventory({ all: { hosts } }, 'hosts'),
      undo: true,
    });
    const told = result.tasks.map(({ status }) => status).join(' ');
    return { ...result, told, trips: result.hosts[host]?.roundTrips };
  };
  const change = (tasks: readonly Task[]) => play({ plays: [{ name: 'people', hosts: 'all', tasks }] });
  const undo = () => play(undoPlaybook('all', {}));
  const leftOver = () =>
    on(host, 'find /home/zz* /srv/zz /etc/sudoers.d -name .ssh -o -type f -name "zz*" 2>/dev/null; :');

  describe('people in a change sequence', () => {
    beforeEach(() => on(host, RESET));
    after(() => on(host, RESET));

    it('get their groups, accounts, keys and rules in one round trip, and undo takes the files back @ci', async () => {
      const tasks = NAMES.flatMap((name) => [
        group({ name: `${name}-g` }),
        user({ name, group: `${name}-g` }),
        key(name),
        key(name, 2),
        rule(name),
      ]);
      const { errors, trips } = await change(pruned({ name: 'zz', tasks }));
      assert.deepEqual([errors, trips], [[], 3]);
      assert.equal(
        await on(host, 'cd ~zz2/.ssh; stat -c %a:%U:%G . *; cat *'),
        `700:zz2:zz2-g\n600:zz2:zz2-g\n${publicKey(1)}\n${publicKey(2)}`,
      );
      await undo();
      assert.equal(await leftOver(), '');
    });

    it('are not created after a failure', async () => {
      const { told } = await change([
        ...person('zz0'),
        user({ name: 'zz1' }),
        rule('zz1', '!'),
        ...person('zz2'),
      ]);
      assert.equal(told, 'changed changed changed changed failed skipped skipped skipped');
      await on(host, '! id zz2');
    });

    it('get their keys in another home than the assumed one, beside those of /etc/skel', async () => {
      await on(host, 'mkdir -p /srv/zz; useradd -D -b /srv/zz');
      const skel = action({
        title: 'skel',
        run: sh`useradd -D -b /home; mkdir /etc/skel/.ssh; echo '# a' >/etc/skel/.ssh/authorized_keys`,
      });
      assert.deepEqual((await change([...person('zz0'), skel, ...person('zz1')])).errors, []);
      assert.equal(
        await on(host, 'cat /srv/zz/zz0/.ssh/* /home/zz1/.ssh/*; ls /home | grep zz'),
        `${publicKey(1)}\n# a\n${publicKey(1)}\nzz1`,
      );
    });

    it('get no key through a link that an earlier change has put into the home', async () => {
      await on(host, 'useradd -m zz0; mkdir -m 700 /srv/zz');
      const { told } = await change([
        action({ title: 'link', run: sh`ln -s /srv/zz ~zz0/.ssh` }),
        key('zz0'),
      ]);
      assert.deepEqual([told, await on(host, 'stat -c %U /srv/zz; ls /srv/zz')], ['changed failed', 'root']);
    });

    it('get adjacent keys with one write, which undo takes back with the records of pruned', async () => {
      await on(host, 'useradd -m zz0');
      const tasks = [1, 2, 3, 4, 5, 6].map((number) => key('zz0', number));
      assert.deepEqual((await change(pruned({ name: 'zz', tasks }))).errors, []);
      assert.equal(
        await on(host, 'wc -l <~zz0/.ssh/authorized_keys; cat /var/lib/ts-play/undo/*/index | wc -l'),
        '6\n1',
      );
      await undo();
      assert.deepEqual(
        [
          await leftOver(),
          await on(host, 'find /var/lib/ts-play-pruned -name "*.created" -path "*/zz/*"; :'),
        ],
        ['', ''],
      );
    });
  });
}
