import assert from 'node:assert/strict';
import type { Report, StepContext, Task } from '../../../lib/index.ts';
import { entityName } from '../../../roles/domain/rabbitmq/entities/entities.ts';
import { replication } from '../../../roles/domain/rabbitmq/entities/replication.ts';
import type { Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { policySettings, type Vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { compile, copyOf } from '../../../roles/ha-policy/definition.ts';
import { haPolicy } from '../../../roles/ha-policy/index.ts';
import { relaxChecks } from '../../../roles/ha-policy/migrated.ts';
import { policy } from '../../../roles/ha-policy/policy.ts';
import { possiblePolicy } from '../../../roles/ha-policy/refuse.ts';
import { resourcesOf } from '../../resources.ts';
import { assessed } from '../../support/decisions.ts';
import { callsIn } from '../domain/rabbitmq/calls.ts';
import { answer, down, running } from '../domain/rabbitmq/nodes.ts';
import { a, b, c, health, queue } from '../domain/rabbitmq/views.ts';
import { assertMatches, type Facts, first, hostsWith, reply, scene, taskNamed, titlesOf } from '../scene.ts';
import { given } from './given.ts';

const [setPolicy, addMembers, reportQueues] = haPolicy.definition.steps;
const MODERN = { version: '4.0.5' };
const MIRRORS = compile(given(), 3, '3.10.8').policy;

function cluster(
  vars: object = {},
  state: Partial<Live> = {},
  facts: Facts = {},
  rest: Partial<StepContext<Vars>> = {},
) {
  const own = { ha_policy_replication: 'mirrored', ...vars };
  return scene(
    hostsWith<Vars>(policySettings, [own, own, own]),
    { 'state of the broker': (host) => running(host, { members: [a, b, c], ...state }), ...facts },
    rest,
  );
}

async function outcome(...args: Parameters<typeof cluster>) {
  const made = cluster(...args);
  return { ...made, tasks: await made.tasksOf(setPolicy) };
}

describe('the step that sets the policy', () => {
  it('follows a preflight', () => assert.ok(haPolicy.definition.gates?.includes(possiblePolicy)));

  it('warns about the messages to copy only if the policy changes', async () => {
    const facts = { 'messages to copy to new mirrors': { queues: 2, messages: 5, bytes: 9 } };
    assertMatches((await outcome({}, {}, facts)).warnings, /copy 2 queues/);
    assertMatches((await outcome({}, { policies: [MIRRORS] }, facts)).warnings);
  });

  it('warns if the broker cannot set the default queue type', async () => {
    const vars = { ha_policy_replication: 'quorum' };
    assertMatches((await outcome(vars)).warnings, /3.10.8 can't change the default queue type/);
    assertMatches((await outcome({ ...vars, ha_policy_default_queue_type: 'keep' })).warnings);
    assertMatches((await outcome({ ha_policy_mode: 'exactly', ha_policy_count: 3 })).warnings);
  });

  it('asks which queues lose their mirrors with the policies as they will be', async () => {
    const policies = [
      MIRRORS,
      { ...MIRRORS, name: 'old' },
      copyOf(MIRRORS, 'v'),
      { ...MIRRORS, vhost: 'w' },
    ].map((each) => ({ ...each, pattern: 'before' }));
    let after: { vhost: string; pattern: string }[] = [];
    const { tasks } = await outcome(
      { ha_policy_pattern: 'after', ha_policy_absent: ['old'] },
      { policies, vhosts: ['/', 'v'] },
      {
        'queues that would lose their mirrors'(_, { script }) {
          after = first(callsIn(script))[2] as typeof after;
          return { total: 0 };
        },
      },
    );
    assert.deepEqual(
      after.map(({ vhost, pattern }) => `${vhost} ${pattern}`),
      ['/ after', 'w before', 'v after'],
    );
    assert.equal(first(tasks).title, 'definitions saved');
  });

  it('records what it creates, but not a replaced default of streams', async () => {
    const { tasks } = await outcome({ ha_policy_operator: { expires: 9 } }, MODERN);
    const recorded = (task: Task, set: string | null = null) =>
      callsIn(
        task
          .assess(reply(''), [], {
            state: { ...running('a'), running: true, exists: true, set, held: { total: 0 } },
          })
          .apply().script,
      )
        .filter(([name]) => name === 'made:change')
        .join();
    assertMatches(
      tasks.slice(-3).map((task) => recorded(task)),
      /"policy"/,
      /(?=.*"parameter").*"operator_policy"/,
      /"default_queue_type"/,
    );
    assert.equal(recorded(taskNamed(tasks, 'default queue type'), 'stream'), '');
  });

  it('predicts a policy in a virtual host that an earlier task creates', () => {
    const assess = (...names: string[]) =>
      policy({ ...MIRRORS, vhost: 'v' }).assess(
        answer(running('a')),
        names.map((name) => ({
          task: name,
          resources: resourcesOf({ [entityName('virtual host', name)]: 'x' }),
        })),
      );
    assert.equal(assess('w', 'v').changes.length, 1);
    assert.throws(() => assess('w'), /no virtual host v/);
    assert.deepEqual(
      assessed(
        policy(MIRRORS),
        answer(running('a', { policies: [{ ...MIRRORS, name: 'x', priority: 1 }, MIRRORS] })).stdout,
      ).changes,
      [],
    );
  });
});

describe('the copies of the policy in other virtual hosts', () => {
  const LISTED = { rabbit_entities_vhosts: [{ name: 'v' }, { name: 'w' }] };
  const vhosts = ['/', 'v', 'w'];
  const copiesIn = ({ tasks }: { tasks: readonly Task[] }) =>
    titlesOf(tasks).flatMap((title) => /fallback on (\w)/.exec(title)?.[1] ?? []);

  it("do not replace the inventory's policy of the same name", async () => {
    const rabbit_entities_policies = [
      ['ha-all-fallback', 'v'],
      ['other', 'w'],
    ].map(([name, vhost]) => ({ name, vhost, pattern: 'x', definition: { expires: 9 } }));
    assert.deepEqual(copiesIn(await outcome({ ...LISTED, rabbit_entities_policies }, { vhosts }, {})), ['w']);
  });

  it('are predicted only for a virtual host that an earlier task creates', async () => {
    const pending = () =>
      ['x', 'w'].map((name) => ({
        task: name,
        resources: resourcesOf({ [entityName('virtual host', name)]: 'x' }),
      }));
    assert.deepEqual(copiesIn(await outcome(LISTED, {}, {}, { pending })), ['w']);
  });

  it('are announced to later roles, and are not made by a second use of the role', async () => {
    const { context } = await outcome(
      { ...LISTED, ha_policy_operator: { expires: 9 }, ha_policy_operator_absent: ['old'] },
      { vhosts, ...MODERN },
      {},
    );
    const { handOff, received } = context;
    assert.deepEqual(
      copiesIn(await outcome({ ...LISTED, ha_policy_vhost: 'w' }, { vhosts }, {}, { handOff, received })),
      [],
    );
    const { main, others, managed } = (await received(replication)) ?? assert.fail();
    assert.deepEqual([main, others], ['/', ['v', 'w']]);
    for (const claim of [
      entityName('policy', 'v', 'ha-all-fallback'),
      entityName('policy', 'w', 'ha-all'),
      ...['old', 'ha-all'].map((name) => entityName('parameter', '/', 'operator_policy', name)),
    ])
      assert.ok(managed.includes(claim), claim);
  });
});

describe('the steps after the policy', () => {
  it('report missing members unless a dry run would have added them', async () => {
    const found = {
      total: 1,
      queues: [{ name: 'q', type: 'rabbit_quorum_queue', members: 1 }],
      rivals: [{ name: 'old', queue: 'q' }],
    };
    for (const [check, count] of [
      [false, 1],
      [true, 0],
    ] as const) {
      const reports: Report[] = [];
      const { tasksOf, warnings } = cluster(
        { ha_policy_absent: ['old'] },
        MODERN,
        { 'queues that the policy does not replicate': found },
        { check, report: (each) => reports.push(each) },
      );
      await tasksOf(reportQueues);
      assert.deepEqual([reports.length, warnings], [count, []]);
    }
  });

  it("name the broker's policy that takes precedence", async () => {
    const reports: string[] = [];
    const facts = {
      'queues that the policy does not replicate': { total: 1, queues: [{ name: 'q', policy: 'x' }] },
    };
    const policies = [{ ...MIRRORS, name: 'x', priority: 1 }];
    await cluster({}, { policies }, facts, { report: ({ text }) => reports.push(text) }).tasksOf(
      reportQueues,
    );
    assertMatches(reports, /the policy x of priority 1/);
  });

  it('do nothing if a lookup fails', async () => {
    for (const state of [MODERN, { version: null }])
      for (const step of [addMembers, reportQueues])
        assert.deepEqual(await cluster({}, state, {}, { report: () => assert.fail() }).tasksOf(step), []);
  });

  it('predict more members only for the quorum queues of this policy', async () => {
    const count = async (more: object, state: Partial<Live> = MODERN) => {
      const queues = [queue({ members: [a], online: [a], policy: 'ha-all', target: 1, ...more })];
      return (
        await cluster({}, state, { "the cluster's health": health({ queues }) }, { check: true }).tasksOf(
          addMembers,
        )
      ).length;
    };
    assert.deepEqual(
      await Promise.all([count({}), count({ policy: 'x' }), count({ vhost: 'v' }), count({}, {})]),
      [1, 0, 0, 0],
    );
  });

  it('start a stopped member before they add members, with a timeout for large queues', async () => {
    const queues = [queue({ online: [a, b] }), queue({ name: 'thin', members: [a, c], online: [a, c] })];
    const tasks = await cluster({}, MODERN, { "the cluster's health": health({ queues }) }).tasksOf(
      addMembers,
    );
    assertMatches(
      titlesOf(tasks),
      /run/,
      /have their members/,
      /rabbit@b are in sync/,
      /rabbit@c are in sync/,
    );
    assert.deepEqual(
      tasks.slice(0, 2).map(({ options }) => options.timeLimit),
      [1800, 1800],
    );
  });

  it('relax the checks of all brokers if one broker knows of a migration', async () => {
    const { tasksOf } = cluster(
      {},
      {},
      { 'state of the broker': (host) => (host === 'b' ? running('b', { migrated: ['/'] }) : down(host)) },
    );
    assert.equal((await tasksOf(relaxChecks)).length, 1);
  });
});
