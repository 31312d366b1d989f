import assert from 'node:assert/strict';
import { on, type Played } from './lab.ts';
import { succeeded } from './outcomes.ts';
import { erlang } from './sabotages.ts';

const COOKIE = '/var/lib/rabbitmq/.erlang.cookie';

/** A role, a host, a manual change there, and a script whose output shows that change. */
const DRIFT_BY_ROLE = [
  ['erlang-cookie', 'hadoop003', `printf ANOTHERCOOKIEVALUE0123456789 >${COOKIE}`, `sha256sum ${COOKIE}`],
  [
    'rabbit-join',
    'hadoop003',
    erlang('rabbit_nodes:set_cluster_name(<<"other">>, <<>>)'),
    erlang('rabbit_nodes:cluster_name()'),
  ],
  [
    'ha-policy',
    'hadoop003',
    erlang('rabbit_policy:delete(<<"/">>, <<"ha-all">>, <<>>)'),
    erlang('length(rabbit_policy:list())'),
  ],
  [
    'haproxy-build',
    'hadoop001',
    'echo "# by hand" >>/etc/haproxy/haproxy.cfg',
    'cat /etc/haproxy/haproxy.cfg',
  ],
  [
    'keepalived-build',
    'hadoop001',
    'chmod 700 /etc/keepalived/auth.conf',
    'stat -c %a /etc/keepalived/auth.conf',
  ],
] as const;

/** Adds a test of each of the five roles, for a cluster that `site` has built. */
export function itRepairsDriftByRole(site: (args: readonly string[]) => Promise<Played>): void {
  for (const [role, host, drift, probe] of DRIFT_BY_ROLE)
    it(`repairs the drift of ${role} with only that role`, async () => {
      const before = await on(host, probe);
      await on(host, drift);
      assert.notEqual(await on(host, probe), before);
      const only = succeeded(await site(['--role', role]));
      assert.equal(await on(host, probe), before);
      const roles = new Set(only.events.flatMap((event) => (event.type === 'task' ? [event.role] : [])));
      assert.deepEqual([...roles], [role, 'rabbit-clients']);
    });
}
