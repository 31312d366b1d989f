import assert from 'node:assert/strict';
import type { NoVars, RoleHost, RoleUse, StepContext, Task } from '../../../../lib/index.ts';
import { isRescue } from '../../../../lib/model/flow/block.ts';
import { askHealth, type Health } from '../../../../roles/domain/rabbitmq/health/health.ts';
import { risksOfDrain } from '../../../../roles/domain/rabbitmq/health/safety.ts';
import { askBroker, type Snapshot } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { onNode, rabbitDrain, rabbitUndrain } from '../../../../roles/operations/rabbit-drain/index.ts';
import { knownHost } from '../../../known-host.ts';
import { answer, context, down, running } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';
import { CLUSTERS, type Cluster, HOSTS, queryOf } from '../../domain/rabbitmq/states/clusters.ts';
import { a, b, c, health, queue } from '../../domain/rabbitmq/views.ts';

const vars = { keepalived_vips: ['192.0.2.200'], keepalived_install: 'keep' };
const proxies = ['p', 'q'].map(
  (name): RoleHost<NoVars> => ({ ...knownHost(name, { groups: ['proxies'], vars }), vars: {} }),
);
const node = { node: 'p' };

function contextOf(answers: Readonly<Record<string, string>>, group = proxies): StepContext<NoVars> {
  const all: typeof answers = {
    'state of the proxy': 'haproxy\nkeepalived',
    'readiness of Keepalived': '7 (keepalived) S',
    ...answers,
  };
  const query: StepContext<NoVars>['query'] = async (asked, fact) =>
    new Map(
      asked.map(({ name }) => [name, fact.parse({ code: 0, stdout: all[fact.name] ?? '', stderr: '' })]),
    );
  return context(proxies.slice(0, 1), {}, { query, group: (name) => (name === 'proxies' ? group : []) })
    .context;
}

async function reasons(run: StepContext<NoVars>): Promise<string> {
  const all = (rabbitDrain(node).gates ?? []).map((gate) =>
    gate.check({ ...run, moment: 'before', next: run.hosts, roles: [] }),
  );
  return (await Promise.all(all)).flat().join('\n');
}

async function tasksOf({ steps }: RoleUse, run: StepContext<NoVars>): Promise<readonly Task[]> {
  const tasks: Task[] = [];
  for (const step of steps) tasks.push(...run.hosts.flatMap(await step(run)));
  return tasks;
}

describe('the drain of a proxy', () => {
  const DRAIN = ['record that the host is drained', 'take out keepalived'];
  const titles = (tasks: readonly Task[]) => tasks.map(({ title }) => title);

  it('is accepted with a ready standby', async () => assert.equal(await reasons(contextOf({})), ''));

  it('is rejected for the only proxy', async () => {
    assert.match(await reasons(contextOf({}, proxies.slice(0, 1))), /^p is the only proxy/);
  });

  it('is rejected while the other proxy is drained', async () => {
    assert.match(
      await reasons(contextOf({ 'readiness of Keepalived': 'drained=yes' })),
      /undrain\.ts --node q/,
    );
  });

  it('does not advise site.ts for a drained standby', async () => {
    const run = contextOf({
      'readiness of Keepalived': 'drained=yes',
      'whether the host is drained': 'drained',
    });
    assert.equal(await reasons(run), 'Keepalived of q is drained: run ts-play undrain.ts --node q');
  });

  it('advises site.ts for a stopped standby', async () => {
    assert.match(await reasons(contextOf({ 'readiness of Keepalived': '' })), /does not run\n.*site\.ts/);
  });

  it('is rejected for an unknown host', () => {
    const groups = new Map([['proxies', ['p', 'q']]]);
    assert.throws(() => onNode({ groups }, { node: 'all', proxy_group: 'proxies' }, []), {
      next: 'set --node to one of: p, q',
    });
  });

  it('touches no broker', async () => {
    assert.deepEqual(titles(await tasksOf(rabbitDrain(node), contextOf({}))), DRAIN);
  });

  it('is repeated if the host fails its tests in undrain.ts', async () => {
    const tasks = await tasksOf(rabbitUndrain(node), contextOf({ 'whether the host is drained': 'drained' }));
    assert.deepEqual(titles(tasks.filter(isRescue)), [...DRAIN, 'report the rollback']);
  });
});

