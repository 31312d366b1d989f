import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import type { Status } from '../../../roles/rabbit-status/status.ts';
import { until } from '../../support/polling.ts';
import { PROXIES, VIP, vipHolder } from './cluster.ts';
import { on, play } from './lab.ts';

/** Damage on one host, and the problem that status.ts must name for it. */
interface Sabotage {
  readonly what: string;
  /** The proxy with the virtual IP, the other proxy, or the broker that is no proxy. */
  readonly on: 'holder' | 'standby' | 'broker';
  readonly run: string;
  readonly undo: string;
  readonly named: RegExp;
}

/** Shell code that evaluates Erlang in the host's broker. `rabbitmqctl` would take a second. */
export const erlang = (code: string) =>
  `HOME=/var/lib/rabbitmq erl_call -sname rabbit -e <<'END'\n${code}.\nEND`;
const calls = (run: string, undo: string) => ({ run: erlang(run), undo: erlang(undo) });
const rule = (match: string) => ({ run: `ip rule add pref 100 ${match}`, undo: 'ip rule del pref 100' });
const stopped = (unit: string) => ({ run: `systemctl stop ${unit}`, undo: `systemctl start ${unit}` });
const server = (state: string) =>
  `echo 'set server rabbitmq_cluster/hadoop003 state ${state}' | socat - UNIX:/run/haproxy/admin.sock`;
const queueIn = (vhost: string, args: object) => {
  const queues = [{ vhost, name: 'q', durable: true, auto_delete: false, arguments: args }];
  const file = JSON.stringify(JSON.stringify({ vhosts: [{ name: vhost }], queues }));
  return calls(`rabbit_definitions:import_raw(<<${file}>>)`, `rabbit_vhost:delete(<<"${vhost}">>, <<>>)`);
};
const CONFIG = '/etc/keepalived/keepalived.conf';

