import { command, definePlay, packages, restart, sh } from 'ts-play';
import { postgresDatabase, postgresHba, postgresRole, postgresSetting } from 'ts-play/postgres';
import { vars } from './vars.ts';

export const database = definePlay({
  name: 'database',
  hosts: 'database',
  become: true,
  anyErrorsFatal: true,
  vars,
  tasks: ({ vars }) => [
    packages({ names: 'postgresql', updateCache: true }),
    // Debian's unit "postgresql" is active even if the server is down, so ask the server.
    command(
      {
        run: sh`systemctl start postgresql
for second in $(seq 60); do if pg_isready -q; then break; fi; sleep 1; done`,
        unless: sh`pg_isready -q`,
        unlessExitCodes: [1, 2],
      },
      { title: 'start PostgreSQL' },
    ),
    postgresSetting({ name: 'listen_addresses', value: '*' }, { notify: restart('postgresql') }),
    postgresHba({
      name: 'shop',
      rules: [
        {
          type: 'hostssl',
          database: 'shop',
          user: 'shop',
          address: vars.db_clients,
          method: 'scram-sha-256',
        },
      ],
    }),
    postgresRole({ name: 'shop', password: vars.db_password }),
    postgresDatabase({ name: 'shop', owner: 'shop', encoding: 'UTF8' }),
  ],
});
