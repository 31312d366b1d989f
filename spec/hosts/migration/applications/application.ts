import assert from 'node:assert/strict';
import { join } from 'node:path';
import { packageRoot } from '../../../../lib/util/package.ts';
import { command } from '../../support/lab.ts';

export type Way = 'blue-green' | 'migrate-queues';

/** A program of this folder, with what its operator has to know. ledger.py describes how it is called. */
export interface Application {
  readonly name: string;
  /** Debian's packages that it needs on this machine. */
  readonly packages: readonly string[];
  readonly program: readonly string[];
  /** Further arguments, after those that all programs take. */
  readonly options?: readonly string[];
  /** For another protocol than AMQP: its clients connect to the broker, since the proxy has no such port. */
  readonly protocol?: { readonly plugin: string; readonly port: number };
  /** Seconds for which the delayed jobs of its backlog wait. */
  readonly longDelay?: number;
  /** What docs/rabbitmq/upgrades.md tells its operator to do, if anything. */
  remedy(way: Way, vhost: string): Remedy | undefined;
}

export interface Remedy {
  /** The report has it among the reasons of its blockers. */
  readonly blocker: RegExp;
  /** Options of the playbook. */
  readonly args?: readonly string[];
  /** Variables of the inventory. */
  readonly vars?: Readonly<Record<string, string>>;
  /** Its programs are stopped before the migration, and started with the new broker's address after it. */
  readonly stops?: true;
}

/** No proxy switches the clients of other protocols than AMQP. */
export const readdressed = (way: Way): Remedy | undefined =>
  way === 'blue-green'
    ? { blocker: /proxies/, args: ['--accept', 'cluster:listeners'], stops: true }
    : undefined;

export const programFile = (name: string): string =>
  join(packageRoot, 'spec/hosts/migration/applications', name);

export const python = (name: string): readonly string[] => ['/usr/bin/python3', '-B', programFile(name)];

/** Installs the packages that are missing. */
export async function install(applications: readonly Application[]): Promise<void> {
  const packages = applications.flatMap((each) => each.packages);
  const script = `[ "$(dpkg-query -Wf '\${db:Status-Status}\\n' "$@" 2>&1 | sort -u)" = installed ] && exit
get() { apt-get -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "$@"; }
get "$@" || { apt-get update && get "$@"; }`;
  const env = { DEBIAN_FRONTEND: 'noninteractive' };
  const { code, stderr } = await command(['sh', '-c', script, 'sh', ...packages], { env });
  assert.equal(code, 0, `this spec needs Debian's ${packages.join(', ')}: ${stderr}`);
}
