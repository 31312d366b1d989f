// Assertions about how a run ended. Each checks the exit code, because a run that fails early also changes nothing.
import assert from 'node:assert/strict';
import { KilledError, type Played, tasksWith, troubles } from './lab.ts';

/** Requires an exit code. @returns the run */
export function endedWith(code: number, played: Played): Played {
  assert.equal(played.code, code, `exit code ${played.code} instead of ${code}\n${troubles(played)}`);
  return played;
}

/** Requires exit code 0. @returns the run */
export function succeeded(played: Played): Played {
  return endedWith(0, played);
}

/** The tasks that a run changed, or would change in check mode. Requires exit code 0. */
export function changedTasks(played: Played): readonly string[] {
  return tasksWith('changed', succeeded(played));
}

/** Requires exit code 0, no change, and no task whose result check mode can't predict. */
export function assertUnchanged(played: Played): void {
  assert.deepEqual(changedTasks(played), []);
  assert.deepEqual(tasksWith('unknown', played), []);
}

/** Requires that a gate or a task stopped the run before its first change, with exit code 2. */
export function assertRejected(played: Played): void {
  assert.deepEqual(tasksWith('changed', endedWith(2, played)), []);
}

/** Requires that a run and its prediction both succeeded with the same changes, and with at least one change. */
export function assertAsPredicted(played: Played, predicted: Played): void {
  assert.deepEqual(changedTasks(played), changedTasks(predicted));
  assert.notDeepEqual(changedTasks(played), [], 'neither the run nor its prediction has a change');
}

/** Requires that a signal ended the run before its recap. */
export async function assertKilled(running: Promise<Played>): Promise<void> {
  try {
    const played = await running;
    assert.fail(`the run ended with exit code ${played.code} before it was killed\n${troubles(played)}`);
  } catch (error) {
    if (!(error instanceof KilledError)) throw error;
  }
}
