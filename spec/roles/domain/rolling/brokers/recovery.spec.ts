import assert from 'node:assert/strict';
import { debug, type NoVars, type StepContext } from '../../../../../lib/index.ts';
import { isRescue } from '../../../../../lib/model/flow/block.ts';
import { balanceSteps } from '../../../../../roles/domain/rabbitmq/leaders/steps.ts';
import { baselineForOperation, baselineOf } from '../../../../../roles/domain/rolling/brokers/baseline.ts';
import { afterProxies } from '../../../../../roles/domain/rolling/brokers/both-sides.ts';
import { keepalived } from '../../../../../roles/domain/rolling/brokers/components.ts';
import { drainedKeepalived } from '../../../../../roles/domain/rolling/brokers/drain-components.ts';
import { keptLogins } from '../../../../../roles/domain/rolling/brokers/kept-logins.ts';
import { rollingStep } from '../../../../../roles/domain/rolling/brokers/operation-step.ts';
import { dueOf } from '../../../../../roles/domain/rolling/brokers/order.ts';
import {
  deadLetterRefusal,
  proxyPhases,
  standalonePhases,
} from '../../../../../roles/domain/rolling/brokers/phases.ts';
import { recoverForOperation, recoverForRole } from '../../../../../roles/domain/rolling/brokers/recovery.ts';
import {
  lastRestarts,
  postponedRestarts,
  restartSteps,
} from '../../../../../roles/domain/rolling/brokers/restart-steps.ts';
import { currentAddresses, followDrains } from '../../../../../roles/domain/rolling/brokers/switching.ts';
import { withoutAlarm } from '../../../../../roles/domain/rolling/brokers/trial.ts';
import { routesOf } from '../../../../../roles/domain/routes/links.ts';
import { assessed } from '../../../../support/decisions.ts';
import { VIP } from '../../../proxy-scene.ts';
import {
  argumentsOf,
  assertMatches,
  type Facts,
  first,
  scene,
  titlesOf,
  UNREACHABLE,
  waitReason,
} from '../../../scene.ts';
import { down, known, running } from '../../rabbitmq/nodes.ts';
import { packed } from '../../rabbitmq/packed.ts';
import { a, b, c, health, queue } from '../../rabbitmq/views.ts';

const RECORD = 'record of an interrupted restart';
const LINKS = 'how HAProxy connects to the brokers';
const HEALTH = "the cluster's health";
const TIMES = 'start time of the broker and change time of its files';
const WANT = { what: 'configuration', files: ['/etc/x'] };
const WANTS = new Map(['a', 'b', 'c'].map((name) => [name, WANT]));
const hostOf = (name: string, group = 'brokers') => ({
  ...known(name, name, { keepalived_vips: [VIP], rabbit_admin_password: 'secret-1' }),
  groups: [group],
  vars: {},
});
const BROKERS = ['a', 'b', 'c'].map((name) => hostOf(name));
const PROXIES = ['p', 'q'].map((name) => hostOf(name, 'proxies'));
const FAILS_FROM_Q: Facts = {
  'whether the brokers answer the proxy': (host) => (host === 'q' ? 'failed 0 refused' : ''),
};

/** The cluster of a, b and c. The proxies p and q have the servers a and b. */
function cluster(facts: Facts = {}, rest: Partial<StepContext<NoVars>> = {}) {
  const healthy: Facts = {
    [LINKS]: '    server a a:5672 check\n    server b b:5672 check',
    'state of the broker': (host) => running(host, { members: [a, b, c] }),
    'state of the proxy': 'haproxy\nkeepalived',
    [TIMES]: 'started=100\nchanged=200',
  };
  const group = (name: string) => (name === 'proxies' ? PROXIES : BROKERS);
  return scene<NoVars>(
    [...BROKERS, ...PROXIES],
    { ...healthy, ...facts },
    { hosts: BROKERS, playHosts: BROKERS, group, ...rest },
  );
}

