import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import type { Script } from '../../../lib/index.ts';
import { haproxyVars } from '../../../roles/domain/settings/haproxy.ts';
import { keepalivedVars } from '../../../roles/domain/settings/keepalived.ts';
import { haproxyConfig } from '../../../roles/haproxy-build/config.ts';
import { expressKeepalived } from '../../../roles/rabbit-adopt/proxies/keepalived.ts';
import { showHaproxy, showKeepalived } from '../../../roles/rabbit-adopt/proxies/shown.ts';
import { expressHaproxy } from '../../../roles/rabbit-adopt/proxies/unmanaged-haproxy.ts';
import { linesOf } from '../../../roles/rabbit-adopt/proxies/values.ts';
import { brokers, haproxyWith } from '../haproxy-build/hosts.ts';

/** What the host sends about a configuration. */
function sent(filter: Script, config: string): string {
  const { stdout, status } = spawnSync('sh', ['-c', filter.reveal()], { input: config, encoding: 'utf8' });
  assert.equal(status, 0);
  return stdout.trimEnd().replaceAll(/^text /gm, '');
}

const variables = (vars: Readonly<Record<string, unknown>>, schema: Parameters<typeof linesOf>[1]) =>
  Object.fromEntries(linesOf(vars, schema, 'file').map(({ name, value }) => [name, value]));

const haproxy = (config: string) =>
  expressHaproxy(sent(showHaproxy, config), (address) => /^(mq\d|192\.0\.2\.1\d)$/.test(address));

describe('the variables of a HAProxy that others built', () => {
  const handWritten = `
global
    log 127.0.0.1 local0 info
    maxconn 4096
    uid 99
    daemon
defaults
    log global
    mode tcp
    maxconn 2000
    timeout connect 5s
    timeout client 120s   # two minutes
    timeout server 120000
listen rabbitmq_cluster
    bind :5671
    balance roundrobin
    server node1 mq1:5672 check inter 5000 rise 2 fall 3 weight 1
    server node2 mq2:5672 check inter 5000 rise 2 fall 3 weight 1
listen monitor
    bind 127.0.0.1:8200
    mode http
    stats enable
    stats uri /status
    stats auth admin:do-not-show
`;

  it('describe a hand-written configuration', () => {
    const { vars, rest, servers } = haproxy(handWritten);
    assert.deepEqual(variables(vars, haproxyVars), {
      haproxy_front_port: 5671,
      haproxy_balance: 'roundrobin',
      haproxy_maxconn: 2000,
      haproxy_timeout_client: '120s',
      haproxy_timeout_server: '120000ms',
      haproxy_check_inter: 5000,
      haproxy_check_fall: 3,
      haproxy_stats_bind: '127.0.0.1',
      haproxy_stats_port: 8200,
      haproxy_stats_uri: '/status',
    });
    assert.deepEqual(rest, [
      'global: log 127.0.0.1 local0 info',
      'global: uid 99',
      'listen monitor: stats ***',
    ]);
    assert.deepEqual(
      servers.map(({ address, port }) => [address, port]),
      [
        ['mq1', 5672],
        ['mq2', 5672],
      ],
    );
    const written = haproxyConfig(haproxyWith(variables(vars, haproxyVars)), brokers);
    for (const line of [
      'bind *:5671 transparent',
      'balance roundrobin',
      'timeout client 120s',
      'stats uri /status',
    ])
      assert.ok(written.includes(`    ${line}\n`), line);
  });

  it('keep the sections for other purposes, with their defaults', () => {
    const { vars } = haproxy(`
defaults
  mode http
  timeout client 50000
frontend amqp
  mode tcp
  bind 192.0.2.200:5680,192.0.2.201:5680
  bind 192.0.2.200:5681,192.0.2.201:5681 ssl crt /etc/haproxy/mq.pem
  default_backend mq
backend mq
  mode tcp
  balance source
  default-server inter 3s
  server one 192.0.2.11 check send-proxy-v2
  server two 192.0.2.12 check send-proxy-v2
frontend web
  bind :8080
  default_backend app
backend app
  server app1 192.0.2.99:8081
`);
    assert.deepEqual(variables(vars, haproxyVars), {
      haproxy_front_addresses: ['192.0.2.200', '192.0.2.201'],
      haproxy_front_port: 5680,
      haproxy_tls_port: 5681,
      haproxy_balance: 'source',
      haproxy_timeout_client: '50000ms',
      haproxy_check_inter: 3000,
      haproxy_check_fall: 3,
      haproxy_proxy_protocol: true,
      haproxy_extra_config: `defaults
    mode http
    timeout client 50000
frontend web
    bind :8080
    default_backend app
backend app
    server app1 192.0.2.99:8081`,
    });
  });

  it('don’t contain secrets, and name each line without a variable', () => {
    const config = `
userlist ops
  user bob insecure-password do-not-show
listen mq
  bind /run/mq.sock
  bind :5672
  bind :5673
  bind 192.0.2.200:5671 ssl crt /etc/mq.pem
  balance hdr(x)
  http-request set-header X-Api do-not-show
  option httpchk GET /health?key=do-not-show
  server a 192.0.2.11:5672 check backup
  server b 192.0.2.12:5673
frontend health
  bind :80
frontend api
  bind :81
  http-request set-header X-Api do-not-show
`;
    assert.doesNotMatch(sent(showHaproxy, config), /do-not-show/);
    assert.deepEqual(haproxy(config).rest, [
      'listen mq: http-request ***',
      'listen mq: option ***',
      'listen mq: balance hdr(x)',
      'listen mq: bind /run/mq.sock',
      'listen mq: bind :5673',
      'listen mq: bind 192.0.2.200:5671 ssl crt /etc/mq.pem',
      'listen mq: different options for each server',
      'listen mq: a different port for each server',
      'listen mq: server … backup',
      'userlist ops: the whole section, because it may contain secrets',
      'frontend health: the whole section, because ts-play uses this name',
      'frontend api: the whole section, because it may contain secrets',
    ]);
  });

  it('are missing if no section has brokers', () => {
    const { vars, rest } = haproxy('listen web\n  bind :80\n  server a 192.0.2.99:80');
    assert.deepEqual([vars, rest], [{}, ['no section sends clients to the brokers']]);
  });
});

