// @ts-check
// Runs the specs without hosts in one worker per core and one more, because specs wait for timers and other processes.
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { temporaryDirectory } from './files.mjs';
import { Worker } from './worker.mjs';

/** @import { Tier } from '../tiers.mjs' */
/** @import { Result } from './results.mjs' */

/** A worker writes its coverage when it ends, so an interrupted run loses about this much work. */
const WORKER_MS = 300_000;

/**
 * @param {readonly string[]} files in the order in which they start
 * @param {readonly Tier[]} tiers
 * @param {NodeJS.ProcessEnv} env
 * @param {(result: Result) => void} record is called after the worker of a file has ended
 */
export async function runInPool(files, tiers, env, record) {
  const waiting = [...files];
  const logs = temporaryDirectory();
  const runLane = async (/** @type {number} */ lane) => {
    while (waiting.length > 0) {
      const worker = new Worker(env, join(logs, `${lane}.log`));
      const results = await runBatch(worker, waiting, tiers);
      await worker.end();
      for (const result of results) record(result);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() + 1 }, (_, lane) => runLane(lane)));
}

/**
 * A failure ends the batch, because the worker may be dead or have leftover state.
 * @type {(worker: Worker, waiting: string[], tiers: readonly Tier[]) => Promise<Result[]>}
 */
async function runBatch(worker, waiting, tiers) {
  const deadline = performance.now() + WORKER_MS;
  const results = [];
  for (let file = waiting.shift(); file !== undefined; file = waiting.shift()) {
    const result = await worker.run(file, tiers);
    results.push(result);
    if (result.failures.length > 0 || performance.now() > deadline) break;
  }
  return results;
}
