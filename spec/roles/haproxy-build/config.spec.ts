import assert from 'node:assert/strict';
import { secret } from '../../../lib/index.ts';
import { serverName } from '../../../roles/domain/haproxy/names.ts';
import type { HaproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { haproxyConfig, haproxyUsers } from '../../../roles/haproxy-build/config.ts';
import { haproxyProfile } from '../../../roles/haproxy-build/tasks.ts';
import { haproxyUnit } from '../../../roles/haproxy-build/unit.ts';
import { brokers, haproxyWith, known } from './hosts.ts';

const GOLDEN = `# Written by ts-play (role haproxy-build): changes made here are lost.
global
    log stdout format short local0 info
    maxconn 4196
    user haproxy
    group haproxy
    chroot /var/lib/haproxy
    stats socket /run/haproxy/admin.sock user root group haproxy mode 660 level admin expose-fd listeners
    stats timeout 30s
    # After a reload, the old worker runs until its connections end, but no longer than this.
    hard-stop-after 30m

defaults
    log global
    mode tcp
    option tcplog
    option dontlognull
    option redispatch
    retries 3
    timeout connect 5s
    timeout client 3h
    timeout server 3h
    timeout check 5s
    # Start even if the name of a broker does not resolve yet.
    default-server init-addr last,libc,none

listen rabbitmq_cluster
    bind *:5673 transparent
    maxconn 4096
    balance leastconn
    option clitcpka
    clitcpka-idle 60s
    clitcpka-intvl 10s
    clitcpka-cnt 6
    option srvtcpka
    srvtcpka-idle 3s
    srvtcpka-intvl 3s
    srvtcpka-cnt 40
    option tcp-check
    tcp-check connect port 5672
    tcp-check send-binary 414d515000000901
    tcp-check expect rbinary ^(010000[0-9A-F]{8}000A000A|1503)
    server hadoop001 192.0.2.11:5672 check inter 750 fastinter 750 rise 2 fall 2 weight 1 on-marked-down shutdown-sessions
    server hadoop002 192.0.2.12:5672 check inter 750 fastinter 750 rise 2 fall 2 weight 1 on-marked-down shutdown-sessions

listen monitor
    bind 127.0.0.1:8100
    mode http
    option httplog
    timeout client 30s
    timeout server 30s
    timeout http-request 10s
    stats enable
    stats uri /stats
    stats refresh 5s
    stats hide-version
    stats http-request auth realm HAProxy unless { http_auth(stats) }

frontend health
    bind 127.0.0.1:8101
    mode http
    timeout client 5s
    timeout http-request 5s
    http-request set-log-level silent
    # The variables proc.* belong to the whole process: the time at which a broker was last seen up.
    http-request set-var(proc.broker_seen) date if { nbsrv(rabbitmq_cluster) gt 0 } || !{ var(proc.broker_seen) -m found }
    http-request set-var(txn.without) date,sub(proc.broker_seen)
    http-request return status 503 hdr seconds-without-broker %[var(txn.without)] if { var(txn.without) -m int ge 10 }
    http-request return status 200 if { path /healthz }
    http-request return status 404
`;

describe("HAProxy's configuration", () => {
  it('has these defaults with the check amqp', () =>
    assert.equal(haproxyConfig(haproxyWith({ haproxy_check: 'amqp' }), brokers), GOLDEN));

  it('applies haproxy_keepalive_idle only to the clients', () => {
    const text = haproxyConfig(haproxyWith({ haproxy_keepalive_idle: '9s' }), brokers);
    assert.deepEqual(text.match(/\w+-idle .*/g), ['clitcpka-idle 9s', 'srvtcpka-idle 3s']);
  });

  it('closes old connections later on the second proxy', () => {
    const stop = (time: string) =>
      /^ {4}hard-stop-after (.+)$/m.exec(
        haproxyConfig(haproxyWith({ haproxy_hard_stop_after: time }), brokers, 1),
      )?.[1];
    assert.deepEqual(['30m', '5s', '20d'].map(stop), ['60m', '10s', '20d']);
  });

  it('follows its variables', () => {
    const text = haproxyConfig(
      haproxyWith({
        haproxy_front_bind: '192.0.2.200',
        haproxy_front_port: 5670,
        haproxy_backend_port: 5671,
        haproxy_balance: 'source',
        haproxy_check_inter: 3000,
        haproxy_check_rise: 1,
        haproxy_check_fall: 4,
        haproxy_weight: 10,
        haproxy_maxconn: 10,
        haproxy_stats_bind: '127.0.0.1',
        haproxy_health_port: 9101,
      }),
      [known('b', 'fd00::1')],
    );
    for (const line of [
      'bind 192.0.2.200:5670 transparent',
      'balance source',
      'server b [fd00::1]:5671 check inter 3000 fastinter 1000 rise 1 fall 4 weight 10 on-marked-down shutdown-sessions',
      'maxconn 110',
      'bind 127.0.0.1:8100',
      'bind 127.0.0.1:9101',
    ]) {
      assert.ok(text.includes(`    ${line}\n`), line);
    }
  });

  it('uses the address for clients of a broker that has one', () => {
    const behindNat = known('b', '192.0.2.1', ['brokers'], { haproxy_backend_address: '198.51.100.7' });
    assert.match(haproxyConfig(haproxyWith(), [behindNat]), / server b 198\.51\.100\.7:5672 /);
  });

  it('gives servers names that are valid in HAProxy', () => {
    assert.equal(serverName('mq 1:eu/west'), 'mq_1_eu_west');
    assert.equal(serverName('hadoop001.example.net'), 'hadoop001.example.net');
  });

  it('keeps the password in a separate file, escaped as one word', () => {
    const users = haproxyUsers('admin', secret(`a b'c"d#e\\f$g`));
    assert.equal(String(users), '***');
    assert.match(users.reveal(), /^ {4}user admin insecure-password a\\ b\\'c\\"d\\#e\\\\f\$g$/m);

    const password = secret('gu3ss-me');
    assert.ok(!haproxyConfig(haproxyWith({ haproxy_stats_password: password }), brokers).includes('gu3ss'));
  });
});

describe('the options of HAProxy', () => {
  const lines = (changed: Partial<HaproxyVars>) =>
    haproxyConfig(haproxyWith(changed), brokers)
      .split('\n')
      .map((line) => line.trim());

  it('serve TLS on a separate port, in addition to the plain port or instead of it', () => {
    const tls = 'bind *:5674 ssl crt /etc/haproxy/front.pem ssl-min-ver TLSv1.3 transparent';
    const both = lines({ haproxy_tls_port: 5674, haproxy_tls_min_version: 'TLSv1.3' });
    assert.ok(both.includes(tls) && both.includes('bind *:5673 transparent'));
    const only = lines({
      haproxy_tls_port: 5674,
      haproxy_tls_min_version: 'TLSv1.3',
      haproxy_tls_only: true,
    });
    assert.ok(only.includes(tls) && !only.includes('bind *:5673 transparent'));
  });

  it('listen only on the given addresses', () => {
    const text = lines({
      haproxy_front_addresses: ['192.0.2.200', 'fd00::1'],
      haproxy_front_port: 5672,
    });
    assert.ok(
      text.includes('bind 192.0.2.200:5672 transparent') && text.includes('bind [fd00::1]:5672 transparent'),
    );
    assert.ok(!text.some((line) => line.startsWith('bind *:567')));
  });

  it("send the clients' addresses to the brokers, and a client address in checks", () => {
    const servers = lines({ haproxy_proxy_protocol: true }).filter((line) => line.startsWith('server '));
    assert.ok(servers.length === 2 && servers.every((line) => line.endsWith(' port 5672 send-proxy-v2')));
    const checked = lines({ haproxy_proxy_protocol: true, haproxy_check: 'amqp' });
    assert.ok(checked.includes(String.raw`tcp-check send PROXY\ TCP4\ 127.0.0.1\ 127.0.0.1\ 9\ 9\r\n`));
    assert.ok(!checked.some((line) => line.includes('connect') && line.includes('send-proxy')));
  });

  it('check a broker by its answer to the AMQP protocol header', () => {
    const text = lines({ haproxy_check: 'amqp' });
    const at = text.indexOf('option tcp-check');
    assert.deepEqual(text.slice(at, at + 4), [
      'option tcp-check',
      'tcp-check connect port 5672',
      'tcp-check send-binary 414d515000000901',
      'tcp-check expect rbinary ^(010000[0-9A-F]{8}000A000A|1503)',
    ]);
  });

  it('serve metrics for Prometheus on a separate port', () => {
    const text = lines({ haproxy_metrics_port: 8405, haproxy_metrics_bind: '127.0.0.1' });
    assert.ok(text.includes('bind 127.0.0.1:8405'));
    assert.ok(text.includes('http-request use-service prometheus-exporter if { path /metrics }'));
    assert.ok(!lines({}).includes('frontend metrics'));
  });
});

describe('the sections of others', () => {
  it('come last in haproxy.cfg, as they were given', () => {
    const text = haproxyConfig(
      haproxyWith({ haproxy_extra_config: 'frontend shop\n    bind *:8080\n' }),
      brokers,
    );
    assert.ok(text.endsWith('\n# From haproxy_extra_config.\nfrontend shop\n    bind *:8080\n'));
  });
});

describe("HAProxy's unit", () => {
  it('checks both files before every start and reload', () => {
    const check =
      '/opt/haproxy/current/sbin/haproxy -c -f /etc/haproxy/haproxy.cfg -f /etc/haproxy/users.cfg';
    const lines = haproxyUnit('/opt/haproxy/current/sbin/haproxy').split('\n');
    assert.equal(
      lines.indexOf(`ExecStartPre=${check}`) + 1,
      lines.findIndex((line) => line.startsWith('ExecStart=')),
    );
    assert.equal(
      lines.indexOf(`ExecReload=${check}`) + 1,
      lines.indexOf('ExecReload=/bin/kill -USR2 $MAINPID'),
    );
    assert.ok(lines.includes('Type=notify') && lines.includes('Restart=always'));
  });

  it('has a profile entry that names no version', () => {
    assert.match(haproxyProfile('/usr/app'), /^export HAPROXY_HOME=\/usr\/app\/haproxy\/current$/m);
  });
});
