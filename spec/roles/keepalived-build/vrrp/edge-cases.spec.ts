import assert from 'node:assert/strict';
import { lintKeepalivedFiles } from '../../../../roles/keepalived-build/lint-files.ts';
import {
  isBroken,
  lintCheckScript,
  stopsKeepalived,
} from '../../../../roles/keepalived-build/vrrp/check-script.ts';
import { groupsOf, lintVrrp } from '../../../../roles/keepalived-build/vrrp/lint-group.ts';
import {
  electHolder,
  explainPriority,
  proxyWatches,
} from '../../../../roles/keepalived-build/vrrp/simulate.ts';
import { assertMatches, first } from '../../scene.ts';
import { config, site, type Written } from './configs.ts';

const GOOD: Written = { nopreempt: true, check: 'interval 2\nfall 2\nrise 2' };
const instanceOf = (host: string, written: Written = {}) => first(site(host, written).instances);

describe('the limits of the VRRP linter', () => {
  /** Describes each finding with the keyword of the line that it points to. */
  function lint(a: Written, b: Written): string[] {
    const hosts: Record<string, Written> = { a: { ...GOOD, priority: 101, ...a }, b: { ...GOOD, ...b } };
    return lintVrrp(Object.entries(hosts).map(([name, written]) => site(name, written))).map(
      ({ severity, rule, where: { file = '', line = 0 } }) =>
        `${severity} ${rule} ${file}:${
          config(file, hosts[file] ?? {})
            .split('\n')
            [line - 1]?.trim()
            .split(' ')[0]
        }`,
    );
  }
  const preempting = (check: string) => ({ nopreempt: false, check });
  const password = (word: string) => ({ more: `authentication {\nauth_pass ${word}\n}` });
  const cases: readonly (readonly [string, Written, Written, ...RegExp[]])[] = [
    ['a failover of 15 s', { check: 'interval 5\nfall 3', more: 'advert_int 5' }, { more: 'advert_int 5' }],
    ['a check of 16 s', { check: 'interval 8\nfall 2' }, {}, /hint vip-slow a:track_script/],
    [
      'slow advertisements',
      { more: 'advert_int 6' },
      { more: 'advert_int 6' },
      /slow a:advert_int/,
      /slow b:advert_int/,
    ],
    ['equal priorities', {}, { priority: 101 }, /warning vrrp-same-priority b:priority/],
    [
      'a second MASTER',
      {},
      { state: 'MASTER' },
      /warning vrrp-master-not-highest b:state/,
      /warning vrrp-nopreempt-ignored b:nopreempt/,
    ],
    ['one failed check', preempting('fall 1\nrise 2'), {}, /hint vip-returns a:priority/],
    ['one passed check', preempting('fall 2\nrise 1'), {}, /hint vip-returns/],
    [
      'a weight that only ties',
      preempting('weight -1'),
      preempting(''),
      /error vip-never-moves a:priority/,
      /hint vip-returns/,
    ],
    ['the smallest sufficient weight', preempting('weight -2'), preempting(''), /warning vip-returns/],
    [
      'a host without scripts',
      { check: null, globals: '', nopreempt: false },
      {},
      /never-moves a:/,
      /hint vip-returns/,
    ],
    ['scripts without security', {}, { globals: '' }, /hint script-security b:/],
    [
      'a password of 9 characters',
      password('12345678'),
      password('123456789'),
      /warning auth-pass-long b:auth_pass/,
    ],
    ['another order and prefix', { vip: '192.0.2.1/24\n192.0.2.2' }, { vip: '192.0.2.2/32\n192.0.2.1' }],
    [
      'lists that overlap',
      { vip: '192.0.2.1\n192.0.2.2' },
      { vip: '192.0.2.2\n192.0.2.3' },
      /error vrrp-disagree b:virtual_ipaddress/,
    ],
    [
      'two router ids',
      {},
      { routerId: 52 },
      /held-twice b:virtual_router_id/,
      /alone a:virtual_ipaddress/,
      /alone b/,
    ],
    [
      'one shared network',
      { vip: '10.0.0.1/24\n192.0.2.1/24' },
      { vip: '10.9.0.1/24\n192.0.2.2/24' },
      /error vrrp-router-id-twice b:virtual_router_id/,
      /alone/,
      /alone/,
    ],
    ['IPv6 addresses', { vip: 'fd00::1' }, { vip: 'fd00::2' }, /router-id-twice/, /alone/, /alone/],
    ['an unknown address', {}, { vip: 'vip.example' }, /alone/, /alone/],
  ];
  for (const [title, a, b, ...expected] of cases)
    it(`${expected.length > 0 ? 'report' : 'accept'} ${title}`, () => assertMatches(lint(a, b), ...expected));

  it('name both values of a disagreement', () => {
    const whats = (a: Written, b: Written) =>
      lintVrrp([site('a', a), site('b', b)])
        .map(({ what }) => what)
        .join('\n');
    const unicast = { more: 'unicast_peer {\n192.0.2.11\n}' };
    assert.match(whats(unicast, {}), /set on a, missing on b/);
    assert.match(whats({}, unicast), /missing on a, set on b/);
    assert.match(
      whats({}, { routerId: 52, vip: '192.0.2.1\n192.0.2.200/24' }),
      /address 192.0.2.200 belongs.*hold 192.0.2.1, 192.0.2.200$/s,
    );
    assert.deepEqual(first(lintVrrp([site('a'), site('b', { routerId: 52 })])).hosts, ['a', 'b']);
  });

  it('allow one router id on different interfaces, and hosts without a router_id', () => {
    const other = {
      ...site('b'),
      instances: [{ ...instanceOf('b', { vip: '192.0.2.9/24' }), interface: 'eth1' }],
    };
    assertMatches(
      lintVrrp([site('a'), other].map((each) => ({ ...each, routerName: undefined }))).map(
        ({ rule }) => rule,
      ),
      /alone/,
      /alone/,
    );
  });

  it('group instances that share an address with any member', () => {
    assert.equal(
      groupsOf(['10.0.0.1', '10.0.0.1\n10.0.0.2', '10.0.0.2'].map((vip) => instanceOf('a', { vip }))).length,
      1,
    );
  });

  it('blame nopreempt only on hosts whose priority would be enough', () => {
    const why = (...priorities: number[]) =>
      lintVrrp(
        [100, ...priorities].map((priority, index) =>
          site('abcd'.charAt(index), { nopreempt: true, check: 'weight -20', priority }),
        ),
      ).find(({ rule }) => rule === 'vip-never-moves')?.why ?? '';
    assert.match(why(82, 81, 80), /b 82, c 81, d 80: .*nopreempt b and c never/);
    assert.match(why(80), /too small/);
  });

  it('prefer the checks that name HAProxy, and the first host in a tie', () => {
    const instance = instanceOf('a');
    const disk = { ...first(instance.watches), name: 'disk' };
    const proxy = { ...disk, command: 'pidof HAProxy' };
    assert.deepEqual(
      [[disk, proxy], [disk]].map((watches) => proxyWatches({ ...instance, watches })),
      [[proxy], [disk]],
    );
    assert.equal(electHolder([instance, instanceOf('b')], {}), instance);
    assert.equal(explainPriority(instanceOf('a', { priority: 255, check: 'weight 10' }), {}), '255');
  });
});

