import assert from 'node:assert/strict';
import { debug, sh } from '../../../lib/index.ts';
import { afterProxies } from '../../../roles/domain/rolling/brokers/both-sides.ts';
import { haproxyChange } from '../../../roles/haproxy-build/change.ts';
import { haproxyHosts, useSystemd, VIP } from '../proxy-scene.ts';
import { assertMatches, type Facts, first, scene, titlesOf } from '../scene.ts';

const HEALTHY: Facts = {
  'how HAProxy connects to the brokers':
    '    server a 192.0.2.11:5672 check\n    server b 192.0.2.12:5672 check',
  "results of HAProxy's checks": (host) => host === 'b' || '',
};

async function planned(facts: Facts = {}, vars: object = {}, check = false) {
  const { context } = scene(haproxyHosts(vars, vars), { ...HEALTHY, ...facts }, { check });
  const change = await haproxyChange(context);
  const state = { differing: [], isRunning: true, isUnfinished: false, isDrained: false };
  return {
    ...change,
    ...change.cycleOf({ ...state, host: first(context.hosts), tasks: [debug('', { title: 'write' })] }, []),
  };
}

describe('a change of a running HAProxy', () => {
  const failing = (...links: number[]) => ({
    'whether the brokers answer the proxy': links.map((link) => `failed ${link} refused`).join('\n'),
  });
  const checking = (checkPort: number) => ({
    'deployed configuration of Keepalived': { checkPort, vips: [VIP] },
  });

  it('reloads one proxy at a time, and then tests it as a client', async () => {
    const { isSimultaneous, change, verify, testLogins } = await planned();
    assertMatches(titlesOf(change), /^write$/, /handlers/);
    assertMatches(titlesOf(verify), /listens on a virtual IP/, /passes the check/, /reaches a broker/);
    assert.deepEqual([isSimultaneous, typeof testLogins], [false, 'function']);
  });

  it('tests clients if one broker answers, at its old or its new address', async () => {
    for (const facts of [failing(0, 1, 2), failing(0, 1, 3)])
      assert.equal((await planned(facts)).verify?.length, 3);
  });

  it('tests only the sockets if no broker serves clients, and in check mode', async () => {
    for (const { verify, testLogins } of await Promise.all([
      planned(failing(0, 1, 2, 3)),
      planned({ "results of HAProxy's checks": '' }),
      planned({}, {}, true),
    ])) {
      assertMatches(titlesOf(verify), /listens on a virtual IP/);
      assert.equal(testLogins, undefined);
    }
  });

  it("backs up its files, the link to its version, and Keepalived's check if there is one", async () => {
    const { paths } = await planned();
    for (const name of ['haproxy.cfg', 'front.pem', 'haproxy.service', 'current', 'follow-old-worker.conf'])
      assert.ok(
        paths.some((path) => path.endsWith(name)),
        name,
      );
    assert.deepEqual((await planned(checking(8101))).paths, [...paths, '/etc/keepalived/check_haproxy']);
  });

  it("moves Keepalived's check together with the health port, unless the check has another port", async () => {
    const added = async (vars: object) => titlesOf((await planned(checking(8101), vars)).change).slice(2);
    assertMatches(await added({ haproxy_health_port: 8102 }), /check_haproxy/);
    assertMatches(await added({ haproxy_health_port: 8102, keepalived_check_port: 8102 }), /check_haproxy/);
    assertMatches(await added({ haproxy_health_port: 8102, keepalived_check_port: 8101 }));
    assertMatches(await added({}));
  });
});

describe('the rollback of HAProxy', () => {
  const { verbsOf } = useSystemd();

  it('reloads for a restored file, and restarts for a restored unit or a stopped service', async () => {
    const { activate } = await planned();
    for (const [before, verbs] of [
      [sh`restored=`, ''],
      [sh`restored=haproxy.cfg`, 'reload'],
      [sh`restored=haproxy.service`, 'restart'],
      [sh`restored='haproxy.service haproxy.cfg'`, 'restart'],
      [sh`restored=haproxy.service.d/follow-old-worker.conf`, 'reload'],
      [sh`restored=; : >stopped`, 'restart'],
    ] as const)
      assert.equal(
        await verbsOf(sh`${before}
${activate}`),
        verbs,
      );
  });

  it('drains again only the servers that were out of service on this proxy', async () => {
    const name = 'how HAProxy connects to the brokers';
    for (const mark of ['server-b', 'drained.1-server-b']) {
      const { activate } = await planned({
        [name]: (host) => `${String(HEALTHY[name])}\nout ${host === 'a' ? mark : 'server-a'}`,
      });
      assert.deepEqual([...new Set(String(activate).match(/192\.0\.2\.\d+/g))], ['192.0.2.12']);
    }
  });
});

describe('a change of the PROXY protocol while brokers wait for their restart', () => {
  const LINKS = 'how HAProxy connects to the brokers';

  /** The cycle of the proxy a. Of the brokers, only those in `ready` have the wanted setting. */
  async function cycle({
    ready = ['a'],
    waiting = ['b'],
    out = ['server-a'],
    isWanted = true,
    isUnfinished = false,
    check = false,
  }) {
    const vars = { haproxy_proxy_protocol: isWanted };
    const facts: Facts = {
      ...HEALTHY,
      [LINKS]: [HEALTHY[LINKS], ...out.map((mark) => `out ${mark}`)].join('\n'),
      'listeners of the broker': (host) => ({ proxyProtocol: ready.includes(host) === isWanted }),
    };
    const { context } = scene(haproxyHosts(vars, vars), facts, { check });
    context.handOff(afterProxies, new Map(waiting.map((name) => [name, { what: 'settings', files: [] }])));
    const state = { differing: [], isRunning: true, isUnfinished, isDrained: false, tasks: [] };
    const { change, activate } = (await haproxyChange(context)).cycleOf(
      { ...state, host: first(context.hosts) },
      [],
    );
    const rollback = String(activate);
    return {
      afterReload: titlesOf(change).slice(1),
      drainedAgain: rollback.match(/ state drain /g)?.length ?? 0,
      returned: rollback.match(/(?<=rm -f \S+\/server-)\w+/g) ?? [],
    };
  }
  const DRAINS = { afterReload: ['take out b behind the HAProxy of a'], drainedAgain: 1, returned: ['b'] };

  it('drains them directly after the reload, and a rollback returns them to service', async () => {
    assert.deepEqual(await cycle({}), DRAINS);
    assert.deepEqual(await cycle({ isWanted: false }), DRAINS);
  });

  it('also returns those that an interrupted change has drained', async () =>
    assert.deepEqual(await cycle({ out: ['server-a', 'server-b'], isUnfinished: true }), DRAINS));

  it('keeps those drained that a finished change or drain.ts has drained', async () => {
    const kept = { ...DRAINS, returned: [] };
    assert.deepEqual(await cycle({ out: ['server-b'] }), kept);
    assert.deepEqual(await cycle({ out: ['drained.1-server-b'], isUnfinished: true }), kept);
  });

  it('drains no broker that has the setting or awaits no restart, never all, and none in check mode', async () => {
    for (const options of [
      { ready: ['a', 'b'] },
      { waiting: [] },
      { ready: [], waiting: ['a', 'b'] },
      { check: true },
    ])
      assert.deepEqual(await cycle(options), { afterReload: [], drainedAgain: 1, returned: [] });
  });
});