/** The sabotages of a round don't hide each other, so they share their runs of status.ts. */
const ROUNDS: readonly (readonly Sabotage[])[] = [
  [
    {
      what: 'a blocked front port',
      on: 'holder',
      ...rule('ipproto 6 sport 5673 blackhole'),
      named: /hadoop003 get no AMQP greeting at 192\.0\.2\.200:5673/,
    },
    {
      what: 'a blocked port of the standby',
      on: 'standby',
      ...rule('ipproto 6 sport 5673 blackhole'),
      named: /would cost the address 192\.0\.2\.200/,
    },
    {
      what: 'a queue without mirrors',
      on: 'broker',
      ...queueIn('single', {}),
      named: /loss of hadoop003 would cost the only copy of 1 queue \(q \(vhost single/,
    },
    {
      what: 'a quorum queue of two',
      on: 'broker',
      ...queueIn('pair', { 'x-queue-type': 'quorum', 'x-quorum-initial-group-size': 2 }),
      named: /would cost the quorum of 1 queue \(q \(vhost pair/,
    },
  ],
  [
    {
      what: 'a stopped Keepalived',
      on: 'standby',
      ...stopped('keepalived'),
      named: /Keepalived of \w+ does not run.*would cost the address/s,
    },
    {
      what: 'a disk alarm',
      on: 'broker',
      ...calls(
        'rabbit_disk_monitor:set_disk_free_limit(1 bsl 60)',
        'rabbit_disk_monitor:set_disk_free_limit(50000000)',
      ),
      named: /hadoop003 has an alarm: disk/,
    },
    {
      what: 'a connection limit',
      on: 'broker',
      ...calls(
        'rabbit_vhost_limit:set(<<"/">>, [{<<"max-connections">>, 0}], <<>>)',
        'rabbit_vhost_limit:clear(<<"/">>, <<>>)',
      ),
      named: /reached their max-connections: \//,
    },
    {
      what: 'a disabled server',
      on: 'holder',
      run: server('maint'),
      undo: server('ready'),
      named: /has hadoop003 MAINT/,
    },
  ],
  [
    {
      what: 'a standby with another address',
      on: 'standby',
      run: `sed -i.right 's/${VIP}/192.0.2.209/' ${CONFIG}`,
      undo: `mv ${CONFIG}.right ${CONFIG}`,
      named: /does not have 192\.0\.2\.200 in its configuration/,
    },
    {
      what: 'a stopped virtual host',
      on: 'broker',
      ...calls(
        'rabbit_vhost:add(<<"down">>, <<>>), rabbit_vhost_sup_sup:stop_and_delete_vhost(<<"down">>)',
        'rabbit_vhost:delete(<<"down">>, <<>>)',
      ),
      named: /virtual hosts are down on hadoop003: down/,
    },
    {
      what: 'a closed port between nodes',
      on: 'broker',
      ...rule('ipproto 6 dport 4369 prohibit'),
      named: /4369/,
    },
    {
      what: 'a cookie of another group',
      on: 'broker',
      run: 'chgrp root ~rabbitmq/.erlang.cookie',
      undo: 'chgrp rabbitmq ~rabbitmq/.erlang.cookie',
      named: /cookie of hadoop003 is 400 rabbitmq root/,
    },
  ],
  [
    {
      what: 'a broken check script',
      on: 'standby',
      run: 'chmod -x /etc/keepalived/check_haproxy',
      undo: 'chmod +x /etc/keepalived/check_haproxy',
      named: /has a failing check of HAProxy/,
    },
    {
      what: 'suspended listeners',
      on: 'broker',
      ...calls(
        'rabbit_maintenance:suspend_all_client_listeners()',
        'rabbit_maintenance:resume_all_client_listeners()',
      ),
      named: /hadoop003 has suspended port 5672/,
    },
  ],
  // Maintenance mode closes the ports too, so status.ts does not advise resuming them.
  [
    {
      what: 'maintenance mode',
      on: 'broker',
      ...calls('rabbit_maintenance:mark_as_being_drained()', 'rabbit_maintenance:unmark_as_being_drained()'),
      named: /hadoop003 is in maintenance/,
    },
  ],
  [
    {
      what: 'a stopped HAProxy',
      on: 'standby',
      ...stopped('haproxy'),
      named: /HAProxy of \w+ does not answer/,
    },
    {
      what: 'a stopped broker',
      on: 'broker',
      ...stopped('rabbitmq-server'),
      undo: ':',
      named: /hadoop003 is stopped.*hadoop001 would cost the quorum of the cluster/s,
    },
  ],
  [
    {
      what: 'a frozen Keepalived',
      on: 'standby',
      run: 'systemctl kill -s STOP keepalived',
      undo: 'systemctl kill -s KILL keepalived; systemctl restart keepalived',
      named: /Keepalived of \w+ is frozen/,
    },
    {
      what: 'a start that does not end',
      on: 'broker',
      run: `d=/run/systemd/system/rabbitmq-server.service.d; mkdir -p $d; mkfifo -m 666 /run/latch
printf '[Service]\\nExecStartPre=/bin/cat /run/latch\\n' >$d/latch.conf
systemctl daemon-reload; systemctl restart --no-block rabbitmq-server`,
      undo: `timeout 60 sh -c ': >/run/latch'; systemctl start rabbitmq-server
rm /run/latch /run/systemd/system/rabbitmq-server.service.d/latch.conf; systemctl daemon-reload`,
      named: /hadoop003 is starting since \w+ \d{4}-/,
    },
  ],
];

/** The problems that status.ts reports. Its exit code must agree. */
async function problems(): Promise<string> {
  const { code, events } = await play(join(packageRoot, 'playbooks', 'status.ts'));
  const found = events.flatMap((event) => (event.type === 'report' ? (event.data as Status).wrong : []));
  assert.equal(code, found.length === 0 ? 0 : 2);
  return found.join('\n');
}

/** Adds tests for a lab on which site.ts has built the cluster. They leave it healthy. */
export function itNamesSabotages(): void {
  const healthy = () => until(problems, (text) => text === '', 180);
  it('has no problems in status.ts', healthy);
  for (const round of ROUNDS) {
    it(`has problems in status.ts for ${round.map(({ what }) => what).join(', ')}`, async () => {
      const holder = await vipHolder();
      const hosts = { holder, standby: PROXIES.find((host) => host !== holder) ?? '', broker: 'hadoop003' };
      try {
        for (const each of round) await on(hosts[each.on], each.run);
        const missing = (text: string) => round.flatMap(({ named }) => (named.test(text) ? [] : [named]));
        await until(
          problems,
          (text) => missing(text).length === 0,
          90,
          (text) => `${text}\nno match for ${missing(text).join(', ')}`,
        );
      } finally {
        for (const each of round) await on(hosts[each.on], each.undo);
      }
    });
  }
  it('has no problems in status.ts after the repairs', healthy);
}
