import assert from 'node:assert/strict';
import { debug, type ScriptResult, type Task } from '../../../../../lib/index.ts';
import type { Baseline } from '../../../../../roles/domain/rolling/brokers/baseline.ts';
import { brokerPhases } from '../../../../../roles/domain/rolling/brokers/phases.ts';
import type { Tried } from '../../../../../roles/domain/routes/links.ts';
import { context, known } from '../../rabbitmq/nodes.ts';
import { packed } from '../../rabbitmq/packed.ts';
import { a, b, health } from '../../rabbitmq/views.ts';

const [VIP, UNUSED_VIP] = ['192.0.2.200', '192.0.2.201'];
const LINK = { address: 'a', port: 5672, proxyProtocol: false };
const PROXY = { haproxy: true, keepalived: true, uncontrolled: false, addresses: [] };
const hostOf = (name: string, vars = {}) => ({
  ...known(name, name, { keepalived_vips: [VIP, UNUSED_VIP], ...vars }),
  vars: {},
});
const contextOf = (overrides: Partial<Baseline['context']> = {}) =>
  context([hostOf('a'), hostOf('b')], {}, overrides).context;

function route(proxy: string, overrides: Partial<Tried> = {}): Tried {
  const state = { isOut: false, isDrained: false, fault: undefined, wantedFault: undefined };
  return {
    proxy: hostOf(proxy),
    broker: hostOf('a'),
    server: 'a',
    link: LINK,
    wanted: LINK,
    ...state,
    ...overrides,
  };
}

/** The phases of host `a`, which has the virtual IP. Hosts `a` and `b` are both brokers and proxies. */
function phasesOf(
  overrides: Partial<Baseline> = {},
  cycle: Parameters<typeof brokerPhases>[2] = {},
  vars = {},
) {
  const baseline: Baseline = {
    context: contextOf(),
    proxyGroup: 'proxies',
    proxies: new Map([
      ['a', { ...PROXY, addresses: [VIP] }],
      ['b', PROXY],
    ]),
    routes: [route('a'), route('b'), route('b', { broker: hostOf('b') })],
    logins: new Map([['a', debug('', { title: 'log in' })]]),
    drained: new Map(),
    ...overrides,
  };
  return brokerPhases(hostOf('a', vars), baseline, cycle);
}

/** Compares each task, as `HOST: TITLE`, with one pattern. */
function assertTasks(tasks: readonly Task[] | undefined, ...patterns: readonly RegExp[]): void {
  const titles = (tasks ?? []).map(({ title, options }) => `${options.on ?? 'a'}: ${title}`);
  assert.equal(titles.length, patterns.length, titles.join('\n'));
  for (const [index, pattern] of patterns.entries()) assert.match(titles[index] ?? '', pattern);
}

const RESUME_BOTH = [
  /^a: put back a behind/,
  /^b: put back a behind/,
  /^a: .*sees a up/,
  /^b: .*sees a up/,
  /put back keepalived/,
];
const RESUME_ONLY_A = [/^a: put back a behind/, /^a: .*sees a up/, /put back keepalived/];