describe('the variables of a Keepalived that others built', () => {
  const config = (priority: number, other: number) =>
    sent(
      showKeepalived,
      `! Configuration
global_defs {
   router_id lb
   notification_email { ops@example.com }
}
vrrp_script chk_haproxy {
    script "/usr/bin/check haproxy do-not-show"
    interval 5
    weight 10
}
vrrp_instance VI_1 {
    state MASTER
    interface eth1
    virtual_router_id 7
    priority ${priority}
    notify_master "/usr/bin/tell do-not-show"
    authentication {
        auth_type PASS
        auth_pass do-not-show
    }
    track_script {
        chk_haproxy
    }
    virtual_ipaddress {
        192.0.2.200/24 dev eth1
        2001:db8::200
    }
}
vrrp_instance VI_2 {
    interface eth1
    virtual_router_id 8
    priority ${other}
    virtual_ipaddress {
        192.0.2.201
    }
}
virtual_server 192.0.2.200 80 {
    real_server 192.0.2.11 80 {
        weight 1
    }
}
`,
    );

  it('say how it is configured, and what they do not express', () => {
    const all = new Map([
      ['a', config(100, 50)],
      ['b', config(90, 60)],
    ]);
    assert.doesNotMatch([...all.values()].join(), /do-not-show/);
    const { vars, rest } = expressKeepalived('a', all);
    assert.deepEqual(variables(vars, keepalivedVars), {
      keepalived_router_id: 'lb',
      keepalived_interface: 'eth1',
      keepalived_state: 'MASTER',
      keepalived_preempt: true,
      keepalived_priority: 100,
      keepalived_check_interval: 5,
      keepalived_unicast: false,
      keepalived_check_fall: 1,
      keepalived_check_rise: 1,
      keepalived_virtual_router_id: 7,
      keepalived_vips: ['192.0.2.200/24'],
      keepalived_instances: [{ name: 'VI_2', virtual_router_id: 8, vips: ['192.0.2.201'], prefer: 'b' }],
    });
    assert.deepEqual(rest, [
      'global_defs: notification_email',
      'vrrp_script chk_haproxy: ts-play has its own check of HAProxy',
      'vrrp_instance VI_1: notify_master',
      'vrrp_instance VI_1: the address 2001:db8::200',
      'virtual_server 192.0.2.200 80: the whole section',
    ]);
  });
});
