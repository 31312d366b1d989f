import assert from 'node:assert/strict';
import { itemsOf } from '../../../lib/features/pruning/items.ts';
import { closedPorts, type FirewallWant, firewall } from '../../../lib/index.ts';
import { defineTask } from '../../../lib/model/define-task.ts';
import { ruleRemovalType } from '../../../lib/tasks/system/firewall.ts';

const NETWORK = `== routes
default via 192.0.2.1 dev eth0
10.0.0.0/8 dev eth1 proto kernel scope link
== ssh
[::ffff:192.0.2.1] 50000 192.0.2.11 2222`;

const tuple = (action: string, ports: string, from = '0.0.0.0/0', rest = 'in') =>
  `${action} tcp ${ports} 0.0.0.0/0 any ${from} ${rest}`;
const ufw = (rules: readonly string[], settings = 'ENABLED=yes\nrunning') =>
  `== ufw\n${settings}\n== IPv4\n${rules.join('\n')}\n`;

const zones = (rules: string) => `internal (active)
  interfaces: eth1

public (default, active)
  target: default
  ${rules}

trusted (active)
  target: ACCEPT
  sources: 172.16.0.0/12
`;
const firewalld = (permanent: string, running: string | null = permanent) => `== firewalld
enabled
DefaultZone=public
${running === null ? '' : `== running\n${zones(running)}`}== permanent
${zones(permanent)}== /usr/lib
ssh.xml:<port protocol="tcp" port="22"/>
http.xml:<port protocol="tcp" port="80"/>
web.xml:<include service="http"/>
web.xml:<port protocol="tcp" port="443"/>
== /etc
ssh.xml:<port port="2222" protocol="tcp"/>
`;

const reply = (host: string) => ({ code: 0, stdout: host + NETWORK, stderr: '' });

/** Also asserts that the predicted state needs no further change. */
function commands(host: string, want: FirewallWant): readonly string[] {
  const task = firewall(want);
  const { apply, after } = task.assess(reply(host), []);
  assert.deepEqual(task.assess(reply(host), [], after?.()).changes, []);
  return String(apply().script).split('\n').filter(Boolean);
}