describe('the phases of a broker in a rolling change', () => {
  it('wait until the cluster and each proxy can do without the broker', () => {
    assertTasks(phasesOf().check, /cluster can do without/, /^a: .*HAProxy/, /^b: .*HAProxy/);
    assertTasks(
      phasesOf({ context: contextOf({ playHosts: [hostOf('a')] }) }).check,
      /cluster can do without/,
    );
  });

  it('do not begin while another broker is down', () => {
    const [wait = assert.fail()] = phasesOf().check ?? [];
    assert.deepEqual(wait.assess(packed(health()), []).changes, []);
    assert.match(JSON.stringify(wait.assess(packed(health({ up: [a, b] })), []).changes), /rabbit@c/);
  });

  it('record the restart first, and move clients and dead letters before maintenance mode', () => {
    for (const check of [false, true])
      assertTasks(
        phasesOf({ context: contextOf({ check }) }).drain,
        /record/,
        /take out keepalived/,
        /^a: take out a behind/,
        /^b: take out a behind/,
        /dead letters/,
        /take out .*maintenance/,
      );
  });

  it('leave Keepalived running without a virtual IP or without another working proxy', () => {
    const proxies = new Map([
      ['a', PROXY],
      ['b', { ...PROXY, haproxy: false }],
    ]);
    for (const { drain } of [phasesOf({ proxies }), phasesOf({}, {}, { keepalived_vips: undefined })])
      assertTasks(drain, /record/, /behind/, /behind/, /dead letters/, /maintenance/);
  });

  it('check that another proxy has the virtual IP after Keepalived has stopped', async () => {
    const asked: string[] = [];
    const query: Baseline['context']['query'] = async (hosts, fact) => {
      assert.equal(asked.length, 0, 'a virtual IP that was not in use is awaited');
      asked.push(...hosts.map(({ name }) => name));
      return new Map([
        ['p', fact.parse({ code: 0, stdout: `2: eth0    inet ${VIP}/24 scope global eth0`, stderr: '' })],
      ]);
    };
    const stop = phasesOf({ context: contextOf({ query, group: () => [hostOf('p')] }) }).drain?.[1];
    for (const changed of [false, true]) {
      assert.deepEqual(await stop?.continuation?.({ changed } as ScriptResult), []);
      assert.deepEqual(asked, changed ? ['p'] : []);
    }
  });

  it('end maintenance mode, test the broker as a client, and return it to every proxy', () => {
    const { change, verify, resume, rollback, commit } = phasesOf(
      {},
      { change: [debug('', { title: 'upgrade' })] },
    );
    assertTasks(change, /upgrade/, /put back .*maintenance/);
    assertTasks(verify, /^a: .*a answers a/, /^b: .*a answers b/, /log in/, /no alarm/);
    assertTasks(resume, ...RESUME_BOTH);
    assertTasks(rollback);
    assertTasks(commit, /remove the record/);
  });

  it('test TLS if the broker has a certificate', () => {
    const { verify } = phasesOf(
      { routes: [], logins: undefined },
      {},
      { rabbit_config_tls_certificate: 'mq.pem' },
    );
    assertTasks(verify, /TLS/, /no alarm/);
  });

  it('test nothing in check mode', () => {
    const { drain, verify } = phasesOf({ context: contextOf({ check: true }) });
    assertTasks(verify);
    assertTasks(drain?.filter(({ continuation }) => continuation));
  });

  it('do not wait for clients of a drained broker', () => {
    const { verify, resume } = phasesOf({ drained: new Map([['a', true]]) });
    assertTasks(verify, /no alarm/);
    assertTasks(resume, /behind/, /behind/, /keepalived/);
  });

  it('keep the broker drained in a proxy that still uses its old port', () => {
    const routes = [route('b', { link: { ...LINK, port: 5999 } })];
    const { verify, resume } = phasesOf({ routes });
    assertTasks(verify, /answers b on a:5672/, /log in/, /no alarm/);
    assertTasks(resume, ...RESUME_ONLY_A);
  });

  for (const [proxies, isUntried, resume] of [
    ['the proxies that could use it before', false, RESUME_ONLY_A],
    ['all proxies if an interrupted run had loaded the new settings', true, RESUME_BOTH],
  ] as const)
    it(`return a rolled back broker to ${proxies}`, () => {
      const routes = [route('a'), route('b', { fault: 'refused' })];
      assertTasks(
        phasesOf({ routes }, { settings: { others: ['b'], isUntried } }).rollback,
        /^b: b keeps its previous/,
        /has a copy/,
        /start a with its previous/,
        /put back .*maintenance/,
        ...resume,
        /remove the record/,
        /report the rollback/,
      );
    });
});
