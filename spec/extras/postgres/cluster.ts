// Real PostgreSQL servers in temporary directories. They listen only on a socket in that directory.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PostgresServer } from '../../../lib/extras/postgres/api.ts';
import { quote } from '../../../lib/util/sh.ts';
import { IS_ROOT, withReplacements } from '../../features/undo/world.ts';

const DEBIAN = '/usr/lib/postgresql';
/** PostgreSQL refuses to run as root. */
export const AS_OWNER = IS_ROOT ? 'setpriv --reuid postgres --regid postgres --clear-groups ' : '';

/** The user postgres may be unable to read the clone. */
export const PROGRAM_CACHE = IS_ROOT ? '/var/cache/ts-play' : tmpdir();

/** The directory of Debian's programs. */
export function debianPrograms(): string {
  const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN) : [];
  const found = versions
    .map((version) => join(DEBIAN, version, 'bin'))
    .find((bin) => existsSync(join(bin, 'initdb')));
  return (
    found ??
    assert.fail("these specs need Debian's package postgresql, which `npm test -- ci` installs as root")
  );
}

/** The same for a package of conda-forge. */
function condaPrograms(prefix: string, name: string): string {
  const install = '[ -e "$1/bin/initdb" ] || micromamba create -q -y -c conda-forge -p "$1" "$2"';
  const lock = join(tmpdir(), 'ts-play-postgres.lock');
  execFileSync('flock', [lock, 'sh', '-c', install, 'sh', prefix, name]);
  return join(prefix, 'bin');
}

const newestPrograms = () =>
  condaPrograms(
    process.env['TS_PLAY_NEWEST_POSTGRES'] ?? join(PROGRAM_CACHE, 'newest-postgres'),
    'postgresql',
  );
const oldestPrograms = () => condaPrograms(join(PROGRAM_CACHE, 'postgres-13'), 'postgresql=13');

export class Cluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'ts-play-pg-'));
  readonly data = join(this.directory, 'data');
  readonly server: PostgresServer = { host: this.directory, port: 5432 };
  readonly #bin: string;

  /** @param primary the server of which this one is a standby */
  constructor(bin: string, primary?: Cluster) {
    this.#bin = bin;
    if (IS_ROOT) execFileSync('chown', ['postgres', this.directory]);
    if (primary) this.#run(`pg_basebackup -h ${primary.directory} -U postgres -D ${this.data} -R -N -c fast`);
    else this.#run(`initdb -D ${this.data} -U postgres -E UTF8 --locale C -N`);
    const settings = `listen_addresses = ''\nunix_socket_directories = '${this.directory}'\nfsync = off\npassword_encryption = scram-sha-256\nlog_statement = all\n`;
    appendFileSync(join(this.data, 'postgresql.conf'), settings);
    const method = IS_ROOT ? 'peer' : 'trust';
    const rules = `local all postgres ${method}\nlocal replication postgres ${method}\nlocal all all scram-sha-256\n`;
    writeFileSync(join(this.data, 'pg_hba.conf'), rules);
    this.control('start');
  }

  get version(): number {
    return Number.parseInt(readFileSync(join(this.data, 'PG_VERSION'), 'utf8'), 10);
  }

  get log(): string {
    return readFileSync(join(this.directory, 'log'), 'utf8');
  }

  standby(): Cluster {
    return new Cluster(this.#bin, this);
  }

  /** The command line of `pg_ctl`. */
  controlCommand(verb: string, options = ''): string {
    const files = `-D ${this.data} -l ${this.directory}/log`;
    return `${AS_OWNER}${this.#bin}/pg_ctl ${verb} -s ${files} -o ${quote(`-p 5432 ${options}`)} </dev/null >/dev/null`;
  }

  control(verb: string, options = ''): void {
    execFileSync('sh', ['-c', this.controlCommand(verb, options)], { cwd: '/' });
  }

  /** Runs SQL as the superuser. */
  sql(text: string, database = 'postgres'): string {
    return this.#run(`psql -XqAt -v ON_ERROR_STOP=1 -h ${this.directory} -U postgres`, text, {
      PGDATABASE: database,
    });
  }

  /** What a client with this password gets: the result of its query, or the error. */
  client(
    user: string,
    password: string,
    query = 'SELECT current_user',
    database = 'postgres',
    host = this.directory,
  ): string {
    const env = {
      PGHOST: host,
      PGUSER: user,
      PGPASSWORD: password,
      PGDATABASE: database,
      PGCLIENTENCODING: 'UTF8',
    };
    const { stdout, stderr } = spawnSync(join(this.#bin, 'psql'), ['-XwqAt', '-c', query], {
      env,
      encoding: 'utf8',
    });
    return (stdout + stderr).replace(/\n$/, '');
  }

  remove(): void {
    spawnSync('sh', ['-c', this.controlCommand('stop -m immediate')], { cwd: '/' });
    rmSync(this.directory, { recursive: true, force: true });
  }

  #run(command: string, input = '', variables = {}): string {
    const env = { PATH: process.env['PATH'], PGCLIENTENCODING: 'UTF8', ...variables };
    const options = { cwd: '/', input, env, encoding: 'utf8', stdio: 'pipe' } as const;
    return execFileSync('sh', ['-c', `${AS_OWNER}${this.#bin}/${command}`], options).replace(/\n$/, '');
  }
}

/** An environment whose psql notes its arguments at each start. */
export function countingPsql({ directory }: Cluster, programs: string) {
  const file = join(directory, 'starts');
  writeFileSync(join(directory, 'psql'), `#!/bin/sh\necho "$*" >>${file}\nexec ${programs}/psql "$@"\n`, {
    mode: 0o755,
  });
  writeFileSync(file, '');
  chmodSync(file, 0o666);
  return {
    env: { PATH: `${directory}:/usr/sbin:/usr/bin:/sbin:/bin` },
    starts: () => readFileSync(file, 'utf8').split('\n').slice(0, -1),
  };
}

/** Debian's /usr/bin/psql is a Perl script that selects a release, and takes longer than most queries. The host specs use it. */
function withoutPsqlWrapper(): void {
  let directory = '';
  withReplacements(() => {
    directory = mkdtempSync(join(tmpdir(), 'ts-play-psql-'));
    chmodSync(directory, 0o755);
    symlinkSync(join(debianPrograms(), 'psql'), join(directory, 'psql'));
    return [['LC_ALL=C PATH=/usr/local/sbin:', `LC_ALL=C PATH=${directory}:/usr/local/sbin:`]];
  });
  after(() => rmSync(directory, { recursive: true, force: true }));
}

/** Declares the tests for Debian's server, and in the tier `full` for the oldest and the newest one. Each gets one cluster, at its first use. */
export function withEachRelease(declare: (cluster: () => Cluster, programs: () => string) => void): void {
  for (const [release, programs] of [
    ["Debian's PostgreSQL", debianPrograms],
    ['the oldest supported PostgreSQL @full', oldestPrograms],
    ['the newest PostgreSQL @full', newestPrograms],
  ] as const)
    describe(`with ${release}`, function () {
      this.timeout('10m');
      withoutPsqlWrapper();
      let cluster: Cluster | undefined;
      after(() => cluster?.remove());
      declare(() => (cluster ??= new Cluster(programs())), programs);
    });
}
