// @ts-check
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { prepareClone } from '../../../lib/launch/setup.mjs';
import { getAnsible } from '../../runner/get-ansible.mjs';
import { getPostgres } from '../../runner/get-postgres.mjs';
import { execute } from '../execute.mjs';
import { root } from '../lab.mjs';
import { alternate, ratio } from '../measure.mjs';
import { row, times } from '../table.mjs';

const ROLES = Number(process.env['TS_PLAY_BENCH_ROLES'] ?? 100);

/** A rerun with roles and databases on a private server of this machine. @param {{ temp: string, rounds: number }} bench */
export async function postgres({ temp, rounds }) {
  getAnsible();
  getPostgres();
  await prepareClone({ specs: true });
  const { Cluster, debianPrograms } = await import(join(root, 'spec/extras/postgres/cluster.ts'));
  const { ansibleTasks, runAnsible } = await import(join(root, 'spec/extras/postgres/community.ts'));
  const roles = Array.from({ length: ROLES }, (_, n) => ({ name: `role${n}`, password: `password-${n}` }));
  const databases = roles.slice(0, ROLES / 5).map(({ name }) => ({ name: `of_${name}`, owner: name }));
  const cluster = new Cluster(debianPrograms());
  try {
    cluster.sql(`ALTER SYSTEM SET log_statement = none; SELECT pg_reload_conf();
${roles.map(({ name, password }) => `CREATE ROLE ${name} LOGIN PASSWORD '${password}';`).join('\n')}
${databases.map(({ name, owner }) => `CREATE DATABASE ${name} OWNER ${owner};`).join('\n')}`);
    const base = join(temp, 'postgres');
    await writeFile(`${base}.ini`, 'here ansible_connection=local\n');
    await writeFile(
      `${base}.mjs`,
      `import { postgresDatabase, postgresRole } from 'ts-play/postgres';
const server = ${JSON.stringify(cluster.server)};
const tasks = [
  ${JSON.stringify(roles)}.map((role) => postgresRole({ ...role, server })),
  ${JSON.stringify(databases)}.map((database) => postgresDatabase({ ...database, server })),
];
export default { plays: [{ name: 'postgres', hosts: 'all', tasks }] };`,
    );
    let trips = 0;
    const ours = async () => {
      const args = [join(root, 'lib/bin.mjs'), `${base}.mjs`, '-i', `${base}.ini`, '--output', 'json'];
      const { ms, stdout } = await execute(process.execPath, args);
      const { changed, roundTrips } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '').hosts.here;
      if (changed !== 0) throw new Error(`ts-play changed ${changed} tasks`);
      trips = Math.max(trips, roundTrips);
      return ms;
    };
    const tasks = ansibleTasks(cluster, [
      ...roles.map((each) => ['user', each]),
      ...databases.map((each) => ['db', each]),
    ]);
    const peer = async () => {
      const started = performance.now();
      const output = runAnsible(cluster, tasks);
      if (!/ changed=0 /.test(output))
        throw new Error(`Ansible did not find the server converged:\n${output}`);
      return performance.now() - started;
    };
    // These runs fill the caches, and unpack the collection.
    await ours();
    runAnsible(cluster, tasks.slice(0, 1));
    const took = await alternate({ ours, peer }, rounds);
    const what = `Rerun with ${roles.length} PostgreSQL roles and ${databases.length} databases`;
    return [
      row({
        what,
        measured: times(took['ours']),
        against: `community.postgresql from Debian 12: ${times(took['peer'])}`,
        figure: ratio(took['peer'], took['ours']),
        bound: 'least',
        target: 20,
        unit: '× faster',
      }),
      row({
        what: `${what}: commands sent to the host`,
        measured: String(trips),
        against: '',
        figure: trips,
        bound: 'most',
        target: 2,
        unit: ' round trips',
      }),
    ];
  } finally {
    cluster.remove();
  }
}
