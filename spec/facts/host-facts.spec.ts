import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { factsText } from '../../lib/adhoc/facts-text.ts';
import { hostFacts } from '../../lib/facts/host-facts.ts';
import { localSession } from '../adhoc/site.ts';

const GiB = 1024 ** 3;

const DEBIAN = `@uname
web1
6.1.0-18-amd64
x86_64
@os
PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"
NAME="Debian GNU/Linux"
VERSION_ID="12"
VERSION_CODENAME=bookworm
ID=debian
@uptime
93784.55 370000.11
@cpu
4
model name	: AMD EPYC 7763 64-Core Processor
@memory
MemTotal:        4194304 kB
MemFree:          524288 kB
MemAvailable:    2097152 kB
SwapTotal:             0 kB
@disks
Filesystem     Type     1024-blocks    Used Available Capacity Mounted on
udev           devtmpfs     2000000       0   2000000       0% /dev
/dev/vda1      ext4        20971520 5242880  15728640      25% /
//nas/a share  cifs        10485760       0  10485760       0% /mnt/my files
@links
ens3 1500 up 52:54:00:12:34:56
lo 65536 unknown 00:00:00:00:00:00
wg0 1420 unknown 
@addresses
1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever
2: ens3    inet 192.0.2.7/24 metric 100 brd 192.0.2.255 scope global dynamic ens3\\       valid_lft 86sec
2: ens3    inet6 2001:db8::7/64 scope global \\       valid_lft forever preferred_lft forever
2: ens3    inet6 fe80::5054:ff:fe12:3456/64 scope link \\       valid_lft forever preferred_lft forever
3: wg0    inet 10.9.0.2/32 scope global wg0\\       valid_lft forever preferred_lft forever
@route
192.0.2.1 via 192.0.2.254 dev ens3 src 192.0.2.7 uid 0 \\    cache
@services
systemd
@packages
apt-get
@virtualisation
kvm
@end`;

/** BusyBox in a container, without the program \`ip\`. */
const ALPINE = `@uname
c0ffee
5.15.0
aarch64
@os
NAME="Alpine Linux"
ID=alpine
VERSION_ID=3.20.1
PRETTY_NAME="Alpine Linux v3.20"
@uptime
59.10 100.00
@cpu
2
@memory
MemTotal:        1048576 kB
MemFree:          524288 kB
@disks
Filesystem           Type       1024-blocks    Used Available Capacity Mounted on
overlay              overlay      1048576    524288    524288  50% /
tmpfs                tmpfs          65536         0     65536   0% /dev
@links
eth0 1500 up 02:42:ac:11:00:02
@addresses
172.17.0.2 
@route
@services
sh
@packages
apk
@virtualisation
docker
@end`;

/** A minimal image: os-release has no pretty name, and most programs are missing. */
const MINIMAL = `@uname
tiny
3.10.0
i686
@os
# made by hand
NAME='Tiny'
@uptime
12000.5 1.0
@cpu
1
@memory
MemTotal:         524288 kB
SwapTotal:       1048576 kB
@disks
@links
eth0 1500 down 02:42:ac:11:00:02
@addresses
@route
@services
@packages
@virtualisation
@end`;

const parse = (stdout: string) => hostFacts.parse({ code: 0, stdout, stderr: '' });

