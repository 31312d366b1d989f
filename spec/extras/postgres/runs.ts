import assert from 'node:assert/strict';
import type { Task } from '../../../lib/index.ts';
import type { Played, World } from '../../features/undo/world.ts';

/** The changes of a run, one line for each. */
export function changesIn({ events }: Played): readonly string[] {
  return events.flatMap((event) =>
    event.type === 'task' && !event.auxiliary
      ? event.changes.map(({ what, from, to }) => `${what}: ${from === undefined ? '' : `${from} → `}${to}`)
      : [],
  );
}

/** Makes a dry run, a run and a rerun. The first two must have the same changes, and the third none. */
export async function converge(world: World, tasks: readonly Task[]): Promise<readonly string[]> {
  const predicted = changesIn(await world.change(tasks, { check: true }));
  assert.deepEqual(changesIn(await world.change(tasks, { undo: false })), predicted);
  assert.deepEqual(changesIn(await world.change(tasks)), []);
  return predicted;
}

/** Requires that a run fails with this error before it starts a change. */
export async function refuses(world: World, task: Task, error: RegExp): Promise<void> {
  const { exitCode, said, events } = await world.play([task]);
  assert.match(said, error);
  assert.equal(exitCode, 2);
  assert.ok(!events.some(({ type }) => type === 'applying'));
}

export function statusesIn({ events }: Played): string {
  return events.flatMap((event) => (event.type === 'task' && !event.auxiliary ? event.status : [])).join(' ');
}
