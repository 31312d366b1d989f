import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { gatheredFacts } from '../../lib/facts/gathered.ts';
import { mapOf, valueAt } from '../../lib/template/values.ts';

const OUTPUT = `@names
192.0.2.70 web1 web1.example.org
@date
86399 -0330 NST
@capabilities
Current: =ep
@routes
8.8.8.8 via 192.0.2.65 dev br-ex src 192.0.2.70 uid 0
@paths
/sys/class/net/br-ex/bridge
/sys/module/kvm/refcnt
@files
/etc/resolv.conf:nameserver 192.0.2.1
/etc/resolv.conf:options ndots:2 rotate
/sys/fs/selinux/enforce:1
@local
${btoa('{"a": 1}')} json.fact
${btoa('# note\n[main]\nKey = 1\n')} ini.fact
${btoa('text')} other.fact
- program.fact
@os
ID="rocky"
ID_LIKE="rhel centos fedora"
VERSION_ID="9.4"
PRETTY_NAME="Rocky Linux 9.4 (Blue Onyx)"
@links
br-ex 1500 up 52:54:00:12:34:56
@addresses
2: br-ex    inet 192.0.2.70/26 brd 192.0.2.127 scope global br-ex
2: br-ex    inet6 fe80::1/64 scope link
@end`;

describe('facts by the names of Ansible @ci', () => {
  const facts = () => gatheredFacts().parse({ code: 0, stdout: OUTPUT, stderr: '' }).ansible;
  const expected = {
    domain: 'example.org',
    os_family: 'RedHat',
    distribution_release: 'Blue Onyx',
    distribution_major_version: '9',
    virtualization_role: 'host',
    system_capabilities_enforced: 'False',
    all_ipv6_addresses: ['fe80::1'],
    dns: { nameservers: ['192.0.2.1'], options: { ndots: '2', rotate: true } },
    'selinux.mode': 'enforcing',
    'date_time.time': '20:29:59',
    'default_ipv4.network': '192.0.2.64',
    'br_ex.ipv4.netmask': '255.255.255.192',
    'local.json': { a: 1 },
    'local.ini': { main: { key: '1' } },
    'local.none': undefined,
  };

  it('have the same week and weekday as the date program', () => {
    for (const day of ['2023-01-01', '2024-01-01', '2024-12-30', '2026-01-04', '2026-01-05', '2026-12-31']) {
      const epoch = Date.parse(`${day}T12:00Z`) / 1000;
      const stdout = OUTPUT.replace('86399', String(epoch));
      const date = mapOf(gatheredFacts().parse({ code: 0, stdout, stderr: '' }).ansible['date_time']);
      const wanted = execFileSync('date', ['-ud', day, '+%W %A'], {
        encoding: 'utf8',
        env: { ...process.env, LC_ALL: 'C' },
      });
      assert.equal(`${valueAt(date, 'weeknumber')} ${valueAt(date, 'weekday')}\n`, wanted);
    }
  });

  const read = (path: string) =>
    path.split('.').reduce<unknown>((map, key) => valueAt(mapOf(map), key), facts());
  for (const [path, value] of Object.entries(expected))
    it(`have ${path}`, () => assert.deepEqual(read(path), value));

  it('refuse a local fact that is no data', () => {
    for (const name of ['program', 'other']) assert.throws(() => read(`local.${name}`), /JSON or INI/);
  });
});