describe('the facts of a host @ci', () => {
  it('are read from Debian', () => {
    const facts = parse(DEBIAN);
    assert.deepEqual(facts, {
      hostname: 'web1',
      os: {
        id: 'debian',
        name: 'Debian GNU/Linux 12 (bookworm)',
        version: '12',
        codename: 'bookworm',
        like: [],
      },
      kernel: '6.1.0-18-amd64',
      arch: 'x86_64',
      cpu: { count: 4, model: 'AMD EPYC 7763 64-Core Processor' },
      memory: { total: 4 * GiB, available: 2 * GiB, swap: 0 },
      disks: [
        { mount: '/', device: '/dev/vda1', type: 'ext4', size: 20 * GiB, used: 5 * GiB, available: 15 * GiB },
        {
          mount: '/mnt/my files',
          device: '//nas/a share',
          type: 'cifs',
          size: 10 * GiB,
          used: 0,
          available: 10 * GiB,
        },
      ],
      network: {
        address: '192.0.2.7',
        gateway: '192.0.2.254',
        addresses: ['192.0.2.7', '2001:db8::7', '10.9.0.2'],
        interfaces: [
          {
            name: 'ens3',
            mac: '52:54:00:12:34:56',
            mtu: 1500,
            isUp: true,
            addresses: ['192.0.2.7/24', '2001:db8::7/64', 'fe80::5054:ff:fe12:3456/64'],
          },
          { name: 'wg0', mac: '', mtu: 1420, isUp: true, addresses: ['10.9.0.2/32'] },
        ],
      },
      serviceManager: 'systemd',
      packageManager: 'apt',
      virtualisation: 'kvm',
      uptime: 93784,
    });
  });

  it('are read from BusyBox in a container', () => {
    const { os, cpu, disks, network, packageManager, serviceManager, memory } = parse(ALPINE);
    assert.deepEqual([os.id, os.version, os.codename], ['alpine', '3.20.1', '']);
    assert.deepEqual(cpu, { count: 2, model: '' });
    assert.equal(memory.available, GiB / 2);
    assert.deepEqual(
      disks.map(({ mount, type }) => [mount, type]),
      [['/', 'overlay']],
    );
    assert.deepEqual([network.address, network.addresses], ['172.17.0.2', ['172.17.0.2']]);
    assert.deepEqual([packageManager, serviceManager], ['apk', 'sh']);
  });

  it('are empty where the host has no answer', () => {
    const { os, memory, disks, network, ...facts } = parse(MINIMAL);
    assert.deepEqual(os, { id: 'linux', name: 'Tiny', version: '', codename: '', like: [] });
    assert.deepEqual(memory, { total: GiB / 2, available: 0, swap: GiB });
    assert.deepEqual([disks, network.address], [[], undefined]);
    assert.deepEqual(
      [facts.serviceManager, facts.packageManager, facts.virtualisation],
      ['', undefined, undefined],
    );
    const unknown = parse(MINIMAL.replace(/^(NAME|MemTotal).*\n/gm, ''));
    assert.equal(unknown.os.name, 'Linux');
    assert.equal(unknown.memory.total, 0);
  });

  it('are refused when the script did not end', () => {
    assert.throws(() => parse('@uname\nweb1'), /incomplete/);
  });

  it('are read from this machine in one round trip', async () => {
    const session = localSession();
    try {
      const [answer] = await session.ask([hostFacts]);
      assert.ok(typeof answer === 'object');
      const facts = hostFacts.parse(answer);
      assert.equal(facts.hostname, hostname());
      assert.equal(answer.stderr, '');
      assert.ok(facts.memory.total > 0 && facts.cpu.count > 0 && facts.uptime > 0);
      assert.equal(session.roundTrips, 1);
    } finally {
      await session.close();
    }
  });

  it('are shown as a table, and those of one host in detail', () => {
    const both = factsText(
      new Map([
        ['web1', parse(DEBIAN)],
        ['c1', parse(ALPINE)],
      ]),
    );
    assert.deepEqual(
      both.split('\n').map((line) => line.replaceAll(/ {2,}/g, ' | ')),
      [
        'host | address | os | kernel | arch | cpus | memory | free on / | virtualisation | uptime',
        'web1 | 192.0.2.7 | debian 12 | 6.1.0-18-amd64 | x86_64 | 4 | 4.0 GiB | 15.0 GiB of 20.0 GiB | kvm | 1 d 2 h',
        'c1 | 172.17.0.2 | alpine 3.20.1 | 5.15.0 | aarch64 | 2 | 1.0 GiB | 512 MiB of 1.0 GiB | docker | 0 min',
      ],
    );
    const one = factsText(new Map([['web1', parse(DEBIAN)]]));
    assert.match(one, /^os {2,}Debian GNU\/Linux 12 \(bookworm\)$/m);
    assert.match(one, /^disk {2,}\/ 15\.0 GiB of 20\.0 GiB available \(ext4, \/dev\/vda1\)$/m);
  });

  it('are shown without the lines and cells that are empty', () => {
    const tiny = parse(MINIMAL);
    assert.equal(
      factsText(new Map([['tiny1', tiny]])),
      [
        'host       tiny1',
        'hostname   tiny',
        'os         Tiny',
        'kernel     3.10.0 i686',
        'cpu        1',
        'memory     512 MiB, 0 B available, 1.0 GiB swap',
        'interface  eth0 down 02:42:ac:11:00:02',
        'uptime     3 h 20 min',
      ].join('\n'),
    );
    const [, line] = factsText(
      new Map([
        ['tiny1', tiny],
        ['tiny2', tiny],
      ]),
    ).split('\n');
    assert.match(line ?? '', /^tiny1 {11}linux {2}3\.10\.0 {2}i686 {2}1 {5}512 MiB {29}3 h 20 min$/);
    assert.equal(factsText(new Map()), '');
  });
});
