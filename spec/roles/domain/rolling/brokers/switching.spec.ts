import assert from 'node:assert/strict';
import type { NoVars, Pending, Task } from '../../../../../lib/index.ts';
import { isRescue } from '../../../../../lib/model/flow/block.ts';
import { PlayError } from '../../../../../lib/util/errors.ts';
import { notTheLastServer, othersServe } from '../../../../../roles/domain/rolling/brokers/last-server.ts';
import { lastRestarts, restartSteps } from '../../../../../roles/domain/rolling/brokers/restart-steps.ts';
import { admitReady, noHalfSwitch } from '../../../../../roles/domain/rolling/brokers/switching.ts';
import { routesOf } from '../../../../../roles/domain/routes/links.ts';
import { Comparison } from '../../../../../roles/domain/shared-settings/compare.ts';
import { SHARED_SETTINGS } from '../../../../../roles/domain/shared-settings/table.ts';
import { keepsBrokers } from '../../../../../roles/haproxy-build/keeps-brokers.ts';
import { reachedByProxies } from '../../../../../roles/rabbit-config/reached.ts';
import { resourcesOf } from '../../../../resources.ts';
import { packed } from '../../rabbitmq/packed.ts';
import { a, b, health } from '../../rabbitmq/views.ts';
import { type Inventory, Sides } from './sides.ts';

const PLAIN: Inventory = () => ({});
const HEADER: Inventory = () => ({ haproxy_proxy_protocol: true, rabbit_config_proxy_protocol: true });
const PORT: Inventory = () => ({ haproxy_backend_port: 5680, rabbit_config_listeners: ['[::]:5680'] });
const BOTH_PORTS: Inventory = () => ({
  haproxy_backend_port: 5680,
  rabbit_config_listeners: ['5672', '5680'],
});
const ADDRESS: Inventory = (host) => ({
  haproxy_backend_address: `${host}.new`,
  rabbit_config_listeners: [`${host}.new:5672`],
});
const BOUND: Inventory = (host) => ({ rabbit_config_listeners: [`${host}.old:5672`] });
const ONE_ADDRESS: Inventory = (host) => (host === 'b' ? ADDRESS(host) : BOUND(host));
const TLS = { rabbit_config_tls_certificate: 'x.pem' };

const three = (inventory = BOUND) => new Sides(['a', 'b', 'c'], inventory);
const [repair, restart] = restartSteps<NoVars>(() => ({ what: 'configuration', files: ['/etc/x'] }));
const [, finish] = lastRestarts<NoVars>();

type Run = ReturnType<Sides['run']>;

async function tasksOf(step: typeof restart, { context, hosts }: Run): Promise<readonly Task[]> {
  const layout = await step?.(context);
  return hosts.flatMap((host) => layout?.(host) ?? []);
}

async function preflight({ gate, proxyGate }: Run): Promise<string> {
  return (await Promise.all([keepsBrokers.check(proxyGate), reachedByProxies.check(gate)])).flat().join('\n');
}

/** Does to the hosts what site.ts would, and yields each change after it is made. */
async function* site(sides: Sides, inventory: Inventory): AsyncGenerator<string> {
  const run = sides.run(inventory);
  function* apply(tasks: readonly Task[]) {
    for (const { title, options } of tasks.filter((task) => !isRescue(task))) {
      const [, verb, server = ''] = /^(take out|put back) (\w) behind/.exec(title) ?? [];
      const host = options.on ?? 'a';
      if (title.startsWith('record that')) sides.unfinished.set(host, sides.unfinished.get(host) ?? 'begun');
      if (title.startsWith('broker runs')) sides.unfinished.set(host, 'untried');
      if (title.startsWith('remove the record')) sides.unfinished.delete(host);
      if (verb) sides.drained[verb === 'take out' ? 'add' : 'delete'](server);
      else if (title.startsWith('broker runs')) sides.runs.set(host, inventory);
      else continue;
      yield verb ? `${verb} ${server}` : `restart ${host}`;
    }
  }
  assert.equal(await preflight(run), '');
  for (const step of [repair, restart]) yield* apply(await tasksOf(step, run));
  assert.deepEqual(await keepsBrokers.check({ ...run.proxyGate, moment: 'before' }), []);
  const isReloaded = sides.runs.get('p') !== inventory;
  sides.runs.set('p', inventory);
  const admitted = (await admitReady(run.context, await routesOf(run.context, run.proxies)))('p');
  const changes = [...apply(admitted)];
  if (isReloaded) yield ['reload', ...changes].join(', ');
  yield* apply(await tasksOf(finish, run));
}

