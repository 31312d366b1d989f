import { chmodSync } from 'node:fs';
import { quote } from '../../lib/util/sh.ts';
import { Cluster, debianPrograms } from '../extras/postgres/cluster.ts';
import { Site, succeeded } from './site.ts';

/** A project whose host has a real PostgreSQL server. Records name its socket, so commands always see that in /srv/socket. */
export class PostgresSite extends Site {
  readonly cluster = new Cluster(debianPrograms());

  /** Runs shell code with the records of `pruned` and the passwords of the two administrators. */
  withServer(script: string, root?: string): string {
    this.write({ pgpass: '*:*:*:*:administrator-secret\n' });
    chmodSync(this.path('pgpass'), 0o600);
    const socket = `mkdir -p socket; mount -n --bind ${quote(this.cluster.directory)} socket`;
    return succeeded(this.shell(`. ./team.sh; ${socket}; ${script}`, root));
  }

  override dispose(): void {
    this.cluster.remove();
    super.dispose();
  }
}
