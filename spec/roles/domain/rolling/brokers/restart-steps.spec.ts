import assert from 'node:assert/strict';
import type {
  HandoffContext,
  NoVars,
  Pending,
  Reply,
  RoleHost,
  StepContext,
  Task,
} from '../../../../../lib/index.ts';
import { isRescue } from '../../../../../lib/model/flow/block.ts';
import { Handoffs, handoffContext } from '../../../../../lib/run/prepare/steps/handoffs.ts';
import type { Snapshot } from '../../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { isStandalone, orderOf } from '../../../../../roles/domain/rolling/brokers/order.ts';
import {
  postponedRestarts,
  restartSteps,
} from '../../../../../roles/domain/rolling/brokers/restart-steps.ts';
import { knownHost } from '../../../../known-host.ts';
import { resourcesOf } from '../../../../resources.ts';
import { answer, context, down, running } from '../../rabbitmq/nodes.ts';
import { packed } from '../../rabbitmq/packed.ts';
import { a, b, c, health, queue } from '../../rabbitmq/views.ts';

const names = ['a', 'b', 'c'];
const vars = {
  keepalived_vips: ['192.0.2.200'],
  keepalived_virtual_router_id: 51,
  rabbit_admin_password: 'secret-1',
};
const hosts = names.map((name): RoleHost<NoVars> => ({ ...knownHost(name, { vars }), vars: {} }));
const steps = restartSteps<NoVars>(() => ({ what: 'configuration', files: ['/etc/x'] }));
const WAITS = 'b, c: the restart for the changed configuration waits until a is in the cluster';
const later = postponedRestarts<NoVars>();
const PROXY = 'haproxy\nkeepalived\n2: eth0 inet 192.0.2.11/24 scope global eth0';

const visited = (visit: object, obstacle: string | null = null) =>
  packed({ obstacle, visits: [{ protocol: 'amqp', isLoggedIn: false, chain: [], failure: null, ...visit }] });

interface Given {
  readonly members?: readonly string[];
  /** Hosts whose file changed after the broker started. */
  readonly outdated?: readonly string[];
  /** Hosts that an earlier run left out of service. */
  readonly left?: readonly string[];
  /** Hosts whose brokers are stopped. */
  readonly stopped?: readonly string[];
  /** Hosts at which the administrator can log in. */
  readonly open?: readonly string[];
  readonly play?: HandoffContext;
  readonly check?: boolean;
  readonly pending?: readonly Pending[];
}

/** The tasks of each host, as `task on HOST`. */
async function laidOut(
  index: number,
  { members, outdated = [], left = [], stopped = [], open = [], play, check = false, pending = [] }: Given,
  of = steps,
) {
  const up = members?.filter((node) => !stopped.some((host) => node === `rabbit@${host}`));
  const warnings: string[] = [];
  const replies: Readonly<Record<string, (host: string) => string>> = {
    'state of the broker': (host) =>
      answer(
        stopped.includes(host)
          ? down(host, members)
          : running(host, members === undefined ? {} : { members, up: up ?? [] }),
      ).stdout,
    'start time of the broker and change time of its files': (host) =>
      `${stopped.includes(host) ? '' : 'started=100\n'}changed=${outdated.includes(host) ? 200 : 50}`,
    'record of an interrupted restart': (host) => (left.includes(host) ? 'begun' : ''),
    'routes of dead letters': () => packed({ sources: [], exchanges: [], led: [] }).stdout,
    'logins of clients': (host) => visited({ isLoggedIn: open.includes(host) }).stdout,
    'state of the proxy': () => PROXY,
    "the cluster's health": () => packed(health()).stdout,
  };
  const query: StepContext<NoVars>['query'] = async (asked, fact) =>
    new Map(
      asked.map(({ name }) => {
        const reply: Reply = { code: 0, stdout: replies[fact.name]?.(name) ?? '', stderr: '' };
        return [name, fact.parse(reply)];
      }),
    );
  const group = () => hosts.slice(0, 2);
  const layout = await of[index]?.({
    ...context(hosts, {}).context,
    query,
    group,
    check,
    pending: () => pending,
    warn: (text) => void warnings.push(text),
    ...play,
  });
  assert.ok(layout);
  assert.deepEqual(warnings, stopped.length > 0 ? [WAITS] : []);
  return hosts.map((host) => layout(host).filter((task) => !isRescue(task)));
}