/** @returns the changes */
async function play(sides: Sides, inventory: Inventory, most = Number.POSITIVE_INFINITY) {
  const changes: string[] = [];
  for await (const change of site(sides, inventory)) {
    changes.push(change);
    if (sides.names.length > 1) assert.notDeepEqual(sides.serving, [], `no service after ${changes}`);
    if (changes.length >= most) break;
  }
  return changes;
}

describe('a setting that brokers and proxies share', () => {
  const cycle = (host: string) => [`take out ${host}`, `restart ${host}`, `put back ${host}`];

  it('reaches one broker, then the proxies, then the other brokers', async () => {
    for (const inventory of [HEADER, PORT, ADDRESS])
      assert.deepEqual(await play(three(), inventory), [
        'take out a',
        'restart a',
        'reload, put back a, take out b, take out c',
        ...cycle('b'),
        ...cycle('c'),
      ]);
  });

  it('restarts the only broker that serves the proxy last, if a further setting makes it restart again', async () => {
    const sides = three();
    await play(sides, PORT, 3);
    assert.deepEqual(sides.serving, ['a']);
    const further: Inventory = (host) => ({ ...PORT(host), rabbit_config_settings: { heartbeat: '9' } });
    const restarts = (await play(sides, further)).filter((change) => change.startsWith('restart'));
    assert.deepEqual(restarts, ['restart b', 'restart c', 'restart a']);
  });

  it('reaches all brokers first if they keep the old port', async () => {
    assert.deepEqual(await play(three(), BOTH_PORTS), [...['a', 'b', 'c'].flatMap(cycle), 'reload']);
  });

  for (const [what, names, one, other] of [
    ['the PROXY protocol', ['a', 'b', 'c'], PLAIN, HEADER],
    ['the port of two brokers', ['a', 'b'], PLAIN, PORT],
    ['the port of a single broker', ['a'], PLAIN, PORT],
    ['the address of one broker', ['a', 'b'], BOUND, ONE_ADDRESS],
  ] as const)
    it(`leaves the proxy a broker, wherever a run is killed and whichever way the next one goes: ${what}`, async () => {
      for (const [from, to] of [[one, other] as const, [other, one] as const]) {
        const changes = await play(new Sides(names, from), to);
        for (const [index, last] of changes.entries())
          for (const next of last.startsWith('put back') ? [] : [from, to]) {
            const sides = new Sides(names, from);
            await play(sides, to, index + 1);
            await play(sides, next);
            assert.deepEqual(sides.serving, names, `killed after ${last}`);
          }
      }
    });

  it('takes no further broker from proxies that have not changed, however often it runs', async () => {
    const sides = three();
    sides.runs.set('a', HEADER);
    const run = sides.run(HEADER);
    for (const step of [restart, finish, restart])
      assert.deepEqual(
        (await tasksOf(step, run)).filter(({ type }) => type !== 'haproxy-names-followed'),
        [],
      );
    assert.match(run.warnings.join(), /^b, c: .* until the HAProxy of p has its new settings/);
  });

  it('is predicted in check mode, in which no broker has changed', async () => {
    const pending: Pending[] = [
      { task: 'take out a', resources: resourcesOf({ 'out of service: server-a': 'yes' }) },
    ];
    const run = three().run(HEADER, pending);
    await tasksOf(restart, run);
    const admitted = await admitReady(run.context, await routesOf(run.context, run.proxies));
    assert.deepEqual(
      admitted('p').map(({ title }) => title.replace(/ behind.*/, '')),
      ['put back a', 'take out b', 'take out c'],
    );
    pending.push({ task: 'file', resources: resourcesOf({ 'file /etc/haproxy/haproxy.cfg': 'x' }) });
    const restarts = (await tasksOf(finish, run)).filter(({ type }) => type === 'rabbit-restarted');
    assert.deepEqual(
      restarts.map(({ options }) => options.on),
      ['b', 'c'],
    );
  });

  it('must be finished before a rolling restart', async () => {
    const reasons = async (conf: string, proxy = PLAIN) => {
      const sides = Object.assign(three(PLAIN), { conf });
      sides.runs.set('a', HEADER).set('p', proxy);
      const unread = () => ({ rabbit_config_settings: { heartbeat: '9' } });
      return (await noHalfSwitch('proxies').check(sides.run(unread).gate)).join();
    };
    for (const conf of ['proxy_protocol = true', 'listeners.tcp.1 = 5680'])
      assert.match(await reasons(conf), /on b, c has a new value/);
    assert.equal(await reasons('proxy_protocol = true', HEADER), '');
    assert.equal(await reasons('listeners.ssl.1 = 5671'), '');
  });
});

