import assert from 'node:assert/strict';
import { until } from '../../../support/polling.ts';
import { troubles } from '../../support/lab.ts';
import { buildEstate, loseQueues, removeEstate, useEstate } from './estate.ts';
import { type Kill, killedRun } from './kills.ts';
import { playbooksOn, reports } from './playbooks.ts';
import { inBroker } from './workload.ts';

/** A migration by blue-green.ts that has not begun. */
export interface Switch {
  readonly kill: Omit<Kill, 'at'>;
  /** A broker of each cluster. */
  readonly old: string;
  readonly fresh: string;
  /** What `useEstate` gives without a migration. */
  readonly expected: readonly string[];
}

/** The virtual host of these tests. */
export const RETURNING = 'returning';

async function assertWorksOn(host: string, { old, fresh, expected }: Switch, when: string): Promise<void> {
  assert.deepEqual(await useEstate(host, RETURNING), expected, when);
  await Promise.all([old, fresh].map((each) => removeEstate(each, RETURNING)));
}

/** Kills a run in the move, lets the old cluster lose two emptied queues, and goes back. */
export async function backAfterLoss(given: Switch): Promise<void> {
  const { kill, old } = given;
  const { run, succeeds } = playbooksOn(kill.inventory);
  await buildEstate(old, RETURNING);
  assert.ok(await killedRun({ ...kill, at: /"type":"task".*"move the messages"/ }));
  const isMoving = () =>
    inBroker(old, 'lists:any(fun erlang:is_process_alive/1, application:get_env(ts_play, jobs, [])).');
  await until(isMoving, (answer) => answer === 'false', 600);
  await loseQueues(old, RETURNING, ['events', 'expiring']);
  assert.match(reports(await succeeds('blue-green', '--back')), /The old cluster has all clients/);
  assert.doesNotMatch(reports(await run('status')), /unfinished/);
  await assertWorksOn(old, given, 'after --back');
}

/** A change of the migration itself, or of a proxy. */
const CHANGE =
  /^(?=.*"type":"task")(?=.*"status":"changed")(?=.*"role":"(migration-|haproxy|rabbit-blue-green))/;

/**
 * Kills a run after one change after the other, and goes back. When that is refused, it finishes the migration.
 * @returns how often it went back
 */
export async function backAfterFaults(given: Switch, stride: number): Promise<number> {
  const { kill, old, fresh } = given;
  const { run, succeeds } = playbooksOn(kill.inventory);
  for (let round = 0; round < 200; round += 1) {
    const nth = 1 + round * stride;
    await buildEstate(old, RETURNING);
    assert.ok(await killedRun({ ...kill, at: CHANGE, nth }));
    const back = await run('blue-green', '--back');
    if (/the migration cannot be rolled back/.test(troubles(back))) {
      await succeeds('blue-green', ...(kill.args ?? []));
      await assertWorksOn(fresh, given, `finished after change ${nth}`);
      return round;
    }
    assert.equal(back.code, 0, `change ${nth}: ${troubles(back)}`);
    await assertWorksOn(old, given, `back after change ${nth}`);
  }
  throw new Error('the proxies never switch');
}
