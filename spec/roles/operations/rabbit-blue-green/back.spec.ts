import assert from 'node:assert/strict';
import { switchedTo } from '../../../../roles/domain/haproxy/tasks/held.ts';
import type { SwitchDetails } from '../../../../roles/domain/migration/progress/switch.ts';
import { backPlays } from '../../../../roles/operations/rabbit-blue-green/back.ts';
import { queue } from '../../domain/migration/surveyed.ts';
import { queueTerm } from '../../domain/migration/terms.ts';
import { type Clusters, simulation } from './clusters.ts';

const held = { stage: 'holding', heldAt: 'then', strays: [] } as const;
const MOVE = 'new: move the messages back';
const FINISHED = 'old: progress: finished';

async function back(clusters: Clusters, isAsked = true) {
  const made = simulation(clusters);
  const failure = await made.run(backPlays(isAsked, [])).then(() => '', String);
  return { ...made, failure, titles: await made.run([]) };
}

describe('the way back of blue-green.ts', () => {
  const SERVERS = { old: ['old'], new: ['new'], both: ['new', 'old'], drained: [], down: null };
  /** The states of the second proxy in which it can't have sent a client to the new cluster. */
  const SAFE: readonly (readonly [string, Partial<SwitchDetails>, readonly string[]])[] = [
    ['holding', {}, ['old', 'drained', 'down']],
    ['on the way back from switching', { wasSwitching: true }, ['old']],
    ['switching', { stage: 'switching' }, ['old']],
    ['moved', { stage: 'moved' }, []],
  ];

  for (const [stage, details, safe] of SAFE) {
    for (const [state, servers] of Object.entries(SERVERS)) {
      const clusters = { details: { ...held, ...details }, servers: { p2: servers } };
      it(`is ${safe.includes(state) ? 'taken' : 'refused'} when ${stage}, if a proxy is ${state}`, async () => {
        const [asked, failed] = [await back(clusters), await back(clusters, false)];
        if (safe.includes(state)) {
          assert.deepEqual(
            [asked.titles.includes(MOVE), failed.titles.includes(MOVE), asked.failure],
            [true, true, ''],
          );
        } else {
          assert.match(asked.failure, /the switch has begun on .*p2.*cannot be rolled back/);
          assert.deepEqual([asked.titles, failed.titles, failed.failure], [[], [], '']);
        }
      });
    }
  }

  it('does nothing without a migration, and moves nothing before the pause', async () => {
    assert.deepEqual((await back({})).warnings, ['no migration is unfinished']);
    assert.deepEqual((await back({ details: { stage: 'preparing' } }, false)).titles, []);
    const { titles } = await back({ details: { stage: 'preparing' } });
    assert.deepEqual([titles.includes(MOVE), titles.includes(FINISHED)], [false, true]);
  });

  it('writes haproxy.cfg for the old cluster until the clients are back', async () => {
    const groupAfter = async (details: Partial<SwitchDetails>) =>
      (await back({ details: { ...held, ...details } })).context.received(switchedTo);
    assert.equal(await groupAfter({}), undefined);
    assert.equal(await groupAfter({ stage: 'switching' }), 'blue');
    assert.equal(await groupAfter({ wasSwitching: true }), 'blue');
  });

  it('declares lost queues before the messages return, and lets the clients in after them', async () => {
    const { titles } = await back({
      details: held,
      surveys: { new: { queues: [queue('events', { messages: 1 })] } },
      terms: { new: [queueTerm('events')] },
    });
    const order = ['old: the queues that the old cluster has lost', MOVE, 'p1: clients are let in', FINISHED];
    assert.deepEqual(
      titles.filter((title) => order.includes(title)),
      order,
    );
  });

  it('declares the exchanges that an earlier release has deleted', async () => {
    const inlets = 'old: declare the exchanges of moved messages';
    assert.ok((await back({ details: { stage: 'holding', heldAt: 'then' } })).titles.includes(inlets));
    assert.ok(!(await back({ details: held })).titles.includes(inlets));
  });

  for (const [cause, clusters] of Object.entries<Clusters>({
    'the new cluster is down': { surveys: { new: null } },
    'the old cluster is down': { surveys: { old: null } },
    'the move fails': { failing: 'move the messages back' },
    'the old cluster takes no user': { failing: 'the user of the shovels' },
  })) {
    it(`lets the clients in, but keeps the progress and fails if ${cause}`, async () => {
      const { titles, failure, reports } = await back({ details: held, ...clusters });
      assert.deepEqual([titles.includes('p2: clients are let in'), titles.includes(FINISHED)], [true, false]);
      assert.match(failure, /messages may wait on the new one/);
      assert.deepEqual(reports, []);
      assert.match((await back({ details: held, ...clusters }, false)).warnings.join(), /may wait.*--back/);
    });
  }

  it('fails while a proxy keeps clients waiting', async () => {
    const { failure, titles } = await back({ details: held, failing: 'clients are let in' });
    assert.match(failure, /clients may still wait at p1, p2/);
    assert.ok(!titles.includes(FINISHED));
  });
});