describe('a run that would change only one side', () => {
  const having =
    (vars: object, base = PLAIN): Inventory =>
    (host) => ({ ...base(host), ...vars });

  /** The brokers that the proxy would lose in a run on these hosts. */
  async function lostWith(inventory: Inventory, selected: readonly string[]): Promise<readonly string[]> {
    const { gate, hosts: brokers, proxies } = three().run(inventory);
    const conflicts = await new Comparison(SHARED_SETTINGS, { brokers, proxies }, gate).conflicts(
      ({ name }) => (selected.includes(name) ? 'selected' : 'excluded'),
    );
    return conflicts.map(({ pair }) => pair[1].name);
  }

  it('is refused without the proxies, unless the brokers keep serving them', async () => {
    for (const inventory of [HEADER, PORT, ADDRESS])
      assert.deepEqual(await lostWith(inventory, ['a', 'b', 'c']), ['a', 'b', 'c']);
    assert.deepEqual(await lostWith(BOTH_PORTS, ['a', 'b', 'c']), []);
  });

  it('is refused without the brokers, or without one of them', async () => {
    for (const inventory of [HEADER, PORT, BOTH_PORTS, ADDRESS]) {
      assert.deepEqual(await lostWith(inventory, ['p']), ['a', 'b', 'c']);
      assert.deepEqual(await lostWith(inventory, ['a', 'b', 'p']), ['c']);
    }
  });

  it('is refused directly before the proxies change if tags have left out the restarts', async () => {
    const run = three().run(HEADER);
    await tasksOf(restart, run);
    assert.equal((await keepsBrokers.check({ ...run.proxyGate, moment: 'before' })).length, 3);
    assert.deepEqual(await keepsBrokers.check({ ...run.proxyGate, moment: 'before', check: true }), []);
  });

  it('is refused if only the variables of one side change', async () => {
    const cases = [
      [{ haproxy_backend_port: 5680 }, /would lose a, .* add port 5680 to rabbit_config_listeners/],
      [{ haproxy_backend_address: 'b.nowhere' }, /\(Connection refused\): correct haproxy_backend_address/],
      [{ rabbit_config_proxy_protocol: true }, /^rabbit_config_proxy_protocol is true, but haproxy_proxy/],
      [{ rabbit_config_listeners: ['5680'] }, /no longer listen on port 5672, .* set haproxy_backend_port/],
      [{ rabbit_config_settings: { 'listeners.tcp.default': '5680' } }, /no longer listen on port 5672/],
      [
        { ...TLS, rabbit_config_listeners: [], rabbit_config_tls_listeners: ['5672'] },
        /5672 .* would get TLS/,
      ],
      [{ ...TLS, haproxy_backend_port: 5671, haproxy_tls_port: 5674 }, /would expect TLS on port 5671/],
    ] as const;
    for (const [vars, reason] of cases) assert.match(await preflight(three(PLAIN).run(having(vars))), reason);
    const moved = Object.assign(three(PORT), { conf: 'listeners.tcp.1 = [::]:5680' });
    assert.match(
      await preflight(moved.run(having({ haproxy_backend_port: 5680 }))),
      /no longer listen on port 5680/,
    );
    assert.equal(await preflight(three().run(having({ ...TLS, haproxy_backend_port: 5671 }))), '');
  });

  it('may take a proxy to a broker that it has lost', async () => {
    const sides = three(having({ haproxy_backend_address: 'b.nowhere' }));
    assert.deepEqual(await keepsBrokers.check(sides.run(PLAIN).proxyGate), []);
  });

  it('is refused with the steps for proxies that others configure', async () => {
    const reasons = async (inventory: Inventory, brokers = 3) => {
      const { gate } = three().run(having({ haproxy_install: 'keep' }, inventory));
      return (await reachedByProxies.check({ ...gate, next: gate.next.slice(0, brokers) })).join();
    };
    assert.match(await reasons(PORT), /with the old and the new port/);
    assert.match(await reasons(HEADER), /add send-proxy-v2 .* --limit a; then the same for b, c$/);
    assert.deepEqual([await reasons(HEADER, 1), await reasons(BOTH_PORTS)], ['', '']);
  });
});

