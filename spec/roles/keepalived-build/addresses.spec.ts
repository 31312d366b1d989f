import assert from 'node:assert/strict';
import type { ScriptResult, Task } from '../../../lib/index.ts';
import { suspicion } from '../../../roles/domain/client-test/suspicion.ts';
import { freeAddresses } from '../../../roles/keepalived-build/free-addresses.ts';
import { interfaceOf, parseNetwork } from '../../../roles/keepalived-build/network.ts';
import { askSites, siteOf } from '../../../roles/keepalived-build/site.ts';
import { checkAddresses, repairAddresses, rolling } from '../../../roles/keepalived-build/steps.ts';
import { known } from '../domain/rabbitmq/nodes.ts';
import { HEALTHY_KEEPALIVED, keepalivedHosts, keepalivedScene, SECOND_VIP, VIP } from '../proxy-scene.ts';
import {
  assertMatches,
  type Facts,
  first,
  ipOutput,
  titlesOf,
  UNREACHABLE,
  useSimulatedClock,
} from '../scene.ts';

const ADDRESSES = 'IPv4 addresses';
const WITHOUT_B: Facts = { [ADDRESSES]: (host) => (host === 'b' ? UNREACHABLE : '') };

describe('the gate for unused virtual IPs', () => {
  const reasons = (mac: string, vars: object = {}, facts: Facts = {}) =>
    freeAddresses.check(
      keepalivedScene(vars, {
        [ADDRESSES]: '',
        'machines with the virtual addresses': (host) =>
          `2: eth0 link/ether 02:0${host} brd ff\n${VIP} dev eth0 lladdr ${mac} REACHABLE`,
        ...facts,
      }).gate,
    );

  it('names another machine that answers, once, before the first change', async () => {
    assertMatches(await reasons('02:99'), /^192.0.2.200 belongs to .* address 02:99:/);
    assert.deepEqual(freeAddresses.at, ['preflight']);
  });

  it('accepts an address that a proxy has or may have', async () => {
    assertMatches(await reasons('02:0b'));
    for (const facts of [WITHOUT_B, { [ADDRESSES]: ipOutput(VIP) }])
      assertMatches(await reasons('02:99', {}, facts));
  });

  it('can be switched off, and ignores an unmanaged Keepalived', async () => {
    for (const vars of [{ keepalived_vips_in_use: 'take' }, { keepalived_install: 'keep' }])
      assertMatches(await reasons('02:99', vars));
  });
});

describe('the repair of a missing virtual IP', () => {
  useSimulatedClock();
  const BOTH = { keepalived_vips: [VIP, SECOND_VIP] };
  const hostsOf = (tasks: unknown) => (tasks as Task[]).map(({ options }) => options.on);

  it('restarts the standby first, and the holder of another virtual IP only after a second failure', async () => {
    const held: Record<string, string[]> = { a: [VIP], b: ['10.0.0.1', '10.0.0.2'] };
    const { tasksOf } = keepalivedScene(BOTH, { [ADDRESSES]: (host) => ipOutput(...(held[host] ?? [])) });
    const tasks = await tasksOf(repairAddresses);
    const next = async () => hostsOf(await first(tasks).continuation?.({} as ScriptResult));
    assert.deepEqual([hostsOf(tasks), await next(), await tasksOf(repairAddresses, 'b')], [['b'], ['a'], []]);
    assert.deepEqual(first(tasks).options.tags, ['service', 'config']);
    held.b = [SECOND_VIP];
    assert.deepEqual(await next(), []);
  });

  it('restarts only healthy proxies', async () => {
    const restarts = async (healthy: string) =>
      titlesOf(
        await keepalivedScene(BOTH, {
          'readiness of Keepalived': (host) => (host === healthy ? HEALTHY_KEEPALIVED : ''),
        }).tasksOf(repairAddresses),
      );
    assertMatches(await restarts('a'), /restart keepalived on a/);
    assertMatches(await restarts('none'));
  });

  const harmless: Record<string, Facts> = {
    'a proxy has it': {},
    'a proxy cannot be reached': WITHOUT_B,
    'a proxy stops answering': {
      [ADDRESSES]: (host) => (host === 'b' && performance.now() > 0 ? UNREACHABLE : ''),
    },
    'two proxies take it': { [ADDRESSES]: () => (performance.now() > 0 ? ipOutput(VIP) : '') },
    'a slow failover ends': {
      [ADDRESSES]: (host) => (host === 'a' && performance.now() > 11_000 ? ipOutput(VIP) : ''),
    },
  };
  for (const [situation, facts] of Object.entries(harmless))
    it(`restarts nothing if ${situation}`, async () =>
      assert.deepEqual(
        await keepalivedScene({ keepalived_check_interval: 2 }, facts).tasksOf(repairAddresses),
        [],
      ));

  it('is predicted only if the run would not start Keepalived anyway', async () => {
    for (const [state, check, count] of [
      ['running', true, 1],
      ['drained', true, 1],
      ['', true, 0],
      ['', false, 1],
    ] as const) {
      const facts: Facts = { 'state of keepalived': (host) => (host === 'a' ? 'running' : state) };
      const { tasksOf } = keepalivedScene({ ...BOTH, keepalived_install: 'package' }, facts, {
        check,
        differing: async () => [],
      });
      await tasksOf(rolling.changeStandby);
      assert.equal((await tasksOf(repairAddresses)).length, count);
    }
  });
});