describe('firewall', () => {
  it('finds a service of ufw among its applications, and then in /etc/services', () => {
    const names =
      '== applications\n[Samba]\nports=137,138/udp|445/tcp\n== services\nhttp 80/tcp www\nbootps 67/udp\n';
    const open = (service: string, ...rules: readonly string[]) =>
      firewall({ service }).assess(reply(ufw(rules) + names), []).changes.length === 0;
    assert.ok(open('www', tuple('allow', '80')));
    assert.ok(!open('Samba', tuple('allow', '445')));
    const samba = ['udp 137,138', 'tcp 445'].map(
      (ports) => `allow ${ports} 0.0.0.0/0 any 0.0.0.0/0 Samba - in`,
    );
    assert.ok(open('Samba', ...samba));
    assert.throws(() => open('gopher'), /gopher/);
  });

  it('needs ip only to choose between the zones of interfaces', () => {
    const assess = (host: string, zone?: string) =>
      firewall({ port: 80, zone }).assess({ code: 0, stdout: `${host}== no ip\n`, stderr: '' }, []).changes;
    assert.throws(() => assess(firewalld('')), /zone internal needs ip: install iproute2/);
    assert.equal(assess(firewalld('').replaceAll('interfaces: eth1', 'interfaces:')).length, 1);
    assert.equal(assess(firewalld(''), 'internal').length, 1);
    assert.equal(assess(ufw([])).length, 1);
  });

  it('does not take a rule of ufw for IPv4 as one for IPv6', () => {
    const changes = (settings: string) =>
      firewall({ port: 80 }).assess(
        reply(ufw([tuple('allow', '80')], `ENABLED=yes\n${settings}\nrunning`)),
        [],
      ).changes;
    assert.deepEqual(changes('IPV6=no'), []);
    assert.equal(changes('IPV6=yes').length, 1);
  });

  it('removes only the rule for exactly this traffic, and denies nothing', () => {
    const host = ufw([
      tuple('allow', '80'),
      tuple('allow', '80', '10.0.0.0/8'),
      tuple('allow', '80', '10.0.0.1'),
    ]);
    assert.deepEqual(commands(host, { port: 80, from: '10.0.0.0/8', state: 'absent' }), [
      'ufw delete allow proto tcp from 10.0.0.0/8 to any port 80',
    ]);
    assert.deepEqual(commands(host, { port: 81, state: 'absent' }), []);
  });

  it('refuses invalid arguments', () => {
    const wrong: readonly (readonly [FirewallWant, RegExp])[] = [
      [{}, /needs a port/],
      [{ enabled: true, from: '10.0.0.1' }, /needs a port/],
      [{ port: '90-80' }, /neither a port/],
      [{ port: 65536 }, /neither a port/],
      [{ port: 1, protocol: 'vrrp' }, /no ports/],
      [{ port: 1, from: 'web1' }, /neither an IP address/],
      [{ port: 1, from: '10.0.0.0/33' }, /neither an IP address/],
      [{ port: 1, from: [] }, /from is empty/],
      [{ port: 1, exclusive: true }, /needs from/],
      [{ protocol: 'all' }, /needs from or to/],
      [{ service: 'ssh', protocol: 'udp' }, /own protocols/],
      [{ port: 1, to: '10.0.0.1' }, /for direction: 'out'/],
      [{ port: 1, comment: "it's" }, /single quote/],
      [{ sources: '10.0.0.1' }, /needs zone/],
      [{ richRule: 'rule drop', port: 1 }, /can't have port/],
      [{ richRule: 'rule drop', state: 'closed' }, /present, absent/],
      [{ richRule: 'rule log prefix="a' }, /not a rich rule/],
      [JSON.parse('{"port":1,"state":"enabled"}'), /'open' or 'closed'/],
    ];
    for (const [want, error] of wrong) assert.throws(() => firewall(want), error);
  });

  it('refuses what the host makes impossible', () => {
    const wrong: readonly (readonly [string, FirewallWant, RegExp])[] = [
      ['', { port: 80 }, /neither firewalld nor ufw/],
      [ufw([]), { port: 80, backend: 'firewalld' }, /firewalld is not installed/],
      [ufw([]) + firewalld(''), { port: 80 }, /both on/],
      [firewalld(''), { port: 80, zone: 'outside' }, /no zone/],
      [ufw([]), { port: 80, from: '2001:db8::1' }, /IPV6=yes/],
      [ufw([tuple('deny', '1:99')]), { port: 80 }, /denies 1-99\/tcp/],
      [ufw([]), { service: 'web' }, /no service 'web'/],
      [ufw([]), { richRule: 'rule masquerade' }, /no rich rules/],
      [firewalld(''), { port: 80, comment: 'web' }, /no comments/],
      [firewalld(''), { port: 80, direction: 'out' }, /no outgoing/],
      [firewalld(''), { policy: 'open' }, /public is not open/],
      [firewalld(''), { zone: 'internal', sources: '172.16.0.0/12' }, /source of the zone trusted/],
    ];
    for (const [host, want, error] of wrong) assert.throws(() => commands(host, want), error);
  });

  it('refuses each way to close the SSH port of the run', () => {
    for (const host of [ufw([tuple('limit', '2222')]), firewalld('services: ssh')]) {
      for (const want of [
        { state: 'closed' },
        { state: 'closed', from: '192.0.2.0/24' },
        { from: '10.0.0.1', exclusive: true },
        { port: undefined, protocol: 'all', from: '192.0.2.1', state: 'closed' },
      ] as const)
        assert.throws(
          () => commands(host, { port: '2000-3000', ...want }),
          /SSH port of this run: 2222\/tcp/,
        );
      assert.match(
        commands(host, { port: 2222, from: '192.0.2.0/24', exclusive: true }).join(),
        /delete limit|remove-service=ssh/,
      );
    }
    assert.throws(() => commands(ufw([], ''), { port: 22, enabled: true }), /SSH port/);
    assert.equal(commands(ufw([], ''), { port: 2222, enabled: true }).at(-1), 'ufw --force enable');
  });

  it('refuses a policy, a service, a source or a rich rule that closes the SSH port', () => {
    const [open, rich] = [firewalld('services: ssh'), 'rule service name="ssh" accept'];
    const wrong: readonly (readonly [string, FirewallWant])[] = [
      [ufw([], 'DEFAULT_INPUT_POLICY=ACCEPT'), { policy: 'closed' }],
      [open, { service: 'ssh', state: 'closed' }],
      [open, { zone: 'internal', sources: '192.0.2.0/24' }],
      [open, { richRule: 'rule family=ipv4 source address=192.0.2.0/24 drop' }],
      [open, { richRule: 'rule family=ipv4 source not address=10.0.0.0/8 service name=ssh reject' }],
      [firewalld(`rich rules:\n\t${rich}`), { richRule: rich, state: 'absent' }],
    ];
    for (const [host, want] of wrong) assert.throws(() => commands(host, want), /SSH port of this run/);
    assert.deepEqual(commands(ufw([tuple('allow', '2222')]), { port: 2222, direction: 'out' }), [
      'ufw allow out proto tcp from any to 0.0.0.0/0 port 2222',
    ]);
  });

  it('closes by default only after it has opened the ports', () => {
    assert.deepEqual(commands(ufw([], 'DEFAULT_INPUT_POLICY=ACCEPT'), { port: 2222, policy: 'closed' }), [
      'ufw allow proto tcp from 0.0.0.0/0 to any port 2222',
      'ufw default deny incoming',
    ]);
  });

  it('finds a rich rule in the form that firewalld prints', () => {
    const host = firewalld('rich rules:\n\trule source mac="0A:00:00:00:00:01" log limit value="1/m" drop');
    const richRule = 'rule priority=0 drop source mac=0a:00:00:00:00:01 log limit value=1/minute';
    assert.deepEqual(commands(host, { richRule }), []);
    assert.equal(commands(host, { richRule: richRule.replace('1/minute', '1/h') }).length, 2);
  });

  it('adds and removes a service with several ports as a whole', () => {
    const start = 'firewall-offline-cmd --zone=public';
    assert.deepEqual(commands(firewalld('', null), { service: 'web' }), [`${start} --add-service=web`]);
    assert.deepEqual(commands(firewalld('services: web', null), { service: 'web', state: 'closed' }), [
      `${start} --remove-service-from-zone=web`,
    ]);
  });

  it('keeps rules that also cover other traffic', () => {
    const host = ufw([
      tuple('allow', '80,443'),
      tuple('allow_log', '80', '10.0.0.1', 'Nginx%20HTTP - in comment=61'),
    ]);
    assert.deepEqual(commands(host, { port: 80, state: 'closed' }), [
      "ufw delete allow log from 10.0.0.1 to any app 'Nginx HTTP'",
      'ufw prepend deny proto tcp from 0.0.0.0/0 to any port 80',
    ]);
    assert.deepEqual(commands(firewalld('services: web', null), { port: 80, state: 'closed' }), [
      `firewall-offline-cmd --zone=public '--add-rich-rule=rule priority="-1" port port="80" protocol="tcp" reject'`,
    ]);
  });

  it('gives a banned sender a rule although the default denies it', () => {
    const ban = { from: '192.0.2.9', state: 'closed' } as const;
    assert.deepEqual(commands(ufw([]), { port: 80, ...ban }), [
      'ufw prepend deny proto tcp from 192.0.2.9 to any port 80',
    ]);
    assert.deepEqual(commands(ufw([]), { protocol: 'all', ...ban }), [
      'ufw prepend deny from 192.0.2.9 to any',
    ]);
    assert.match(commands(firewalld('', null), { port: 80, ...ban }).join(), /address="192.0.2.9".* reject/);
    assert.deepEqual(commands(ufw([]), { port: 80, state: 'closed' }), []);
  });

  it('keeps a ban before the rule that lets its network past a denial', () => {
    const host = ufw([tuple('deny', '70:90', '10.0.0.9'), tuple('deny', '80')]);
    assert.deepEqual(commands(host, { port: 80, from: '10.0.0.0/8' }), [
      'ufw prepend allow proto tcp from 10.0.0.0/8 to any port 80',
      'ufw prepend deny proto tcp from 10.0.0.9 to any port 80',
    ]);
    const exempt = ufw([
      tuple('allow', '80', '10.0.0.9'),
      tuple('deny', '70:90', '10.0.0.9'),
      tuple('deny', '80'),
    ]);
    assert.equal(commands(exempt, { port: 80, from: '10.0.0.0/8' }).length, 1);
  });

  it('makes a running rule permanent', () => {
    assert.deepEqual(commands(firewalld('', 'ports: 80-90/tcp'), { port: [80, 81] }), [
      'firewall-cmd --permanent --zone=public --add-port=80/tcp --add-port=81/tcp',
    ]);
  });

  it('chooses the zone by source, by route, or else the default', () => {
    const { changes } = firewall({ protocol: 'vrrp', from: ['172.16.0.1', '10.0.0.1', '192.0.2.9'] }).assess(
      reply(firewalld('')),
      [],
    );
    assert.deepEqual(
      changes.map(({ what }) => what),
      [
        'vrrp from 10.0.0.1 in the zone internal',
        'vrrp from 192.0.2.9 in the zone public',
        'vrrp from 172.16.0.1 in the zone trusted',
      ],
    );
  });
});

describe('closedPorts', () => {
  const fact = closedPorts([
    { port: 80, from: '192.0.2.9' },
    { protocol: 'vrrp', from: '192.0.2.9' },
  ]);
  const [web, vrrp] = ['80/tcp from 192.0.2.9', 'vrrp from 192.0.2.9'];

  it('names only what no rule can allow', () => {
    const raw =
      '== ufw raw\n-A INPUT -i lo -j ACCEPT\n-A INPUT -p udp --dport 68 -j ACCEPT\n-A INPUT -d 224.0.0.18 -j ACCEPT\n';
    for (const [host, closed] of [
      [ufw([], ''), []],
      [ufw([tuple('allow', '80', '0.0.0.0/0', 'out')]), [web, vrrp]],
      [ufw([tuple('allow', '80', '0.0.0.0/0', 'in_eth0')]), [vrrp]],
      [ufw([]) + raw, [web]],
      [firewalld('ports: 80/tcp', 'protocols: 112'), [web]],
      [firewalld('rich rules:\n\trule family="ipv4" source ipset="peers" service name="web" accept'), [vrrp]],
      [firewalld('ports: 80/tcp\n\trule family="ipv4" source address="192.0.2.9" drop'), [web, vrrp]],
    ] as const)
      assert.deepEqual(fact.parse(reply(host)), closed, host);
  });
});

describe('the removal of a firewall rule that has left a pruned block', () => {
  /** Uses the first resource of the task as a record stores it. */
  function removal(host: string, want: FirewallWant, ...listed: readonly FirewallWant[]) {
    const rule = JSON.parse(JSON.stringify(itemsOf(firewall(want))?.[0]?.want));
    const { apply, warnings = [] } = defineTask(ruleRemovalType)({ label: 'rule', rule, listed }).assess(
      reply(host),
      [],
    );
    return [...String(apply().script).split('\n').filter(Boolean), ...warnings].join('\n');
  }

  it('has one resource for each rule, and none for a setting', () => {
    const labels = (want: FirewallWant) => itemsOf(firewall(want))?.map(({ label }) => label);
    assert.deepEqual(labels({ port: 80, service: 'ssh', from: '10.0.0.1', zone: 'dmz' }), [
      'firewall rule 80/tcp from 10.0.0.1 in the zone dmz',
      'firewall rule ssh from 10.0.0.1 in the zone dmz',
    ]);
    assert.deepEqual(labels({ policy: 'closed', enabled: true }), []);
  });

  it('first gives a listed port a rule of its own, and opens no other port', () => {
    assert.match(
      removal(ufw([tuple('allow', '70:90')]), { port: '70-90' }, { port: 80 }, { port: 443 }),
      /^ufw allow .* port 80\nufw delete allow .* port 70:90$/,
    );
  });

  it('removes a range of firewalld before it adds one of its ports', () => {
    const script = removal(firewalld('ports: 70-90/tcp', null), { port: '70-90' }, { port: 80 });
    assert.match(script, /^.*--remove-port=70-90.*\n.*--add-port=80\/tcp$/);
  });

  it('keeps a rule that a task lists in other words', () => {
    assert.equal(removal(firewalld('ports: 80/tcp'), { service: 'http' }, { port: 80 }), '');
  });

  it('removes a deny rule, an outgoing rule, a rich rule and a source', () => {
    const ban = { port: 80, from: '10.0.0.1', state: 'closed' } as const;
    assert.match(removal(ufw([tuple('deny', '80', ban.from)]), ban), /^ufw delete deny .*10.0.0.1/);
    const out = ufw(['allow udp 53 10.0.0.1 any 0.0.0.0/0 out']);
    assert.match(
      removal(out, { port: 53, protocol: 'udp', direction: 'out', to: '10.0.0.1' }),
      /delete allow out/,
    );
    const richRule = 'rule service name="http" drop';
    assert.match(removal(firewalld(`rich rules:\n\t${richRule}`), { richRule }), /--remove-rich-rule/);
    assert.match(removal(firewalld(''), { zone: 'trusted', sources: '172.16.0.0/12' }), /--remove-source/);
  });

  it('warns if a rule that no task lists keeps the port open', () => {
    const host = ufw([tuple('allow', '80'), tuple('allow', '70:90')]);
    assert.match(removal(host, { port: 80 }), /80\/tcp stays open/);
    assert.doesNotMatch(removal(host, { port: 80 }, { port: '70-90' }), /stays open/);
  });

  it("rejects the SSH port's rule, unless a listed task still opens the port", () => {
    const host = ufw([tuple('allow', '2000:3000')]);
    assert.throws(() => removal(host, { port: '2000-3000' }), /would close the SSH port/);
    assert.match(removal(host, { port: '2000-3000' }, { port: 2222 }), /^ufw allow .* 2222\n/);
  });
});