describe('the recovery from an interrupted restart', () => {
  it('keeps the record of untested settings in an operation that restarts nothing', async () => {
    const { tasksOf, warnings } = cluster({ [RECORD]: (host) => ({ a: 'untried', b: 'begun' })[host] });
    const titles = async (host: string) =>
      titlesOf(await tasksOf(recoverForOperation('proxies', { restarts: false }), host));
    const untested = await titles('a');
    assertMatches(warnings, /^a has untested settings/);
    assertMatches(untested, /of p/, /of q/, /keepalived/, /the broker$/, /maintenance/);
    assertMatches((await titles('b')).slice(5), /remove the record/);
    assertMatches(await titles('p'), /put back keepalived/);
  });

  const recover = (state: string, wants: typeof WANTS, mayGoBack: boolean) =>
    recoverForRole(
      cluster({ ...FAILS_FROM_Q, [RECORD]: (host) => (host === 'a' ? state : '') }).context,
      'proxies',
      wants,
      mayGoBack,
    );

  it('leaves untested settings to the role that manages them', async () => {
    assert.deepEqual(await recover('untried', new Map(), true), []);
    assert.equal((await recover('begun', new Map(), true)).length, 6);
  });

  it('does not roll back a second time, and skips a proxy that cannot reach the broker', async () => {
    assertMatches(
      titlesOf(await recover('failing', WANTS, false)),
      /of p/,
      /keepalived/,
      /the broker$/,
      /maintenance/,
    );
  });

  it('restores the files of the other brokers, even if one of them fails', async () => {
    const tasks = await recover('untried', WANTS, true);
    assertMatches(titlesOf(tasks.filter((task) => !isRescue(task))).slice(4), /no alarm/);
    assert.deepEqual(
      tasks.flatMap(({ options }) => (options.ignoreFailure ? options.on : [])),
      ['b', 'c'],
    );
  });

  it('runs once if no file has changed, and never in check mode', async () => {
    const steps = [
      ...restartSteps<NoVars>(() => undefined),
      ...postponedRestarts<NoVars>(),
      ...lastRestarts<NoVars>(),
    ];
    for (const check of [false, true]) {
      const all = await Promise.all(
        steps.map((step) => cluster({ [RECORD]: 'begun' }, { check }).tasksOf(step)),
      );
      assert.deepEqual(
        all.flatMap((tasks, index) => (tasks.length > 0 ? index : [])),
        check ? [] : [0],
      );
    }
  });

  it('lets two members wait for a broker that joins them, but not three', async () => {
    const missingFor = async (members: readonly string[], third: object) => {
      const member = (host: string) => running(host, { members, up: members });
      const { context } = cluster({
        [TIMES]: UNREACHABLE,
        'state of the broker': (host) => (host === 'c' ? third : member(host)),
      });
      return (await dueOf(context, WANTS, true)).missing;
    };
    assert.deepEqual(await missingFor([a, b], running('c')), ['c']);
    assert.deepEqual(await missingFor([a, b], down('c', [], 0, false)), ['c']);
    assert.deepEqual(await missingFor([a, b, 'rabbit@d'], running('c')), []);
  });

  it('lets a restart wait for the members that a later role adds to a queue', async () => {
    const waits = async (members: readonly string[], status: string, vars = {}) => {
      const selection = () => ({ statusOf: () => status });
      const hosts = ['a', 'b', 'c'].map((name) => ({ ...known(name, name, vars), vars: {}, selection }));
      const queues = [queue({ members, online: members })];
      const { tasksOf, warnings } = cluster({ [HEALTH]: health({ queues }) }, { hosts: hosts as never });
      const tasks = await tasksOf(restartSteps<NoVars>(() => WANT)[1]);
      assert.equal(/until all queues have their members/.test(warnings.join()), tasks.length === 0);
      return tasks.length === 0;
    };
    assert.equal(await waits([a, b], 'selected'), true);
    assert.equal(await waits([a, b, c], 'selected'), false);
    assert.equal(await waits([a, b], 'excluded'), false);
  });

  it('gives the turn to an untested broker only if it runs, or if a later role starts it', async () => {
    const { context } = cluster({
      [RECORD]: 'untried',
      [TIMES]: UNREACHABLE,
      'state of the broker': (host) =>
        ({ a: running('a', { members: [a, b, c], up: [a] }), b: down('b', [a, b, c]) })[host] ?? UNREACHABLE,
    });
    const untried = async (wants: typeof WANTS, mayPostpone: boolean) =>
      [...(await dueOf(context, wants, mayPostpone)).untried].join();
    assert.deepEqual(
      [await untried(WANTS, true), await untried(WANTS, false), await untried(new Map(), true)],
      ['a,b', 'a', ''],
    );
  });
});

