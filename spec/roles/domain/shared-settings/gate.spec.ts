import assert from 'node:assert/strict';
import { type Playbook, prepare } from '../../../../lib/index.ts';
import { asDeployed } from '../../../../roles/domain/client-test/deployed.ts';
import { loginOf, waysOf } from '../../../../roles/domain/client-test/tours.ts';
import { reachesPrivatePorts } from '../../../../roles/domain/host-names/private-ports.ts';
import { sharedSettings } from '../../../../roles/domain/shared-settings/gate.ts';
import { inventoryOf, loadSite, type Values } from '../../rabbit-leftovers/site.ts';
import { BASE } from './inventories.ts';
import { Preflight } from './preflight.ts';
import { type Options, transitionsOf } from './world.ts';

describe('shared settings @ci', () => {
  let playbook: Playbook;
  before(async () => {
    playbook = await loadSite();
  });

  /** @param without matches what the hosts lack, as in `two file /etc/haproxy` */
  async function preflight(
    from: Values,
    to: Values,
    options: Options = {},
    without?: RegExp,
  ): Promise<Preflight> {
    const [transition = assert.fail()] = await transitionsOf(
      playbook,
      [from, to].map((values) => ({ ...BASE, ...values })),
    );
    const before = new Map([...transition.before].filter(([key]) => !without?.test(key)));
    return new Preflight(playbook, { ...transition, before }, options);
  }
  const rejection = async (...given: Parameters<typeof preflight>) => (await preflight(...given)).rejection();
  const PASSWORD = { keepalived_auth_pass: 'another' };

  describe('the gate', () => {
    it('reads nothing in a converged full run', async () => {
      const run = await preflight({}, {});
      assert.equal(await run.rejection(), '');
      assert.deepEqual([...run.queries], []);
    });

    it('does not contact the other proxy if nothing shared changes', async () => {
      const run = await preflight(
        // With unicast, each proxy needs the addresses of the others.
        { keepalived_unicast: false },
        { keepalived_unicast: false, keepalived_check_fall: 3 },
        { roles: ['keepalived-build'], hosts: ['one'] },
      );
      await run.rejection();
      assert.deepEqual(
        [...run.queries],
        [
          'one: deployed configuration of Keepalived',
          'one: IPv4 addresses',
          'one: recorded cluster addresses',
          'one: VRRP settings in keepalived.conf',
        ],
      );
    });

    it('advises the roles and hosts that the first addition needs too', async () => {
      assert.match(
        await rejection(
          {},
          { ...PASSWORD, haproxy_health_port: 8102 },
          { roles: ['haproxy-build'], hosts: ['one'] },
        ),
        /: ts-play site\.ts --role haproxy-build --role keepalived-build --limit one,two$/,
      );
    });

    it('is checked once in a play, although several roles have it', () => {
      const gates = new Set(playbook.plays[0]?.roles?.flatMap((use) => use.gates ?? []));
      for (const { name } of [sharedSettings, reachesPrivatePorts])
        assert.equal([...gates].filter((gate) => gate.name === name).length, 1, name);
    });

    it('compares the default tick time', async () => {
      assert.match(
        await rejection({ rabbit_failover: 'standard' }, {}, { hosts: ['one'] }),
        /about the tick time/,
      );
    });

    it('rejects a VRRP change while the other proxy is unreachable', async () => {
      const run = await preflight({}, PASSWORD, { hosts: ['one'] });
      run.unreachable.add('two');
      assert.match(await run.rejection(), /VRRP password.*does not answer/s);
    });

    it('rejects a new proxy with another password than its partner runs', async () => {
      assert.match(await rejection({}, PASSWORD, { hosts: ['two'] }, /^two file/), /VRRP password/);
    });

    it('rejects finishing an interrupted change of both proxies on only one', async () => {
      const [converged = assert.fail()] = await transitionsOf(playbook, [BASE, BASE]);
      const before = new Map(converged.before);
      for (const host of ['one', 'two'])
        before.set(`${host} file /var/lib/ts-play/previous-keepalived-v1/paths`, '');
      const run = new Preflight(playbook, { ...converged, before }, { hosts: ['one'] });
      assert.match(await run.rejection(), /interrupted change.*--limit one,two$/s);
    });

    it('accepts the first proxy alone', async () => {
      assert.equal(await rejection({}, PASSWORD, { hosts: ['one'] }, /^two file/), '');
    });

    it('rejects --start-at-task, which may skip either side', async () => {
      assert.match(
        await rejection({}, { haproxy_health_port: 8102 }, { startAtTask: 'x' }),
        /health port.*site\.ts$/s,
      );
    });
  });

  describe('the client test of a partial run', () => {
    const PENDING = {
      haproxy_front_port: 5690,
      keepalived_vips: ['192.0.2.201/24'],
      rabbit_admin_password: 'rotated',
      rabbit_admin_password_update: true,
    };

    async function targets(options: Options, without?: RegExp) {
      const { context } = await preflight({}, PENDING, options, without);
      const { view } = await asDeployed(context, { brokers: [], proxies: context.group('proxies') });
      const ways = waysOf(context, context.group('proxies').map(view), []).map(
        ({ address, port }) => `${address}:${port}`,
      );
      return { ways, logsIn: context.group('brokers').map(view).some(loginOf) };
    }

    it('uses deployed values for the roles that it excludes', async () => {
      assert.deepEqual(await targets({ roles: ['haproxy-build'] }), {
        ways: ['192.0.2.200:5690'],
        logsIn: false,
      });
      assert.deepEqual(await targets({ roles: ['rabbit-join'] }), {
        ways: ['192.0.2.200:5673'],
        logsIn: true,
      });
    });

    it('skips proxies that are not installed yet', async () => {
      assert.deepEqual((await targets({ roles: ['rabbit-join'] }, / file /)).ways, []);
    });

    it('runs on the hosts of the requested role', async () => {
      const { plays } = await prepare(playbook, {
        inventory: inventoryOf({}),
        roles: ['haproxy-build'],
        designOnly: true,
      });
      assert.deepEqual(
        plays.map(({ name, hosts }) => `${name}: ${hosts}`),
        ['haproxy source', 'proxies', 'clients'].map((name) => `${name}: one,two`),
      );
    });
  });

  describe('a lint error that means an outage', () => {
    const prepared = (values: Values) =>
      prepare(playbook, { inventory: inventoryOf(values), syntaxCheck: true });

    it('stops a run with a wrong check port', () =>
      assert.rejects(prepared({ keepalived_check_port: 8111 }), /checks HAProxy on port 8111/));

    it('stops a run with a second instance for the same virtual IP', () => {
      const instance = 'vrrp_instance b {\n virtual_router_id 9\n virtual_ipaddress {\n 192.0.2.200\n }\n}';
      return assert.rejects(
        prepared({ keepalived_extra_config: instance }),
        /belongs to two virtual routers/,
      );
    });

    it('does not apply to a check port of a custom section', () =>
      assert.doesNotReject(
        prepared({ keepalived_check_port: 8111, haproxy_extra_config: 'frontend own\n  bind :8111\n' }),
      ));
  });
});
