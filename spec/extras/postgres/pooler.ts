// PgBouncer in transaction mode, in front of a cluster of the specs. Each pool has one connection, which all its clients share.
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { IS_ROOT } from '../../features/undo/world.ts';
import { AS_OWNER, type Cluster, PROGRAM_CACHE } from './cluster.ts';
import { unpacked } from './debian.ts';

const UNPACK = `apt download pgbouncer libevent-2.1-7 libc-ares2
mkdir all; for each in *.deb; do dpkg-deb --extract "$each" .; done
cp -L usr/sbin/pgbouncer usr/lib/*/*.so.* all`;

export class Pooler {
  /** The directory of its socket. */
  readonly directory: string;
  readonly #process: ChildProcess;

  static async start(cluster: Cluster): Promise<Pooler> {
    const pooler = new Pooler(cluster);
    for (let tries = 0; !existsSync(join(pooler.directory, '.s.PGSQL.5432')); tries++) {
      assert.ok(tries < 300, 'PgBouncer does not start');
      await sleep(100);
    }
    return pooler;
  }

  private constructor(cluster: Cluster) {
    const programs = unpacked(join(PROGRAM_CACHE, 'pgbouncer'), UNPACK, 'all');
    this.directory = join(cluster.directory, 'pooler');
    mkdirSync(this.directory, { recursive: true });
    if (IS_ROOT) execFileSync('chown', ['postgres', this.directory]);
    const [ini, users] = [join(this.directory, 'ini'), join(this.directory, 'users')];
    writeFileSync(users, '"admin" "admin-password"\n');
    writeFileSync(
      ini,
      `[databases]
* = host=${cluster.directory} port=5432
[pgbouncer]
unix_socket_dir = ${this.directory}
listen_port = 5432
auth_type = scram-sha-256
auth_file = ${users}
pool_mode = transaction
default_pool_size = 1
`,
    );
    const command = `LD_LIBRARY_PATH=${programs} exec ${AS_OWNER}${programs}/pgbouncer ${ini}`;
    this.#process = spawn('sh', ['-c', command], { cwd: '/', stdio: 'ignore' });
  }

  async stop(): Promise<void> {
    this.#process.kill('SIGQUIT');
    await once(this.#process, 'exit');
  }
}