describe('the restarts of a role', () => {
  const restartFor = (want = WANT) => restartSteps<NoVars>(() => want)[1];

  it('remember the files of two roles while a member is missing', async () => {
    let up: string[] = [a, b];
    const { tasksOf } = cluster({
      'state of the broker': (host) => running(host, { members: [a, b, c], up }),
    });
    for (const file of ['/etc/x', '/etc/y']) await tasksOf(restartFor({ ...WANT, files: [file] }));
    up = [a, b, c];
    const tasks = await tasksOf(postponedRestarts<NoVars>()[1]);
    assert.deepEqual(argumentsOf(first(tasks.filter(({ type }) => type === 'rabbit-restarted'))).files, [
      '/etc/x',
      '/etc/y',
    ]);
  });

  it('ignore the postponed restarts of hosts in another play', async () => {
    const { context, tasksOf } = cluster({ [RECORD]: 'begun' });
    context.handOff(afterProxies, new Map([['z', WANT]]));
    assert.deepEqual(await tasksOf(first(lastRestarts<NoVars>())), []);
    context.handOff(afterProxies, new Map([['b', WANT]]));
    assert.notDeepEqual(await tasksOf(first(lastRestarts<NoVars>())), []);
  });

  it('expect a moved virtual IP only after the first turn of a dry run', async () => {
    for (const check of [false, true]) {
      const stops = (await cluster({}, { check }).tasksOf(restartFor())).filter(
        ({ title }) => title === 'take out keepalived',
      );
      assert.deepEqual(
        stops.map((task) => argumentsOf(task).mayReturn !== undefined),
        [false, check, check],
      );
    }
  });

  it('do not wait for the end of an alarm that a standalone broker had before', async () => {
    const { tasksOf } = cluster({
      'state of the broker': (host) => running(host),
      [HEALTH]: (host) => health({ node: `rabbit@${host}`, alarms: [{ what: 'disk', node: a }] }),
    });
    const hasWait = async (host: string) =>
      /no alarm/.test(titlesOf(await tasksOf(restartFor(), host)).join());
    assert.deepEqual([await hasWait('a'), await hasWait('b')], [false, true]);
  });

  it('are followed by a balancing of the leaders only if they take place', async () => {
    const operation = (due: typeof WANTS) =>
      rollingStep({ proxyGroup: 'proxies', due: async () => due, action: () => [] });
    const rejected = { [HEALTH]: health(), 'routes of dead letters': UNREACHABLE };
    for (const [step, facts, expected] of [
      [restartFor(), {}, true],
      [restartFor(), rejected, false],
      [operation(WANTS), {}, true],
      [operation(new Map()), {}, false],
    ] as const) {
      const { context, tasksOf } = cluster(facts);
      await tasksOf(step);
      const balance = async () =>
        first(balanceSteps<NoVars>(true))({ ...context, query: () => assert.fail('reads the leaders') });
      await (expected ? assert.rejects(balance, /reads the leaders/) : balance());
    }
  });

  it('are listed in a dry run alone, and in a real run with maintenance mode', async () => {
    const step = rollingStep({
      proxyGroup: 'proxies',
      due: async () => WANTS,
      action: () => [debug('', { title: 'upgrade' })],
      after: [debug('')],
    });
    const listed = async (check: boolean) =>
      titlesOf((await cluster({}, { check }).tasksOf(step)).filter(({ isAuxiliary }) => !isAuxiliary));
    assert.deepEqual(await listed(true), ['upgrade']);
    assert.deepEqual(await listed(false), [
      "take out the broker's clients (maintenance mode)",
      'upgrade',
      "put back the broker's clients (maintenance mode)",
    ]);
  });
});

