import assert from 'node:assert/strict';
import type { NoVars, RoleHost, StepContext } from '../../../../lib/index.ts';
import { balancingMoves, type Leaders, type Led } from '../../../../roles/domain/rabbitmq/leaders/plan.ts';
import { balanceSteps, noteRestarts } from '../../../../roles/domain/rabbitmq/leaders/steps.ts';
import { callsIn } from './calls.ts';
import { context, known } from './nodes.ts';
import { packed } from './packed.ts';
import { a, b, c } from './views.ts';

const ALL = [a, b, c];
const led = (count: number, leader: string, over: Partial<Led> = {}): readonly Led[] =>
  Array.from({ length: count }, (_, i) => {
    const name = `${over.type ?? 'quorum'} ${i} of ${leader}`;
    return { vhost: '/', name, type: 'quorum', leader, candidates: ALL, ...over };
  });
const cluster = (queues: readonly Led[], over: Partial<Leaders> = {}): Leaders => ({
  members: ALL,
  serving: ALL,
  queues,
  deadLetters: { sources: [], exchanges: [], led: [] },
  ...over,
});

function moved(found: Leaders): readonly Led[] {
  const to = new Map(balancingMoves(found).map((move) => [move.name, move.to]));
  return found.queues.map((queue) => ({ ...queue, leader: to.get(queue.name) ?? queue.leader }));
}

const countsOf = (queues: readonly Led[]) =>
  ALL.map((node) => queues.filter(({ leader }) => leader === node).length);

describe('the moves that balance queue leaders', () => {
  it('leave no broker with two more than another, of each type and in all, and then end', () => {
    for (let n = 0; n < 4 ** 6; n += 1) {
      const queues = [...ALL, ...ALL].flatMap((node, i) =>
        led([0, 1, 2, 5][(n >> (2 * i)) & 3] ?? 0, node, { type: i < 3 ? 'quorum' : 'mirrored' }),
      );
      const after = moved(cluster(queues));
      for (const without of ['quorum', 'mirrored', 'nothing']) {
        const counts = countsOf(after.filter(({ type }) => type !== without));
        assert.ok(Math.max(...counts) - Math.min(...counts) < 2, `case ${n} without ${without}: ${counts}`);
      }
      assert.deepEqual(balancingMoves(cluster(after)), [], `case ${n}`);
    }
  });

  it('are as few as possible', () => {
    assert.equal(balancingMoves(cluster([...led(6, a), ...led(18, b)])).length, 10);
  });

  it('go only to brokers that can lead the queue', () => {
    assert.deepEqual(countsOf(moved(cluster(led(6, a, { candidates: [a, b] })))), [3, 3, 0]);
    assert.deepEqual(balancingMoves(cluster(led(6, a, { type: 'mirrored', candidates: [] }))), []);
  });

  it('leave a queue that gets unconfirmed dead letters where it is', () => {
    const queues = led(3, a);
    const sources = [{ vhost: '/', name: 'jobs', exchange: '', key: queues[0]?.name ?? '', hasTtl: false }];
    const after = moved(cluster(queues, { deadLetters: { sources, exchanges: [], led: [] } }));
    assert.deepEqual([after[0]?.leader, countsOf(after)], [a, [1, 1, 1]]);
  });
});

describe('the end of a rolling operation', () => {
  const hosts = ['a', 'b'].map((name): RoleHost<NoVars> => ({ ...known(name, name), vars: {} }));

  async function ended(found: Leaders | null, restarts: readonly boolean[], check = false) {
    const asked: string[] = [];
    const query: StepContext<NoVars>['query'] = async (on, fact) => {
      asked.push(fact.name);
      return new Map(on.map(({ name }) => [name, fact.parse(packed(found))]));
    };
    const { context: made, warnings } = context(hosts, {}, { query, check });
    for (const hasAny of restarts) await noteRestarts(made, hasAny);
    const tasks = [];
    for (const step of [...balanceSteps<NoVars>(true), ...balanceSteps<NoVars>(true)])
      tasks.push(...hosts.flatMap(await step(made)));
    return { asked, tasks, warnings };
  }

  it('asks nothing if no broker has restarted', async () => {
    assert.deepEqual(await ended(cluster(led(3, a)), [false]), { asked: [], tasks: [], warnings: [] });
  });

  it('moves the leaders once, and says so if they have stayed', async () => {
    const found = cluster(led(3, a));
    for (const restarts of [[], [true, false]]) {
      const { tasks, warnings } = await ended(found, restarts);
      assert.deepEqual(
        tasks.flatMap((task) => callsIn(task.assess(packed(null), []).apply().script)),
        [['leaders:move_all', balancingMoves(found)]],
      );
      assert.match(warnings.join('\n'), /^[^\n]*rabbit@a leads 3, rabbit@b leads 0, rabbit@c leads 0[^\n]*$/);
    }
  });

  it('moves nothing in a balanced cluster, which check mode cannot know', async () => {
    const found = cluster([...led(1, a), ...led(1, b)]);
    const { tasks, warnings } = await ended(found, [true]);
    assert.deepEqual([tasks, warnings], [[], []]);
    const [predicted] = (await ended(found, [true], true)).tasks;
    assert.equal(typeof predicted?.judge?.hasChanged, 'function');
  });

  it('moves nothing while a broker is out of service or gives no answer', async () => {
    for (const [found, why] of [
      [cluster(led(4, a), { serving: [a, b] }), /rabbit@c is not in service/],
      [null, /did not report them/],
    ] as const) {
      const { tasks, warnings } = await ended(found, [true]);
      assert.deepEqual(tasks, []);
      assert.match(warnings.join(), why);
    }
  });
});
