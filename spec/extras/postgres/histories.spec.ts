import assert from 'node:assert/strict';
import { picker } from '../../features/undo/generator/random.ts';
import { eachWorld } from '../../features/undo/world.ts';
import { Cluster, withEachRelease } from './cluster.ts';
import { ansibleTasks, runAnsible } from './community.ts';
import { history, KINDS, START } from './history.ts';
import { Pooler } from './pooler.ts';
import { converge } from './runs.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const STEPS = Number(process.env['TS_PLAY_POSTGRES_STEPS'] ?? KINDS);
const LONG = `${STEPS}m`;

/** The order of an ACL has no meaning, and a null ACL is the default. */
const acl = (column: string) => `ARRAY(SELECT unnest(${column})::text ORDER BY 1)`;
const SCHEMAS = "'app'::regnamespace, 'past'::regnamespace";
/** One line for each object. It omits Ansible's login, the random salts, what a creator gets to administer a role, the CONNECT that an administrator keeps, and the privilege on future types that only Ansible adds. */
const CATALOG = `SELECT line FROM (
  SELECT (to_jsonb(r) - 'oid' - 'rolpassword')::text || (rolpassword LIKE 'SCRAM%' IS TRUE) FROM pg_authid r WHERE rolname <> 'ansible'
  UNION ALL SELECT concat_ws(' ', roleid::regrole, member::regrole, to_jsonb(m) - '{oid,roleid,member,grantor}'::text[]) FROM pg_auth_members m
    WHERE NOT to_jsonb(m) @> '{"inherit_option": false, "set_option": false}'
  UNION ALL SELECT concat_ws(' ', datname, datdba::regrole, encoding, datcollate, datconnlimit, ${acl("array_remove(coalesce(datacl, acldefault('d', datdba)), makeaclitem('admin'::regrole, datdba, 'CONNECT', false))")}) FROM pg_database
  UNION ALL SELECT concat_ws(' ', extname, extversion, extnamespace::regnamespace) FROM pg_extension
  UNION ALL SELECT concat_ws(' ', nspname, nspowner::regrole, ${acl("coalesce(nspacl, acldefault('n', nspowner))")}) FROM pg_namespace
  UNION ALL SELECT concat_ws(' ', relname, relowner::regrole, ${acl(`coalesce(relacl, acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner))`)})
    FROM pg_class WHERE relnamespace IN (${SCHEMAS})
  UNION ALL SELECT concat_ws(' ', oid::regprocedure, proowner::regrole, ${acl("coalesce(proacl, acldefault('f', proowner))")})
    FROM pg_proc WHERE pronamespace IN (${SCHEMAS})
  UNION ALL SELECT concat_ws(' ', typname, typowner::regrole) FROM pg_type WHERE typnamespace IN (${SCHEMAS})
  UNION ALL SELECT concat_ws(' ', defaclrole::regrole, defaclnamespace::regnamespace, defaclobjtype, ${acl('defaclacl')}) FROM pg_default_acl
    WHERE defaclobjtype <> 'T'
  UNION ALL SELECT name || ' ' || setting FROM pg_settings WHERE name ~ '^log_|_mem$|_cost$'
  UNION ALL SELECT concat_ws(' ', datname, setrole::regrole, ${acl('setconfig')}) FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase
  UNION ALL SELECT (to_jsonb(r) - '{rule_number,file_name,line_number}'::text[])::text FROM pg_hba_file_rules r
  UNION ALL TABLE public.log
) lines (line) ORDER BY 1;\n`;

function tests(_: () => Cluster, programs: () => string): void {
  const world = eachWorld();

  async function compare(seed: number, length: number, isManaged = false): Promise<void> {
    const [ours, theirs] = [new Cluster(programs()), new Cluster(programs())];
    const pooler = isManaged && (await Pooler.start(ours));
    try {
      for (const each of [ours, theirs]) {
        each.sql(START[0]);
        each.sql(START[1], 'shop');
      }
      const server = pooler
        ? { host: pooler.directory, port: 5432, user: 'admin', password: 'admin-password' }
        : ours.server;
      const steps = history(picker(seed), server, length);
      // Ansible starts only once, and a command stores its catalog after each step.
      const snapshot = (n: number) => ({
        command: { argv: ['psql', '-XAt', '-o', world().at(`${n}`), '-c', CATALOG, 'shop'] },
        environment: { PGHOST: theirs.directory, PGPORT: 5432, PGUSER: 'ansible', PGPASSWORD: 'ansible' },
      });
      runAnsible(
        theirs,
        steps.flatMap(({ calls }, n) => [...ansibleTasks(theirs, calls), snapshot(n)]),
      );
      for (const [n, { task, calls, password }] of steps.entries()) {
        await converge(world(), [task]);
        const expected = world().sh(`cat ${n}`).split('\n');
        const found = ours.sql(CATALOG, 'shop').split('\n');
        const only = (lines: readonly string[], others: readonly string[]) =>
          lines.filter((line) => !others.includes(line));
        assert.deepEqual(
          only(found, expected),
          only(expected, found),
          `seed ${seed}, step ${n}: ${JSON.stringify(calls)}`,
        );
        // The server tests the password before the attribute LOGIN.
        if (password) assert.doesNotMatch(ours.client(...password), /authentication failed/);
      }
    } finally {
      if (pooler) await pooler.stop();
      for (const each of [ours, theirs]) each.remove();
    }
  }

  it('give the catalogs of community.postgresql, and no second run changes anything', () => compare(SEED, 6));
  it('also with every kind of step @full', () => compare(SEED, STEPS)).timeout(LONG);
  it('also through PgBouncer, for an administrator who is no superuser @full', () =>
    compare(SEED + 2, STEPS, true)).timeout(LONG);
}

describe('generated histories of PostgreSQL tasks @ci', () => withEachRelease(tests));
