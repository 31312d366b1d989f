import assert from 'node:assert/strict';
import { firewall, mount, sysctl } from '../../../lib/index.ts';
import { eachStandInHost, statusesOf, times } from '../stand-in-host.ts';

const mv = 'echo write >>log; exec /bin/mv "$@"';

describe('adjacent kernel settings @ci', () => {
  const world = eachStandInHost({ mv }, ['/proc/sys/vm', '/etc/sysctl.d']);
  const settings = (file?: string) => times(5, (i) => sysctl({ name: `vm.k${i}`, value: '1 2', file }));
  const FILE = '/etc/sysctl.d/70-all.conf';
  beforeEach(() => world().sh('for i in 0 1 2 3 4; do echo 0 >proc/sys/vm/k$i; done'));

  it('share a round trip', async () => {
    const played = await world().change(settings());
    assert.equal(world().sh('cat proc/sys/vm/k4 etc/sysctl.d/*k4*'), '1 2\nvm.k4 = 1 2');
    assert.ok(played.roundTrips <= 3, `${played.roundTrips} round trips`);
  });

  it('stop at a value that the kernel does not take, and do not save it', async () => {
    world().sh('ln -s /dev/null proc/sys/vm/k6; for i in 5 7; do echo $i >proc/sys/vm/k$i; done');
    const played = await world().play(times(8, (i) => sysctl({ name: `vm.k${i}`, value: 10 + i })));
    assert.equal(statusesOf(played), `${'changed '.repeat(6)}failed skipped`);
    const state = 'cat proc/sys/vm/k[457] etc/sysctl.d/*k[567]* 2>/dev/null | xargs';
    assert.equal(world().sh(state), '14 15 7 vm.k5 = 15');
  });

  it('share the write of their file after the first', async () => {
    await world().change(settings(FILE));
    assert.equal(world().sh(`cat log; grep -c '= 1 2' .${FILE}`), 'write\nwrite\n5');
  });
});

describe('adjacent mounts @ci', () => {
  const last = `for path; do :; done; name=\${path##*/}`;
  const world = eachStandInHost({
    mv,
    mount: `${last}; [ $name != bad ] || exit 32; : >$name.mounted`,
    findmnt: `for word; do case $word in /*) name=\${word##*/} ;; esac; done; [ -e $name.mounted ] && echo tmpfs rw tmpfs`,
  });
  const mounts = (names: readonly string[], options = 'rw') =>
    names.map((name) =>
      mount({ path: world().at(name), source: 'tmpfs', type: 'tmpfs', options, fstab: world().at('fstab') }),
    );
  beforeEach(() => world().sh('echo "# table" >fstab'));

  it('share the write of fstab after the first, and share a round trip to change their options', async () => {
    const names = ['a', 'b', 'c', 'd'];
    await world().change(mounts(names));
    assert.equal(world().sh('cat log; grep -c tmpfs fstab'), 'write\nwrite\n4');
    const played = await world().change(mounts(names, 'rw,size=1m'));
    assert.equal(world().sh('grep -c size=1m fstab'), '4');
    assert.ok(played.roundTrips <= 3, `${played.roundTrips} round trips`);
  });

  it('stop at one that fails, and keep the lines of the earlier ones', async () => {
    const played = await world().play(mounts(['a', 'b', 'bad', 'd']));
    assert.equal(statusesOf(played), 'changed changed failed skipped');
    assert.equal(
      world().sh("echo *.mounted; grep -o '[a-z]* tmpfs' fstab"),
      'a.mounted b.mounted\na tmpfs\nb tmpfs',
    );
  });
});

describe('adjacent rules of ufw @ci', () => {
  const ufw = `for port; do :; done; [ $port != 666 ] || exit 1
[ $port = 667 ] || echo "### tuple ### allow tcp $port 0.0.0.0/0 any 0.0.0.0/0 in" >>etc/ufw/user.rules`;
  const id = 'case $* in -u) echo 0 ;; *) exec /usr/bin/id "$@" ;; esac';
  const world = eachStandInHost({ ufw, id, iptables: 'false', ip6tables: 'false' }, ['/etc/ufw']);
  const open = (...ports: readonly number[]) => ports.map((port) => firewall({ port, backend: 'ufw' }));
  const stored = () => world().sh("cut -d ' ' -f 6 etc/ufw/user.rules | xargs");
  beforeEach(() => world().sh(': >etc/ufw/user.rules'));

  it('share a round trip, also with a rule that exists', async () => {
    await world().change(open(2));
    const played = await world().change(open(1, 2, 3, 4, 5, 6));
    assert.equal(statusesOf(played), 'changed ok changed changed changed changed');
    assert.equal(stored(), '2 1 3 4 5 6');
    assert.ok(played.roundTrips <= 4, `${played.roundTrips} round trips`);
  });

  it('stop at one that fails, or has no effect', async () => {
    assert.equal(statusesOf(await world().play(open(1, 2, 666, 3))), 'changed changed failed skipped');
    assert.equal(statusesOf(await world().play(open(4, 5, 667, 6))), 'changed changed failed skipped');
    assert.equal(stored(), '1 2 4 5');
  });
});
