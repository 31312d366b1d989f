import {
  command,
  defineFact,
  definePlay,
  file,
  packages,
  reload,
  restart,
  service,
  sh,
  textBlock,
  withResult,
} from 'ts-play';
import { vars } from './vars.ts';

const installedVersion = defineFact({
  name: 'PostgreSQL version',
  script: sh`ls -v /etc/postgresql | tail -n 1`,
  parse: ({ stdout }) => stdout,
});

// psql reads the password from the environment and quotes it, so it appears in no command line.
const CREATE_DATABASE = String.raw`
\getenv password PGPASSWORD
SELECT 'CREATE ROLE shop' WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'shop') \gexec
ALTER ROLE shop LOGIN PASSWORD :'password';
SELECT 'CREATE DATABASE shop OWNER shop ENCODING UTF8 TEMPLATE template0'
  WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'shop') \gexec
`;

export const database = definePlay({
  name: 'database',
  hosts: 'database',
  become: true,
  anyErrorsFatal: true,
  vars,
  tasks: ({ vars, query }) =>
    // The paths depend on the version that the distribution installs.
    withResult(packages({ names: 'postgresql', updateCache: true }), async () => {
      const version = await query(installedVersion);
      const config = `/etc/postgresql/${version}/main`;
      const unit = `postgresql@${version}-main`;
      return [
        file(
          { path: `${config}/conf.d/shop.conf`, content: "listen_addresses = '*'\n" },
          { notify: restart(unit) },
        ),
        textBlock(
          {
            path: `${config}/pg_hba.conf`,
            marker: '# {mark} shop',
            content: `hostssl shop shop ${vars.db_clients} scram-sha-256`,
          },
          { notify: reload(unit) },
        ),
        service({ name: unit, state: 'started' }),
        command(
          {
            run: sh`psql -v ON_ERROR_STOP=1`,
            stdin: CREATE_DATABASE,
            env: { PGPASSWORD: vars.db_password },
            unless: sh`psql -h localhost -U shop -c 'SELECT 1'`,
            unlessExitCodes: [2], // psql could not log in.
          },
          { title: 'create the database and set its password', as: 'postgres' },
        ),
      ];
    }),
});
