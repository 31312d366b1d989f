// Runs the modules of community.postgresql against a cluster of the specs.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import type { Cluster } from './cluster.ts';
import { unpacked } from './debian.ts';

/** A module of the collection, without `postgresql_`, and its arguments. */
export type Call = readonly [module: string, args: object];

const CACHE = join(packageRoot, 'node_modules/.cache/ts-play-community-postgresql');
const PYTHON = 'usr/lib/python3/dist-packages';

/** Unpacks the collection and its driver from Debian's packages into the clone. @returns their directory */
function collection(): string {
  const script = `apt download ansible python3-psycopg2
dpkg-deb --fsys-tarfile ansible_*.deb | tar -x ./${PYTHON}/ansible_collections/community/postgresql
dpkg-deb --extract python3-psycopg2_*.deb .`;
  return unpacked(CACHE, script, PYTHON);
}

/** The tasks of a playbook. They log in as the superuser `ansible`, because the user postgres may be unable to read the clone. */
export function ansibleTasks(cluster: Cluster, calls: readonly Call[]): readonly object[] {
  cluster.sql(
    "SELECT 'CREATE ROLE ansible SUPERUSER LOGIN PASSWORD ''ansible''' WHERE to_regrole('ansible') IS NULL \\gexec",
  );
  const login = { login_unix_socket: cluster.directory, login_user: 'ansible', login_password: 'ansible' };
  return calls.map(([module, args]) => ({
    [`community.postgresql.postgresql_${module}`]: {
      ...(module === 'pg_hba' ? { dest: join(cluster.data, 'pg_hba.conf') } : login),
      ...args,
    },
  }));
}

/** Runs tasks with Debian's Ansible. @returns its output */
export function runAnsible(cluster: Cluster, tasks: readonly object[]): string {
  const playbook = join(cluster.directory, 'playbook.json');
  const vars = { ansible_python_interpreter: '/usr/bin/python3' };
  writeFileSync(playbook, JSON.stringify([{ hosts: 'all', gather_facts: false, vars, tasks }]));
  const env = {
    ...process.env,
    LC_ALL: 'C.UTF-8',
    PGDATABASE: 'postgres',
    PYTHONPATH: collection(),
    ANSIBLE_COLLECTIONS_PATH: collection(),
    ANSIBLE_PIPELINING: 'true',
  };
  const args = ['-i', 'here,', '-c', 'local', playbook];
  const { status, stdout, stderr, error } = spawnSync('/usr/bin/ansible-playbook', args, {
    env,
    encoding: 'utf8',
  });
  assert.equal(status, 0, error?.message ?? stdout + stderr);
  return stdout;
}