describe('the syntax of check scripts', () => {
  const rulesOf = (script: string) =>
    lintCheckScript(script, first(instanceOf('a', { check: 'interval 5' }).watches), () => ({
      hosts: [],
      where: {},
    })).map(({ rule }) => rule.replace('check-script-', ''));
  const scripts = {
    'stops-keepalived': [
      'systemctl  stop  keepalived',
      'service  keepalived  stop',
      'pkill -9 keepalived',
      '[ $# = 0 ] && killall keepalived',
      'pkill keepalived\npkill keepalived',
    ],
    'starts-proxy': [
      'haproxy -f x',
      '  /usr/sbin/haproxy  -D -f x',
      'x ||haproxy -f x',
      'if x; then haproxy -f x; fi',
      'systemctl  start  haproxy',
      'systemctl restart haproxy',
    ],
    'too-slow': ['sleep  10', 'x &&sleep 2.5\n  sleep 2.5', 'if x; then sleep 5; fi'],
  };
  for (const [rule, texts] of Object.entries(scripts))
    it(`has several forms of ${rule}`, () => {
      for (const text of texts) assert.deepEqual(rulesOf(text), [rule], text);
    });

  it('has harmless commands that look similar', () => {
    for (const text of [
      'service keepalived status',
      'killall -0 haproxy',
      'pgrep haproxy -f',
      'echo sleep 9',
      'sleep 4.9',
      'x # pkill keepalived',
    ])
      assert.deepEqual([rulesOf(text), stopsKeepalived(text), isBroken(text)], [[], false, false], text);
  });
});

describe('the files of the VRRP linter', () => {
  const lint = (files: Record<string, string>) =>
    lintKeepalivedFiles(['/k/a.conf'], async (file) => files[file] ?? assert.fail('ENOENT'));

  it('must be readable and have an instance', async () => {
    const error = { kind: 'input', where: { file: '/k/a.conf' } };
    await assert.rejects(lint({}), { ...error, why: 'ENOENT' });
    await assert.rejects(lint({ '/k/a.conf': 'global_defs {\n}' }), { ...error, what: /no vrrp_instance/ });
  });

  it('are named in each finding, also for a script with arguments', async () => {
    for (const line of ['include x', 'includer x', '@a priority 1', '$X=1']) {
      const findings = await lint({
        '/k/a.conf': `${line}\n${config('a', {}).replace('check.sh', 'check.sh -v /x')}`,
        '/k/check.sh': '\npkill keepalived',
      });
      assertMatches(
        findings.map(({ hosts, where }) => `${hosts} ${where.file}:${where.line}`),
        /^a \/k\/a.conf:\d+$/,
        /^a \/k\/check.sh:2$/,
        /^ \/k\/a.conf:1$/,
      );
    }
  });
});
