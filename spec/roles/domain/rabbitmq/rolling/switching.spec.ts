import assert from 'node:assert/strict';
import type { GateContext, NoVars, RoleHost, StepContext } from '../../../../../lib/index.ts';
import { notTheLastServer, othersServe } from '../../../../../roles/domain/rabbitmq/rolling/last-server.ts';
import { lastRestarts, restartSteps } from '../../../../../roles/domain/rabbitmq/rolling/restart-steps.ts';
import { noHalfSwitch } from '../../../../../roles/domain/rabbitmq/rolling/switching.ts';
import { reachedByProxies } from '../../../../../roles/rabbit-config/reached.ts';
import { answer, context, known, running } from '../nodes.ts';
import { packed } from '../packed.ts';
import { a, b, c, health } from '../views.ts';

const ON = { haproxy_proxy_protocol: true, rabbit_config_proxy_protocol: true };
const [OLD, NEW] = ['    server a 192.0.2.11:5672 check', '    server a 192.0.2.11:5672 check send-proxy-v2'];

interface State {
  /** Brokers that have restarted, and expect the PROXY protocol. */
  switched: readonly string[];
  /** The server line of the proxy `p`. */
  line: string;
  isInFile?: boolean;
  servers?: string;
}

function cluster(vars: object, state: State) {
  const hostOf = (name: string): RoleHost<NoVars> => ({ ...known(name, name, vars), vars: {} });
  const hosts = ['a', 'b', 'c'].map(hostOf);
  const said = (host: string): Readonly<Record<string, string | undefined>> => ({
    'state of the broker': answer(running(host, { members: [a, b, c] })).stdout,
    'start time of the broker and change time of its files': `started=${state.switched.includes(host) ? 3 : 1}\nchanged=2`,
    'state of the proxy': 'haproxy',
    "the cluster's health": packed(health()).stdout,
    'routes of dead letters': packed({ sources: [], exchanges: [], led: [] }).stdout,
    'how HAProxy connects to the brokers': state.line,
    'listeners of the broker': `${state.isInFile ? 'in-file\n' : ''}${packed({ ports: [5672], proxyProtocol: state.switched.includes(host) }).stdout}`,
    'whether HAProxy needs a': state.servers,
  });
  const query: StepContext<NoVars>['query'] = async (asked, fact) =>
    new Map(
      asked.map(({ name }) => [
        name,
        fact.parse({ code: 0, stdout: said(name)[fact.name] ?? '', stderr: '' }),
      ]),
    );
  const made = context(hosts, {}, { query, group: (name) => (name === 'proxies' ? [hostOf('p')] : hosts) });
  const gate: GateContext = { ...made.context, moment: 'preflight', roles: [], next: hosts };
  return { ...made, gate, hosts };
}

describe('a new way in which the proxies connect to the brokers', () => {
  const [, restart] = restartSteps<NoVars>(() => ({ what: 'configuration', files: ['/etc/x'] }));
  const [admit, , finish] = lastRestarts<NoVars>();

  /** What a step does with brokers and their servers. */
  async function done(step: typeof restart, { context: given, hosts }: ReturnType<typeof cluster>) {
    const layout = await step?.(given);
    return hosts
      .flatMap((host) => layout?.(host) ?? [])
      .filter(({ title }) => /^broker runs|behind the HAProxy/.test(title))
      .map(({ title, options }) =>
        title.startsWith('broker') ? `restart ${options.on}` : title.replace(/ behind.*/, ''),
      );
  }
  const turn = (host: string) => [`take out ${host}`, `restart ${host}`, `put back ${host}`];

  it('reaches one broker, then the proxies, then the other brokers', async () => {
    const state: State = { switched: [], line: OLD };
    const run = cluster(ON, state);
    assert.deepEqual(await done(restart, run), ['take out a', 'restart a']);
    assert.match(
      run.warnings.join(),
      /^b, c: .* until the HAProxy of p connects to port 5672 with the PROXY/,
    );
    Object.assign(state, { switched: ['a'], line: NEW });
    assert.deepEqual(await done(admit, run), ['put back a', 'take out b', 'take out c']);
    assert.deepEqual(await done(finish, run), [...turn('b'), ...turn('c')]);
  });

  it('takes no further broker from proxies that have not changed, however often it runs', async () => {
    const run = cluster(ON, { switched: ['a'], line: OLD });
    for (const step of [restart, finish, restart]) assert.deepEqual(await done(step, run), []);
  });

  it('is also a new port, but not a setting of the proxies that the brokers do not get', async () => {
    const port = { haproxy_backend_port: 5680 };
    const moved = cluster({ ...port, rabbit_config_listeners: ['[::]:5680'] }, { switched: [], line: OLD });
    assert.deepEqual(await done(restart, moved), ['take out a', 'restart a']);
    for (const run of [cluster(port, { switched: [], line: OLD }), cluster(ON, { switched: [], line: '' })]) {
      assert.deepEqual(await done(restart, run), ['a', 'b', 'c'].flatMap(turn));
      assert.deepEqual([await done(admit, run), await done(finish, run)], [[], []]);
    }
  });

  it('must be finished before a rolling restart', async () => {
    const reasons = (state: State) => noHalfSwitch('proxies').check(cluster({}, state).gate);
    assert.match(
      (await reasons({ switched: ['a'], line: OLD, isInFile: true })).join(),
      /on b, c has a new value/,
    );
    assert.deepEqual(await reasons({ switched: ['a'], line: NEW, isInFile: true }), []);
    assert.deepEqual(await reasons({ switched: [], line: OLD }), []);
  });

  it('is refused if the proxies would not follow', async () => {
    const reasons = async (vars: object, brokers = 3) => {
      const { gate } = cluster(vars, { switched: [], line: OLD });
      return (await reachedByProxies.check({ ...gate, next: gate.next.slice(0, brokers) })).join();
    };
    const [moved, others] = [{ rabbit_config_listeners: ['5680'] }, { haproxy_install: 'keep' }];
    const port = { haproxy_backend_port: 5680 };
    assert.match(await reasons(moved), /no longer listen on port 5672, .* set haproxy_backend_port/);
    assert.match(await reasons({ rabbit_config_settings: { 'listeners.tcp.default': '5680' } }), /port 5672/);
    assert.match(await reasons({ ...moved, ...port, ...others }), /with the old and the new port/);
    assert.match(
      await reasons({ ...ON, ...others }),
      /add send-proxy-v2 .* --limit a; then the same for b, c$/,
    );
    assert.equal(await reasons({ ...ON, ...others }, 1), '');
    for (const vars of [ON, { ...moved, ...port }, { rabbit_config_listeners: ['5672', '5680'], ...others }])
      assert.equal(await reasons(vars), '');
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
      notTheLastServer('a', 'proxies').check(cluster({}, { switched: [], line: OLD, servers: text }).gate);
    assert.match((await reasons(servers(UP, DOWN, DOWN))).join(), /^HAProxy of p: a is the last broker/);
    assert.deepEqual(await reasons(servers(UP, UP, DOWN)), []);
  });
});
