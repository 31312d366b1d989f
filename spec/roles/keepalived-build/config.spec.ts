import assert from 'node:assert/strict';
import { secret } from '../../../lib/index.ts';
import { checkScript } from '../../../roles/domain/keepalived/check-script.ts';
import type { KeepalivedVars } from '../../../roles/domain/settings/keepalived.ts';
import { keepalivedAuth, keepalivedConfig } from '../../../roles/keepalived-build/config.ts';
import { parseNetwork } from '../../../roles/keepalived-build/network.ts';
import { siteOf } from '../../../roles/keepalived-build/site.ts';
import { keepalivedUnit } from '../../../roles/keepalived-build/unit.ts';
import { known } from '../haproxy-build/hosts.ts';
import { holder, keepalivedWith, proxies } from './hosts.ts';

const NETWORK = parseNetwork(String.raw`1: lo    inet 127.0.0.1/8 scope host lo\  x
2: eth0    inet 192.0.2.11/24 scope global eth0\  x
3: eth1    inet 198.51.100.11/24 scope global eth1\  x
route
default via 198.51.100.1 dev eth1`);

const ORDER = new Map([
  ['hadoop001', 254],
  ['hadoop002', 253],
]);

const GOLDEN = `# Written by ts-play (role keepalived-build): changes made here are lost.
global_defs {
    router_id hadoop001
    enable_script_security
    script_user keepalived_script
    # A second master tells the first that it gives way, so that the first announces the addresses again by ARP.
    vrrp_higher_prio_send_advert true
}

# Without a weight, a failed check is a FAULT: the host releases the addresses, and can take them again when HAProxy works.
vrrp_script haproxy {
    script "/etc/keepalived/check_haproxy"
    interval 1
    timeout 1
    fall 2
    rise 2
}

vrrp_instance proxies {
    state BACKUP
    nopreempt
    interface eth0
    virtual_router_id 51
    priority 254
    advert_int 1
    unicast_src_ip 192.0.2.11
    unicast_peer {
        192.0.2.12
    }
    include /etc/keepalived/auth.conf
    track_script {
        haproxy
    }
    virtual_ipaddress {
        192.0.2.200/24 dev eth0
    }
    notify_backup "/usr/libexec/keepalived/ts-play-reset-connections 192.0.2.200" root
    notify_fault "/usr/libexec/keepalived/ts-play-reset-connections 192.0.2.200" root
    notify_stop "/usr/libexec/keepalived/ts-play-reset-connections 192.0.2.200" root
}
`;

function config(changed: Partial<KeepalivedVars> = {}, host = proxies[0]): string {
  return keepalivedConfig(keepalivedWith(changed), siteOf(holder(host, changed), NETWORK, proxies, ORDER));
}

