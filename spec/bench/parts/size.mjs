// @ts-check
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ratio } from '../measure.mjs';
import { play } from '../site.mjs';
import { row, times } from '../table.mjs';

const RERUNS = 5;
const SECONDS = 1800;

/** @template T @param {number} length @param {(n: number) => T} make */
const list = (length, make) => Array.from({ length }, (_, n) => make(n));

const VARS = {
  rabbit_entities_vhosts: list(50, (n) => ({ name: `v${n}` })),
  rabbit_entities_users: list(200, (n) => ({ name: `u${n}`, password: `bench-password-${n}` })),
  rabbit_entities_permissions: list(200, (n) => ({ user: `u${n}`, vhost: `v${n % 50}` })),
  rabbit_entities_queues: list(2000, (n) => ({ name: `q${n}`, vhost: `v${n % 50}` })),
};

/**
 * A cluster with 50 virtual hosts, 200 users and 2,000 mirrored queues. `rabbitmqctl` imports the export of what site.ts has made,
 * so both do the same work, each on a new cluster.
 * @param {{ lab: import('../lab.mjs').Lab, temp: string, rounds: number, say: (text: string) => void }} bench
 */
export async function size({ lab, temp, rounds, say }) {
  const [cache, vars, exported] = [join(temp, 'cache'), join(temp, 'size.json'), join(temp, 'exported.json')];
  await writeFile(vars, JSON.stringify(VARS));
  const entities = ['-e', `@${vars}`];
  /** @param {string[]} more */
  const reruns = async (more) => {
    const all = [];
    for (let run = 0; run < RERUNS; run += 1) {
      const { ms, changed } = await play(lab, cache, undefined, more);
      if (changed > 0) throw new Error(`ts-play changed ${changed} things on converged hosts`);
      all.push(ms);
    }
    return all;
  };
  const newCluster = () => lab.fresh().then(() => play(lab, cache));
  /** @param {string} from @param {string} to */
  const copy = (from, to) => lab.enter(['scp', '-q', '-F', lab.sshConfig, from, to], {});
  /** @type {Record<'empty' | 'first' | 'full' | 'imported', number[]>} */
  const { empty, first, full, imported } = { empty: [], first: [], full: [], imported: [] };
  for (let round = 0; round < rounds; round += 1) {
    say('size: site.ts');
    await newCluster();
    empty.push(...(await reruns([])));
    first.push((await play(lab, cache, undefined, entities)).ms);
    full.push(...(await reruns(entities)));
    await lab.exec('hadoop001', 'rabbitmqctl -q export_definitions - >/tmp/size.json', SECONDS);
    await copy('hadoop001:/tmp/size.json', exported);
    say('size: rabbitmqctl');
    await newCluster();
    await copy(exported, 'hadoop001:/tmp/size.json');
    const command = 'chmod 644 /tmp/size.json; rabbitmqctl -q import_definitions /tmp/size.json';
    imported.push((await lab.exec('hadoop001', command, SECONDS)).ms);
  }
  await lab.down();
  return [
    row({
      what: 'First run with 2,000 queues',
      measured: times(first),
      against: `\`rabbitmqctl import_definitions\`: ${times(imported)}`,
      figure: ratio(first, imported),
      bound: 'most',
      target: 1.5,
      unit: '× the import',
      rounds,
    }),
    row({
      what: 'Converged rerun with 2,000 queues',
      measured: times(full),
      against: `without queues, users and virtual hosts: ${times(empty)}`,
      figure: ratio(full, empty),
      bound: 'most',
      target: 3,
      unit: '×',
      rounds: full.length,
    }),
  ];
}