const titles = (tasks: readonly Task[] | undefined) =>
  tasks?.map(({ title, options: { on } }) => `${title} | ${on ?? '-'}`);

describe('the restart for changed files', () => {
  it('tells drift for which broker each step is', async () => {
    for (const members of [{ members: [a, b, c] }, {}]) {
      const tasks = (await laidOut(1, { ...members, outdated: ['b'], check: true })).flat();
      assert.deepEqual([...new Set(tasks.map(({ followUpFor }) => followUpFor))], ['b']);
    }
  });

  it('restarts members one after the other, each without virtual IP and clients', async () => {
    const [first, ...others] = await laidOut(1, { members: [a, b, c], outdated: ['b', 'c'] });
    assert.deepEqual(others, [[], []]);
    const cycle = (host: string) => [
      `wait until the cluster can do without this broker | ${host}`,
      `wait until the HAProxy of a can do without ${host} | a`,
      `wait until the HAProxy of b can do without ${host} | b`,
      `record that the broker restarts | ${host}`,
      `take out keepalived | ${host}`,
      `take out ${host} behind the HAProxy of a | a`,
      `take out ${host} behind the HAProxy of b | b`,
      `other brokers lead the queues that get dead letters | ${host}`,
      `take out the broker's clients (maintenance mode) | ${host}`,
      `broker runs with its configuration | ${host}`,
      `put back the broker's clients (maintenance mode) | ${host}`,
      `wait until ${host} has no alarm | ${host}`,
      `put back ${host} behind the HAProxy of a | a`,
      `put back ${host} behind the HAProxy of b | b`,
      `wait until the HAProxy of a sees ${host} up | a`,
      `wait until the HAProxy of b sees ${host} up | b`,
      `put back keepalived | ${host}`,
      `remove the record of the restart | ${host}`,
    ];
    assert.deepEqual(titles(first), [...cycle('b'), ...cycle('c')]);
  });

  it('waits while the restart would cost a majority or a mirror, and says why', async () => {
    const [first] = await laidOut(1, { members: [a, b, c], outdated: ['a'] });
    const [wait] = first ?? [];
    assert.equal(wait?.wait?.within, 300);
    const reasons = (view: Parameters<typeof health>[0]) =>
      wait?.assess(packed(health(view)), []).changes.map(({ what }) => what);
    assert.deepEqual(reasons({}), []);
    assert.deepEqual(reasons({ up: [a, b] }), [
      'rabbit@c is down; only 1 of 3 nodes would be left: no majority',
    ]);
    const behind = queue({ type: 'classic', members: [a, b], online: [a] });
    assert.deepEqual(reasons({ queues: [behind] }), [
      'classic queue q would have no synchronised mirror left',
    ]);
    const silent = wait?.assess({ code: 0, stdout: '', stderr: '' }, []).changes;
    assert.deepEqual(silent, [{ what: 'the broker does not answer' }]);
    assert.match(wait?.wait?.next ?? '', /still pending/);
  });

  it('expects a login that has worked before the restart to work after it', async () => {
    const [first] = await laidOut(1, { members: [a, b, c], outdated: ['b', 'c'], open: ['b'] });
    const waits = first?.filter(({ title }) => title.includes('log in'));
    assert.deepEqual(titles(waits), ['wait until admin can still log in at b | b']);
    const reasons = (reply: Reply) => waits?.[0]?.assess(reply, []).changes.map(({ what }) => what);
    for (const reply of [visited({ isLoggedIn: true }), visited({ chain: ['x'] }), visited({}, 'loopback')])
      assert.deepEqual(reasons(reply), []);
    assert.deepEqual(reasons(visited({ failure: { why: 'ACCESS_REFUSED' } })), ['ACCESS_REFUSED']);
    assert.deepEqual(reasons(visited({ protocol: 'mqtt', isLoggedIn: true })), [
      'no port offers a login with a password',
    ]);
    assert.match(String(reasons(visited({ chain: ['x'] }, 'backends'))), /auth_backends/);
    assert.deepEqual(reasons({ code: 0, stdout: '', stderr: '' }), ['the broker does not answer']);
  });

  it('waits for no member that only a later role starts, and restarts the others after that', async () => {
    const play = handoffContext(new Handoffs());
    const given = { members: [a, b, c], outdated: names, play };
    assert.deepEqual(await laidOut(1, given, later), [[], [], []]);
    assert.deepEqual(await laidOut(1, { ...given, stopped: ['a'] }), [[], [], []]);
    const restarts = async (outdated: readonly string[]) =>
      titles((await laidOut(1, { ...given, outdated }, later))[0])?.filter((title) =>
        /^broker runs/.test(title),
      );
    assert.deepEqual(await restarts(['b', 'c']), [
      'broker runs with its configuration | b',
      'broker runs with its configuration | c',
    ]);
    assert.deepEqual(await restarts([]), []);
  });

  it('restarts standalone brokers at once, each by its own host', async () => {
    const all = await laidOut(1, { outdated: names });
    assert.deepEqual(
      all.map(titles),
      names.map((name) => ['broker runs with its configuration | -', `wait until ${name} has no alarm | -`]),
    );
  });

  it('has no tasks if all brokers have read their files', async () => {
    for (const index of [0, 1, 2])
      assert.deepEqual(await laidOut(index, { members: [a, b, c] }), [[], [], []]);
  });

  it('has the same changes in check mode, although the files are not written yet', async () => {
    const pending = [{ task: 'file /etc/x', resources: resourcesOf({ 'file /etc/x': 'new' }) }];
    const predicted = await laidOut(1, { members: [a, b, c], check: true, pending });
    const made = await laidOut(1, { members: [a, b, c], outdated: names });
    assert.deepEqual(
      predicted.map(titles),
      made.map((tasks) => titles(tasks)?.filter((title) => !title.includes('has no alarm'))),
    );
    assert.ok((made[0]?.length ?? 0) > 20);
  });

  it('puts back what an interrupted run left out of service, before and after its own restarts', async () => {
    for (const index of [0, 2]) {
      const [first, ...others] = await laidOut(index, { members: [a, b, c], left: ['b'] });
      assert.deepEqual(others, [[], []]);
      assert.deepEqual(titles(first), [
        'put back b behind the HAProxy of a | a',
        'put back b behind the HAProxy of b | b',
        'put back keepalived | b',
        'put back the broker | b',
        "put back the broker's clients (maintenance mode) | b",
        'remove the record of the restart | b',
      ]);
    }
  });
});

describe('a standalone broker', () => {
  it('has no other members, and proves it', () => {
    assert.ok(isStandalone(running('a')));
    assert.ok(isStandalone(down('a', [a])));
    assert.ok(!isStandalone(running('a', { members: [a, b] })));
    // A member whose metadata is in Khepri, and that does not answer.
    const silent: Snapshot = { ...down('a'), unit: 'active' };
    assert.ok(!isStandalone(silent));
    assert.ok(!isStandalone(undefined));
  });
});

describe('the order of restarts', () => {
  it('begins with an untested broker, and ends with a drained broker', () => {
    const due = { wants: new Map(), members: hosts, singles: [], untried: new Set(['c']), missing: [] };
    const { now } = orderOf(due, { routes: [], drained: new Map([['a', true]]) });
    assert.equal(now.map(({ name }) => name).join(), 'c,b,a');
  });
});
