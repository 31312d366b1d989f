// @ts-check
// One host, reached by all programs with the same ssh_config and over the same path.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execute } from '../execute.mjs';
import { root } from '../lab.mjs';

export const HOST = 'hadoop001';
/** Where the programs write on the host. */
export const TARGET = '/srv/bench';
/** The round trips, in milliseconds. */
const DELAYS = [0, 50];

/** @typedef {{ bareLab: import('../lab.mjs').Lab, temp: string, rounds: number, peers: import('../peers.mjs').Peers }} Bench */

export class Route {
  #lab;

  /** @param {Bench} bench @param {number} delay */
  constructor({ bareLab, temp }, delay) {
    this.#lab = bareLab;
    this.delay = delay;
    this.config = join(temp, 'route_config');
    this.inventory = join(temp, 'route.json');
  }

  /** Runs a program of the controller. Without a delay, no relay is in between. @param {string[]} argv */
  run(argv, env = {}) {
    const words = [...Object.entries(env).map((pair) => pair.join('=')), ...argv];
    return this.delay === 0 ? this.#lab.enter(['env', ...words]) : execute('env', words);
  }

  /** @param {string[]} args */
  tsPlay(args, env = {}) {
    return this.run([process.execPath, join(root, 'lib', 'bin.mjs'), ...args, '-i', this.inventory], env);
  }

  /** Runs ts-play, which must change this many tasks. @param {string[]} args @param {number} changes */
  async change(args, changes, env = {}) {
    const { ms, stdout } = await this.tsPlay([...args, '--output', 'json'], env);
    const { changed, roundTrips } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '').hosts[HOST];
    if (changed !== changes) throw new Error(`ts-play changed ${changed} tasks, not ${changes}`);
    return { ms, roundTrips };
  }

  /** Empties the target. Nothing of an earlier program is left to write. */
  clear() {
    return this.#lab.exec(HOST, `rm -rf ${TARGET}; mkdir ${TARGET}; sync`, 300);
  }
}

/**
 * Measures at each distance.
 * @template Row
 * @param {Bench} bench
 * @param {(route: Route) => Promise<Row[]>} measure
 */
export async function nearAndFar(bench, measure) {
  const lab = bench.bareLab;
  await lab.up();
  const rows = [];
  for (const delay of DELAYS) {
    const route = new Route(bench, delay);
    const far = delay === 0 ? '' : await lab.relay(HOST);
    await writeFile(route.config, `${far}Include ${lab.sshConfig}\n`);
    const vars = { ansible_user: 'root', ansible_ssh_common_args: `-F ${route.config}` };
    await writeFile(route.inventory, JSON.stringify({ all: { hosts: { [HOST]: vars } } }));
    await lab.delay(delay);
    rows.push(...(await measure(route)));
  }
  return rows;
}
