// For each column of the support table: runs a sample on this machine, and tells from what happens which value its cell must have.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { outlineOf } from '../../../lib/extras/temporal/worker/outline.ts';
import { runOfPlan } from '../../../lib/features/plans/apply.ts';
import { buildHash } from '../../../lib/features/plans/origin.ts';
import { basisOfUnknown } from '../../../lib/features/plans/want.ts';
import { prepareRun } from '../../../lib/features/run.ts';
import {
  confirmed,
  fail,
  flushHandlers,
  type Play,
  type Playbook,
  parseInventory,
  type RunEvent,
  type RunOptions,
  type Task,
} from '../../../lib/index.ts';
import type { Support } from '../../../lib/model/kinds/support.ts';
import { asRun } from '../../../lib/util/as-run.ts';
import { attempted } from '../../extras/temporal/support/attempts.ts';
import { type Played, rewriting, type World } from '../../features/undo/world.ts';
import { driftReport } from '../../support/drift-report.ts';
import type { Sample } from './samples.ts';

const inventory = parseInventory(
  'all: { vars: { ansible_connection: local }, hosts: { here:, other: } }',
  'hosts.yml',
);

type Experiment = (sample: Sample, world: World) => Promise<string>;

export const EXPERIMENTS: Readonly<Record<keyof Support, Experiment>> = {
  async check(sample, world) {
    const predicted = lastStatus(await play(sample, world, { check: true }));
    assert.equal(hasOutput(world), false);
    const real = lastStatus(await converge(sample, world));
    return predicted.replace('would change', 'changed') === real ? 'yes' : predicted;
  },

  async drift(sample, world) {
    world.sh('rm ready');
    const played = await play(sample, world, { drift: true });
    const report = await driftReport(played.events);
    assert.equal(hasOutput(world), false);
    if (played.exitCode === 2 && /1 with drift/.test(report)) return 'yes';
    if (/0 with drift, 1 task not checked/.test(report)) return 'counted';
    assert.match(report, /no drift/);
    return lastStatus(played) === 'ok' ? 'no need' : 'skipped';
  },

  async plan(sample, world) {
    const planned = await play(sample, world, {
      check: true,
      basis: true,
      diff: true,
      basisOf: (change) => basisOfUnknown(change, 'key') ?? change.basis,
    });
    const status = lastStatus(planned);
    const apply = async (events: readonly RunEvent[]) => {
      const start = {
        program: '',
        started: '',
        folder: '',
        args: [],
        playbook: '',
        inventory: [],
        check: true,
        build: buildHash(),
      };
      const run = runOfPlan({ start, events: events.map((event) => ({ at: 0, event })) }, false);
      return [(await run(playbookOf(sample(world, {})), optionsOf(world))).exitCode, hasOutput(world)];
    };
    if (status === 'would change')
      assert.deepEqual(await apply(planned.events.filter(({ type }) => type !== 'task')), [2, false]);
    assert.deepEqual(await apply(planned.events), [0, status !== 'ok']);
    return status === 'unknown' ? 'not compared' : 'yes';
  },

  async resume(sample, world) {
    const { events } = await converge(sample, world, { finished: () => 0 });
    world.sh('rm -f out config ready');
    const finished = () => events.filter((event) => event.type === 'role-end' && event.ok).length;
    const resumed = await converge(sample, world, { finished });
    const isSkipped = resumed.events.some((event) => event.type === 'task' && event.status === 'skipped');
    return isSkipped && !hasOutput(world) ? 'yes' : 'repeated';
  },

  async undo(sample, world) {
    const { id } = await converge(sample, world);
    if (id === '') return 'no need';
    const { said } = await world.undo({ id });
    if (!hasOutput(world)) return 'yes';
    return /\bout"/.test(said) ? 'listed' : `ignored: ${said}`;
  },

  async confirmed(sample, world) {
    const tasks = sample(world, {});
    if ('hosts' in tasks) return 'n/a';
    const { said } = await play(() => confirmed({ tasks: [tasks, flushHandlers(), fail('the end')] }), world);
    // A download stays, because it is no change of the host.
    assert.equal(
      hasOutput(world),
      tasks.some(({ download }) => download),
      said,
    );
    if (!said.includes('the end')) throw new Error(said);
    return 'yes';
  },

  async on(sample, world) {
    if (sample.length < 2) return 'n/a';
    const { roundTrips } = await converge(() => sample(world, { on: 'other' }), world);
    return roundTrips === 0 ? 'yes' : 'ignored';
  },

  async temporal(sample, world) {
    const playbook = playbookOf(sample(world, {}));
    const { plays } = await asRun(async () =>
      outlineOf(await prepareRun(playbook, optionsOf(world)), 'queue', { hasCallbacks: true }),
    );
    const isChange = lastStatus(await play(sample, world, { check: true })) !== 'ok';
    const { ending } = await attempted(playbook, optionsOf(world), { folder: `${world.top}/worker` });
    assert.deepEqual([ending, hasOutput(world)], [0, isChange]);
    return plays[0]?.span ? 'one worker' : 'yes';
  },
};

export function hasOutput(world: World): boolean {
  return existsSync(world.at('out'));
}

function playbookOf(made: readonly Task[] | Play): Playbook {
  return { plays: ['hosts' in made ? made : { name: 'p', hosts: 'here', tasks: made }] };
}

function optionsOf(world: World): RunOptions {
  return { inventory, undo: world.store, hashKey: () => 'key', connect: async () => rewriting(world, []) };
}

function play(sample: Sample, world: World, options: Partial<RunOptions> = {}): Promise<Played> {
  return world.run(playbookOf(sample(world, {})), { ...optionsOf(world), ...options });
}

/** A run that must succeed, and whose report must agree with the host. */
async function converge(sample: Sample, world: World, options: Partial<RunOptions> = {}): Promise<Played> {
  const played = await play(sample, world, options);
  assert.deepEqual([played.exitCode, hasOutput(world)], [0, lastStatus(played) === 'changed'], played.said);
  return played;
}

function lastStatus({ events }: Played): string {
  return events.findLast((event) => event.type === 'task')?.status ?? 'none';
}