describe('the final test of the virtual IPs', () => {
  useSimulatedClock();

  it('fails without a holder, except in check mode', async () => {
    const { context } = keepalivedScene({}, { [ADDRESSES]: '' });
    await assert.rejects(checkAddresses(context), /no host took/);
    await checkAddresses({ ...context, check: true });
    await checkAddresses({ ...context, hosts: [] });
  });

  it('outlasts an election only if a proxy has just started beside another', async () => {
    for (const [state, proxyCount, expected] of [
      ['running', 2, 0],
      ['', 1, 0],
      ['', 2, 5000],
    ] as const) {
      const { context } = keepalivedScene(
        { keepalived_install: 'package' },
        { 'state of keepalived': state },
        { differing: async () => [] },
      );
      await rolling.changeStandby(context);
      await checkAddresses({ ...context, playHosts: context.hosts.slice(0, proxyCount) });
      assert.equal(performance.now(), expected);
    }
  });

  describe('after the first start of all proxies', () => {
    /** @param from the milliseconds after which each proxy has the virtual IP */
    async function start(from: Readonly<Record<string, number>>) {
      const { context, tasksOf } = keepalivedScene(
        { keepalived_install: 'package' },
        {
          'state of keepalived': '',
          [ADDRESSES]: (host) => (performance.now() >= (from[host] ?? Infinity) ? ipOutput(VIP) : ''),
        },
        { differing: async () => [] },
      );
      await rolling.changeStandby(context);
      await tasksOf(repairAddresses);
      await checkAddresses(context);
    }

    it('counts the time of the election', async () => {
      await start({ a: 3000 });
      assert.equal(performance.now(), 5000);
    });

    it('notices a proxy that ends its own election later', () =>
      assert.rejects(start({ a: 3000, b: 4900 }), /is on a and b at the same time/));

    it('outlasts another election if the first one was delayed', () =>
      assert.rejects(start({ a: 4500, b: 9000 }), /is on a and b at the same time/));
  });

  it('warns about a missing greeting only after a second, uncached failure', async () => {
    for (const [retry, count] of [
      ['', 0],
      ['failed 0 refused', 1],
    ] as const) {
      const { context, warnings } = keepalivedScene(
        {},
        { 'AMQP greetings': (_, { fresh }) => (fresh ? retry : 'failed 0 refused') },
      );
      await checkAddresses(context);
      assert.deepEqual([warnings.length, await context.received(suspicion)], [count, count > 0]);
    }
  });
});

describe('the network of a proxy', () => {
  const network = parseNetwork(
    `1: lo inet 127.0.0.1/8 scope host lo\n2: eth1 inet 192.0.2.5/16 scope global eth1\n3: eth0 inet ${VIP}/32 scope global eth0\n${ipOutput('192.0.2.11')}\nroute\ndefault via 192.0.2.1 dev eth1`,
  );

  it('reports each failed lookup', async () => {
    assert.throws(() => parseNetwork('route'), /no IPv4 address/);
    const { context } = keepalivedScene({}, { network: UNREACHABLE });
    await assert.rejects(
      async () => (await askSites(context))(first(context.hosts)),
      /no network facts of a/,
    );
  });

  it('never uses the loopback interface', () =>
    assert.equal(interfaceOf(known('a', '127.0.0.1'), network), 'eth1'));

  it('takes the prefix of a virtual IP neither from that address nor from another interface', () => {
    const hosts = keepalivedHosts({ keepalived_vips: [VIP] });
    assert.deepEqual(first(siteOf(first(hosts), network, hosts, new Map()).instances).vips, [`${VIP}/24`]);
  });
});