describe("Keepalived's configuration", () => {
  it('resets the connections to its virtual IPs in each state without them', () => {
    const text = config({
      keepalived_vips: ['192.0.2.200/24', '192.0.2.201'],
    });
    assert.deepEqual(
      text.match(/notify.*/g),
      ['backup', 'fault', 'stop'].map(
        (state) =>
          `notify_${state} "/usr/libexec/keepalived/ts-play-reset-connections 192.0.2.200 192.0.2.201" root`,
      ),
    );
  });

  it('has these defaults', () => assert.equal(config(), GOLDEN));

  it('adds the prefix of the network to an address without one', () => {
    assert.match(config({ keepalived_vips: ['192.0.2.201'] }), /^ {8}192\.0\.2\.201\/24 dev eth0$/m);
  });

  it("uses the interface with the host's address, otherwise that of the default route", () => {
    assert.match(config({}, known('hadoop001', '192.0.2.11')), /interface eth0$/m);
    assert.match(config({}, known('hadoop001', '203.0.113.1')), /interface eth1$/m);
    assert.match(config({ keepalived_interface: 'bond0' }), /interface bond0$/m);
  });

  it('fails when no interface has the address and there is no default route', () => {
    const lost = { ...NETWORK, defaultRoute: undefined };
    assert.throws(
      () => siteOf(holder(known('a', '203.0.113.1')), lost, proxies, ORDER),
      /no network interface of a has the address 203\.0\.113\.1/,
    );
  });

  it('lists the peers with keepalived_unicast', () => {
    const text = config({ keepalived_unicast: true });
    assert.match(text, /unicast_src_ip 192\.0\.2\.11\n {4}unicast_peer \{\n {8}192\.0\.2\.12\n {4}\}\n/);
  });

  it('has a section for each further group, with the highest priority on another host', () => {
    const second = { name: 'second', virtual_router_id: 52, vips: ['192.0.2.201', '192.0.2.202/32'] };
    const text = config({ keepalived_instances: [second] });
    assert.ok(text.startsWith(GOLDEN));
    assert.equal(
      text.slice(GOLDEN.length),
      `
${GOLDEN.slice(GOLDEN.indexOf('vrrp_instance'))
  .replace('proxies', 'second')
  .replace('id 51', 'id 52')
  .replaceAll('192.0.2.200"', '192.0.2.201 192.0.2.202"')
  .replace('priority 254', 'priority 253')
  .replace('192.0.2.200/24 dev eth0', '192.0.2.201/24 dev eth0\n        192.0.2.202/32 dev eth0')}`,
    );
  });

  it('puts each peer on its own line, and custom sections last', () => {
    const host = holder(proxies[0], { keepalived_unicast: true, keepalived_extra_config: '  # custom\n\n' });
    const text = keepalivedConfig(
      host.vars,
      siteOf(host, NETWORK, [...proxies, known('third', '192.0.2.13')], ORDER),
    );
    assert.match(text, /192.0.2.12\n +192.0.2.13\n.*\n {2}# custom\n$/s);
  });

  it('names a variable whose value cannot be written', () => {
    for (const name of ['keepalived_script_user', 'keepalived_router_id'])
      assert.throws(() => config({ [name]: 'a\nb' }), new RegExp(name));
    assert.throws(() => keepalivedAuth(secret('a\nb')), /keepalived_auth_pass/);
  });

  it('preempts only with keepalived_preempt', () => {
    assert.doesNotMatch(config({ keepalived_preempt: true }), /nopreempt/);
    assert.match(config({ keepalived_preempt: true, keepalived_state: 'MASTER' }), /state MASTER/);
  });

  it('lowers the priority of a host without brokers if hosts can preempt each other', () => {
    const text = config({ keepalived_preempt: true });
    assert.match(text, /vrrp_script haproxy \{\n {4}script "\/etc\/keepalived\/check_haproxy haproxy"/);
    assert.match(
      text,
      /vrrp_script brokers \{\n {4}script "\/etc\/keepalived\/check_haproxy brokers"\n {4}weight -100/,
    );
    assert.match(text, /track_script \{\n {8}haproxy\n {8}brokers\n {4}\}/);
  });

  it('keeps the password in a separate file', () => {
    const auth = keepalivedAuth(secret('s3cretpw'));
    assert.equal(String(auth), '***');
    assert.match(auth.reveal(), /^ {4}auth_pass s3cretpw$/m);
    assert.ok(!config().includes('s3cretpw'));
  });

  it('has a unit that tests the configuration before every start and reload', () => {
    const lines = keepalivedUnit('/usr/app/keepalived/current/sbin/keepalived').split('\n');
    const keepalived = '/usr/app/keepalived/current/sbin/keepalived';
    const check = `/bin/sh -c "( trap '' TERM; exec ${keepalived} --config-test -f /etc/keepalived/keepalived.conf )"`;
    assert.ok(lines.includes(`ExecStartPre=${check}`));
    assert.equal(
      lines.indexOf(`ExecReload=${check}`) + 1,
      lines.indexOf('ExecReload=/bin/kill -HUP $MAINPID'),
    );
  });
});

describe('the check script', () => {
  it('uses the given port', () =>
    assert.match(checkScript({ port: 9101, after: 10, release: 6 }), /\/dev\/tcp\/127\.0\.0\.1\/9101/));
});