describe('the drain of a broker', () => {
  const pair = { members: [a, b], up: [a, b], queues: [] };
  const CASES: Readonly<Record<string, readonly [Partial<Health>, RegExp]>> = {
    'is accepted for one of three': [{}, /^$/],
    'can be repeated': [{ draining: [a] }, /^$/],
    'is accepted for one of two without quorum queues': [pair, /^$/],
    'is rejected for the second of three': [{ draining: [b] }, /no majority.*undrain\.ts/],
    'is rejected for the second of two': [{ ...pair, draining: [b] }, /last broker/],
    'is rejected if a quorum queue would stop': [
      { ...pair, queues: [queue({ members: [a, b], online: [a, b] })] },
      /1 of 2 members left/,
    ],
  };
  for (const [title, [view, reason]] of Object.entries(CASES))
    it(title, () => assert.match(risksOfDrain(health(view), a).join(), reason));

  for (const [hosts, advice] of [
    [['a.example', 'b.example'], '--node b.example'],
    [['first', 'second'], 'for its host'],
    [['b.east', 'b.west'], 'for its host'],
  ] as const)
    it(`advises undrain.ts ${advice} with the hosts ${hosts.join(', ')}`, () => {
      assert.equal(
        risksOfDrain(health({ draining: [b] }), a, hosts).at(-1),
        `${b} is in maintenance mode: run ts-play undrain.ts ${advice} first`,
      );
    });
});

describe('the drain of a faulty broker', () => {
  const brokers = HOSTS.map((name) => ({ ...knownHost(name, { groups: ['brokers'] }), vars: {} }));
  const drain = (cluster: Cluster, full = '') => {
    const query: StepContext<NoVars>['query'] = async (asked, fact) =>
      fact.name.includes('without space')
        ? new Map(asked.map(({ name }) => [name, fact.parse({ code: 0, stdout: full, stderr: '' })]))
        : queryOf(cluster)(asked, fact);
    const group = (name: string) => (name === 'brokers' ? brokers : []);
    return tasksOf(rabbitDrain({ node: 'e' }), context(brokers.slice(-1), {}, { query, group }).context);
  };
  const MAINTENANCE = "take out the broker's clients (maintenance mode)";
  const lastTitles = async (cluster: Cluster) => (await drain(cluster)).slice(1).map(({ title }) => title);

  it('hands over only what the broker can hand over', async () => {
    assert.deepEqual((await lastTitles(CLUSTERS.alarmed)).slice(1), [
      MAINTENANCE,
      'take out the broker, if it has an alarm',
    ]);
    assert.deepEqual(await lastTitles(CLUSTERS.paused), ['take out the faulty broker', MAINTENANCE]);
    assert.deepEqual(await lastTitles(CLUSTERS.stale), [MAINTENANCE]);
  });

  it('stops the broker and fails if the host has no space for the record', async () => {
    const tasks = await drain(CLUSTERS.alarmed, '/var/lib/ts-play');
    assert.deepEqual(
      tasks.map(({ type }) => type),
      ['rabbit-stopped', 'requirement'],
    );
    assert.throws(() => tasks[1]?.assess({ code: 0, stdout: '', stderr: '' }, []), {
      next: /blocks no publisher/,
    });
  });
});

describe('the gate for maintenance mode', () => {
  const gate = rabbitDrain({ node: 'b' }).gates?.find(({ name }) => name.includes('maintenance mode'));
  for (const [support, reason] of Object.entries({
    available: /^$/,
    disabled: /enable_feature_flag/,
    missing: /upgrade-rolling/,
  }))
    it(`recognizes that the mode is ${support}`, async () => {
      const run = contextOf({ 'support for maintenance mode': support });
      const next = [knownHost('b', { groups: ['brokers'] })];
      assert.match(String(await gate?.check({ ...run, moment: 'before', next, roles: [] })), reason);
    });
});

describe('the return of a drained broker', () => {
  const brokers = ['a', 'b'].map((name) => ({ ...knownHost(name, { groups: ['brokers'] }), vars: {} }));
  const undrain = (broker: Snapshot, view = health()) =>
    tasksOf(rabbitUndrain({ node: 'a' }), {
      ...contextOf({
        'whether the host is drained': 'drained',
        [askBroker.name]: answer(broker).stdout,
        [askHealth.name]: packed(view).stdout,
      }),
      hosts: brokers.slice(0, 1),
      playHosts: brokers.slice(0, 1),
      group: (name) => (name === 'brokers' ? brokers : []),
    });

  it('is rejected on a new data disk', async () => {
    for (const broker of [running('a'), down('a', [], 0, false)])
      await assert.rejects(undrain(broker), /a stays drained/);
  });

  it('repairs its own member of the stream coordinator', async () => {
    const repairs = async (...online: readonly string[]) => {
      const members = [a, b, c];
      const tasks = await undrain(
        running('a', { members }),
        health({ groups: [{ type: 'coordinator', members, online }] }),
      );
      return tasks.some(({ title }) => title === 'the members of Raft groups run');
    };
    assert.equal(await repairs(b, c), true);
    assert.equal(await repairs(a, b), false);
    assert.equal(await repairs(a, b, c), false);
  });

  it('tests the membership of a broker with data', async () => {
    for (const broker of [running('a', { members: [a, b] }), down('a')])
      assert.ok((await undrain(broker)).some(({ title }) => title.endsWith('is a member of the cluster')));
  });
});
