import assert from 'node:assert/strict';
import { backPlays } from '../../../../roles/operations/rabbit-blue-green/back.ts';
import { stageOf } from '../../../../roles/operations/rabbit-blue-green/stage.ts';
import { queue } from '../../domain/migration/surveyed.ts';
import { queueTerm } from '../../domain/migration/terms.ts';
import { type Clusters, simulation } from './clusters.ts';

const held = { stage: 'holding', heldAt: 'then', strays: [] } as const;

async function back(clusters: Clusters, { isAsked = true, check = false } = {}) {
  const made = simulation({ details: held, ...clusters });
  Object.assign(made.context, { check });
  const failure = await made.run(backPlays(isAsked, [])).then(
    () => undefined,
    (thrown: { kind: string; next: string }) => thrown,
  );
  const titles = (await made.run([])).filter((title) => !/wait for the end|^p2|^new: progress/.test(title));
  const short = titles.map((title) => title.replace(/(progress: (?:the proxies|clients|finished)).*/, '$1'));
  return { ...made, failure, titles: short, details: (await stageOf(made.context))?.details };
}

describe('the steps of the way back', () => {
  const ADMIT = 'p1: clients are let in';
  const [LOGIN, LOGOUT] = ['the user of the shovels', 'the user of the shovels absent'];

  it('run as root, also on hosts that have failed', () =>
    assert.ok(backPlays(false, []).every(({ become, always }) => become === true && always === true)));

  it('stop the shovels, move the messages, let the clients in, and clean up', async () => {
    const { titles, reports, warnings } = await back({ details: { ...held, stage: 'switching' } });
    assert.deepEqual(
      titles.map((title) => title.replace(/^new: .*rabbitmq_shovel.*/, 'new: plugin')),
      [
        ...['old: stop moving messages', 'new: stop moving messages', 'old: progress: the proxies'],
        ...[`old: ${LOGIN}`, 'new: plugin', 'new: move the messages back', ADMIT],
        ...[`old: ${LOGOUT}`, 'old: progress: finished', `new: ${LOGOUT}`],
      ],
    );
    assert.deepEqual(
      [reports.map((text) => text.split('\n')[0]), warnings],
      [['the migration was given up'], []],
    );
  });

  it('do not keep the clients waiting for a new cluster that is down', async () => {
    const { titles, failure } = await back({ surveys: { new: null } });
    assert.deepEqual(titles, [
      'old: stop moving messages',
      `old: ${LOGIN}`,
      ADMIT,
      ADMIT,
      `old: ${LOGOUT}`,
      'old: progress: clients',
    ]);
    assert.equal(failure?.kind, 'failed');
  });

  it('leave the user of the shovels on a new cluster that may have messages', async () =>
    assert.ok(!(await back({ surveys: { old: null } })).titles.includes(`new: ${LOGOUT}`)));

  for (const [failing, expected] of [
    ['clients are let in', { stage: 'holding', wasSwitching: true }],
    ['move the messages back', { stage: 'preparing', wasSwitching: false }],
  ] as const)
    it(`leave the stage ${expected.stage} if "${failing}" fails`, async () => {
      const { details } = await back({ details: { ...held, stage: 'switching' }, failing });
      assert.deepEqual({ stage: details?.stage, wasSwitching: details?.wasSwitching }, expected);
    });

  it('go on if a lost queue can’t be declared', async () => {
    const { tasks } = await back({
      surveys: { new: { queues: [queue('q', { messages: 1 })] } },
      terms: { new: [queueTerm('q')] },
    });
    const declaring = tasks.filter(({ task }) => /has lost/.test(task.title));
    assert.deepEqual([...new Set(declaring.map(({ task }) => task.options.ignoreFailure))], [true]);
  });

  it('report nothing in check mode, and run there only on request', async () => {
    const asked = await back({}, { check: true });
    assert.deepEqual([asked.titles.includes(ADMIT), asked.reports], [true, []]);
    assert.deepEqual((await back({}, { check: true, isAsked: false })).titles, []);
  });

  it('do nothing without a migration, and say so only on request', async () => {
    const made = simulation({});
    assert.deepEqual([await made.run(backPlays(false, [])), made.warnings], [[], []]);
  });

  it('name the proxies that have not switched yet, once it is too late', async () => {
    const late = (p1: string[]) => ({
      details: { ...held, stage: 'switching' as const },
      servers: { p1, p2: ['new'] },
    });
    assert.match(
      (await back(late(['old']), { isAsked: false })).warnings.join(),
      /not complete on p1, where/,
    );
    assert.deepEqual((await back(late(['new']), { isAsked: false })).warnings, []);
    const { failure } = await back(late(['old']));
    assert.deepEqual([failure?.kind, /without --back$/.test(failure?.next ?? '')], ['failed', true]);
  });
});