describe('a broker with new settings', () => {
  const OTHER: Inventory = () => ({ rabbit_config_settings: { heartbeat: '9' } });
  const titles = (tasks: readonly Task[]) => tasks.map(({ title }) => title);

  it('must answer the proxy in the new way before it gets clients', async () => {
    const tasks = (await tasksOf(restart, three().run(PORT))).filter((task) => !isRescue(task));
    const wait = tasks.find(({ title }) => title.includes('answers'));
    assert.equal(wait?.title, 'wait until a answers p on a.old:5680 without the PROXY protocol');
    assert.equal(wait.blocks?.[0]?.part, 'tasks');
    const reason = (stdout: string) => wait.assess({ code: 0, stdout, stderr: '' }, []).changes[0]?.what;
    assert.deepEqual(['', 'failed 0', 'failed 0 No route'].map(reason), [
      undefined,
      'no answer within 10 s',
      'No route',
    ]);
  });

  it('must have no alarm of its own', async () => {
    const wait = (await tasksOf(restart, three().run(OTHER))).find(({ title }) => title.includes('no alarm'));
    const reason = (node: string) =>
      wait?.assess(packed(health({ alarms: [{ what: 'disk', node }] })), []).changes[0]?.what;
    assert.deepEqual([reason(a), reason(b)], ['its alarm blocks all publishers: disk', undefined]);
  });

  it('goes back with the brokers after it, and gets clients only from a proxy that it served before', async () => {
    const rescue = async (sides: Sides) => (await tasksOf(restart, sides.run(HEADER))).filter(isRescue);
    const first = await rescue(three());
    assert.deepEqual(titles(first).slice(0, 4), [
      'b keeps its previous settings',
      'c keeps its previous settings',
      'check that a has a copy of its previous settings',
      'start a with its previous settings',
    ]);
    assert.ok(titles(first).includes('put back a behind the HAProxy of p'));
    const reply = { code: 0, stdout: '', stderr: '' };
    assert.throws(() => first[2]?.assess(reply, []), /has a copy/);
    assert.deepEqual(first[2]?.assess({ ...reply, stdout: 'kept' }, []).changes, []);
    const cause = new PlayError({ kind: 'failed', what: 'timed out', why: 'disk alarm' });
    assert.throws(() => first.at(-1)?.say?.(cause), {
      what: /^a runs with its previous settings again/,
      why: 'timed out\ndisk alarm',
    });
    const late = three(HEADER);
    late.runs.set('c', PLAIN);
    assert.deepEqual(
      titles(await rescue(late)).filter((title) => title.includes('HAProxy')),
      [],
    );
  });

  it('has the next turn if a run was killed before it had served clients', async () => {
    const sides = three();
    sides.runs.set('c', OTHER);
    sides.unfinished.set('c', 'untried');
    const run = sides.run(OTHER);
    const repairs = (await tasksOf(repair, run)).filter((task) => !isRescue(task));
    assert.ok(!titles(repairs).includes('remove the record of the restart'));
    const restarts = (await tasksOf(restart, run)).filter(({ type }) => type === 'rabbit-restarted');
    assert.deepEqual(
      restarts.map(({ options }) => options.on),
      ['c', 'a', 'b'],
    );
  });

  it('loads its corrected files before its alarm is judged, after an interrupted run', async () => {
    const sides = three();
    sides.runs.set('a', OTHER);
    sides.unfinished.set('a', 'untried');
    sides.alarms.push({ what: 'disk', node: a });
    const [first, second] = await tasksOf(repair, sides.run(PLAIN));
    assert.deepEqual([first?.type, second?.title], ['rabbit-restarted', 'wait until a has no alarm']);
  });

  it('is started, or else goes back, if a run was killed while it did not boot', async () => {
    const sides = three();
    sides.runs.set('b', PORT);
    sides.unfinished.set('b', 'failing');
    const tasks = await tasksOf(repair, sides.run(OTHER));
    const planned = titles(tasks.filter((task) => !isRescue(task)));
    assert.deepEqual([planned[0], planned.at(-2)], ['put back keepalived', 'start b']);
    assert.ok(titles(tasks.filter(isRescue)).includes('start b with its previous settings'));
  });
});

