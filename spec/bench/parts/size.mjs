// @ts-check
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ratio } from '../measure.mjs';
import { play } from '../site.mjs';
import { row, times } from '../table.mjs';

const SECONDS = 1800;

/** @template T @param {number} length @param {(n: number) => T} make */
const list = (length, make) => Array.from({ length }, (_, n) => make(n));

const VARS = {
  rabbit_entities_vhosts: list(50, (n) => ({ name: `v${n}` })),
  rabbit_entities_users: list(200, (n) => ({ name: `u${n}`, password: `bench-password-${n}` })),
  rabbit_entities_permissions: list(200, (n) => ({ user: `u${n}`, vhost: `v${n % 50}` })),
  rabbit_entities_queues: list(2000, (n) => ({ name: `q${n}`, vhost: `v${n % 50}` })),
};

/** Writes the variables to a file. @param {string} temp @returns {Promise<string[]>} the arguments that pass the file to a run */
export async function entityArguments(temp) {
  const path = join(temp, 'size.json');
  await writeFile(path, JSON.stringify(VARS));
  return ['-e', `@${path}`];
}

/**
 * A cluster with 50 virtual hosts, 200 users and 2,000 mirrored queues. `rabbitmqctl` imports the export of what site.ts has made,
 * so both do the same work, each on a new cluster.
 * @param {{ lab: import('../lab.mjs').Lab, temp: string, rounds: number, say: (text: string) => void }} bench
 */
export async function size({ lab, temp, rounds, say }) {
  const [cache, exported] = [join(temp, 'cache'), join(temp, 'exported.json')];
  const entities = await entityArguments(temp);
  const newCluster = () => lab.fresh().then(() => play(lab, cache));
  /** @param {string} from @param {string} to */
  const copy = (from, to) => lab.enter(['scp', '-q', '-F', lab.sshConfig, from, to], {});
  /** @type {Record<'first' | 'imported', number[]>} */
  const { first, imported } = { first: [], imported: [] };
  for (let round = 0; round < rounds; round += 1) {
    say('size: site.ts');
    await newCluster();
    first.push((await play(lab, cache, undefined, entities)).ms);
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
  ];
}
