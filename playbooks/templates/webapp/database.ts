import {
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
import { postgresDatabase, postgresRole } from 'ts-play/postgres';
import { vars } from './vars.ts';

/** The installed version, or else the version that apt would install. Empty on a host without package lists. */
const postgresVersion = defineFact({
  name: 'PostgreSQL version',
  script: sh`if [ -d /etc/postgresql ]; then ls -v /etc/postgresql
else apt-cache depends postgresql 2>/dev/null | sed -n 's/.*Depends: postgresql-\([0-9]*\)$/\1/p'; fi | tail -n 1`,
  parse: ({ stdout }) => stdout,
});

export const database = definePlay({
  name: 'database',
  hosts: 'database',
  become: true,
  anyErrorsFatal: true,
  vars,
  tasks: async ({ vars, query }) => {
    const install = packages({ names: 'postgresql', updateCache: true });
    const configure = (version: string) => {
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
      ];
    };
    // With a known version, a plan for a new host can show the files.
    const known = await query(postgresVersion);
    return [
      known
        ? [install, configure(known)]
        : withResult(install, async () => configure(await query(postgresVersion))),
      postgresRole({ name: 'shop', password: vars.db_password }),
      postgresDatabase({ name: 'shop', owner: 'shop', encoding: 'UTF8' }),
    ];
  },
});