describe('the last broker that a proxy can use', () => {
  const HEAD = '1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state';
  const [UP, DOWN, DRAINED] = ['2 0', '0 0', '2 8'];
  function servers(...states: readonly string[]): string {
    const rows = states.map((state, i) => `3 amqp ${i} ${'abc'[i]} 192.0.2.1${i} ${state}`);
    return [HEAD, ...rows, '4 other 1 z 192.0.2.99 2 0', 'servers of the broker', HEAD, rows[0]].join('\n');
  }
  const [wait] = othersServe({ name: 'a', address: 'a', port: 5672 }, ['p']);
  const reason = (stdout: string) => wait?.assess({ code: 0, stdout, stderr: '' }, []).changes[0]?.what;

  it('is not restarted, and the error says what to type', () => {
    assert.equal(
      reason(servers(UP, DOWN, DRAINED)),
      'a is the last broker that gets clients in amqp: b is down, c is in state drain',
    );
    assert.equal(wait?.options.on, 'p');
    assert.match(wait?.wait?.next ?? '', /site\.ts --role haproxy-build/);
  });

  it('is not one that has a substitute, gets no clients anyway, or is the only server', () => {
    for (const text of [
      servers(UP, DOWN, UP),
      servers(DOWN, DOWN, DOWN),
      servers(UP),
      'servers of the broker',
    ])
      assert.equal(reason(text), undefined, text);
  });

  it('does not leave the cluster', async () => {
    const reasons = (text: string) =>
      notTheLastServer('a', 'proxies').check(Object.assign(three(), { servers: text }).run(PLAIN).gate);
    assert.match((await reasons(servers(UP, DOWN, DOWN))).join(), /^HAProxy of p: a is the last broker/);
    assert.deepEqual(await reasons(servers(UP, UP, DOWN)), []);
  });
});