describe('the phases of hosts outside a cluster', () => {
  it('test a standalone broker from the proxies that it served, or from all after an interruption', async () => {
    const baseline = await baselineOf(cluster(FAILS_FROM_Q).context, 'proxies', BROKERS);
    const titles = (name: string, isUntried: boolean) => {
      const { drain, verify, commit } = standalonePhases(hostOf(name), baseline, {
        change: [],
        isUntried,
        hasAlarm: true,
      });
      return [drain, verify, commit].flatMap((tasks) => titlesOf(tasks));
    };
    assertMatches(titles('a', false), /^record/, /a answers p/, /^remove/);
    assertMatches(titles('a', true), /^record/, /a answers p/, /a answers q/, /^remove/);
    assertMatches(titles('c', true), /^record/, /^remove/);
    assertMatches(titles('c', false));
  });

  it('warn about the stopped Keepalived of a proxy until it is back, unless it is drained', async () => {
    const baseline = await baselineOf(cluster().context, 'proxies', []);
    const phases = (stopped?: typeof keepalived) => proxyPhases(first(PROXIES), baseline, stopped);
    const { temporary } = first(phases(keepalived).drain);
    assert.match(temporary?.warning ?? '', /undrain.ts --node p/);
    assert.deepEqual(first(phases().resume).temporary, { id: temporary?.id });
    assert.deepEqual([phases().drain, first(phases(drainedKeepalived).drain).temporary], [[], undefined]);
  });
});

describe('the lookups around a restart', () => {
  it('warn about unreplicated queues, and about each proxy that cannot be controlled', async () => {
    const queues = [queue({ type: 'classic', name: 'only', members: [a], online: [a] }), queue()];
    const { context, warnings } = cluster({
      [HEALTH]: (host) => (host === 'c' ? UNREACHABLE : health({ node: `rabbit@${host}`, queues })),
      'state of the proxy': (host) => (host === 'p' ? UNREACHABLE : 'haproxy\nuncontrolled'),
    });
    await baselineForOperation(context, 'proxies', []);
    assertMatches(warnings);
    await baselineForOperation(context, 'proxies', BROKERS);
    assertMatches(warnings, /only on a .*only$/, /^p does not answer/, /HAProxy of q can't be told/);
  });

  it('stop the restart if the dead letters are unknown', async () => {
    const { context } = cluster({ [HEALTH]: health(), 'routes of dead letters': UNREACHABLE });
    const task = first(await deadLetterRefusal(context, BROKERS));
    assert.throws(() => assessed(task, ''), { why: /could not be read on a/ });
  });

  it('do not mistake unknown alarms for no alarm', () => {
    for (const stdout of ['', packed(health({ unknown: ['alarms'] })).stdout])
      assert.match(waitReason(withoutAlarm('a'), stdout), /unknown/);
  });

  it('need one working login, but every listener', async () => {
    const visits = (...all: object[]) =>
      packed({
        obstacle: null,
        visits: all.map((each) => ({ protocol: 'amqp', chain: [], failure: null, ...each })),
      }).stdout;
    const mixed = visits({ failure: { why: 'denied' } }, { isLoggedIn: true });
    const waits = await keptLogins(
      cluster({ 'logins of clients': (host) => (host === 'a' ? mixed : UNREACHABLE) }).context,
      BROKERS,
    );
    assert.deepEqual([...waits.keys()], ['a']);
    const reason = (stdout: string) => waitReason(first([...waits.values()]), stdout);
    assert.deepEqual(
      [reason(mixed), reason(visits({}, { chain: ['x'], failure: { why: 'denied' } }))],
      ['', 'denied'],
    );
    assert.match(
      reason(visits({ isLoggedIn: true }, { port: 1883, failure: { stage: 'listener' } })),
      /open port 1883/,
    );
  });

  it('follow the drains and host names of each proxy separately', async () => {
    const pending = (host: string) =>
      ['file', host === 'p' ? 'handler' : 'file'].map((type) => ({ task: type, type, resources: [] }));
    const { context } = cluster(
      {
        [LINKS]:
          '    server a a:5672 check\n    server b b:5672 check\n    server c c:5672 check\nout drained.1-server-a\nout drained.1-server-b',
        'whether the host is drained': (host) => host === 'a',
      },
      { pending },
    );
    const routes = await routesOf(context, PROXIES);
    const tasksOf = await followDrains(context, routes);
    assertMatches(titlesOf(tasksOf('q')), /take out a .* of q/, /put back b .* of q/);
    assert.throws(() => assessed(first(tasksOf('p')), 'marked'), /a reload resets/);
    assert.deepEqual(assessed(first(tasksOf('q')), 'marked').changes, []);
    assert.deepEqual(
      ['p', 'z'].map((proxy) => currentAddresses(routes, proxy).length),
      [1, 0],
    );
  });
});
