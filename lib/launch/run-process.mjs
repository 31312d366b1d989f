// @ts-check
// The process in which a worker on Temporal has one run. It is the command line, with its guards against the code of a playbook.
import { start } from './start.mjs';

// A worker that is not bundled starts the same code, so that the coverage counts it.
const unbundled = new URL('../../dist/roles/program/main.js', import.meta.url).href;
/** @type {(args: string[]) => Promise<number>} */
const main = process.argv[2] === 'unbundled' ? (await import(unbundled)).main : start;
process.exit(await main(['worker']));
