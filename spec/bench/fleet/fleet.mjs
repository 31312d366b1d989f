// @ts-check
// The server and the workers of the specs, for scripts.
import { prepareClone } from '../../../lib/launch/setup.mjs';

/** @typedef {import('../../extras/temporal/support/fleet.ts').Fleet} Fleet */

/**
 * Installs the Temporal server if it is missing.
 * @returns {Promise<string>} the server's executable
 */
export async function installServer() {
  await prepareClone({ specs: true });
  const { NO_SERVER, temporalProgram } = await import('../../extras/temporal/support/server.ts');
  const program = temporalProgram();
  if (program === undefined) throw new Error(`runs on Temporal can't be measured: ${NO_SERVER}`);
  return program;
}

/**
 * Calls `work` with a fleet whose server runs.
 * @template T
 * @param {(fleet: Fleet) => Promise<T>} work
 * @param {{ start?: string[], settings?: string[] }} options what starts ts-play, and further options of the server
 */
export async function withFleet(work, { start, settings = [] } = {}) {
  const program = await installServer();
  /** @type {Fleet} */
  const fleet = new (await import('../../extras/temporal/support/fleet.ts')).Fleet(program, start);
  try {
    await fleet.server.start(...settings);
    return await work(fleet);
  } finally {
    await fleet.end();
  }
}
