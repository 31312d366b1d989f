// @ts-check
// `node spec/compat/record-cluster.mjs COMMIT` builds a cluster with a release, and stores its backups, its cluster addresses,
// its watchdog's state and the files of a drained host. It needs root, Debian and the git history.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { buildRelease } from './release.mjs';

const LAB = 'record';
const TOPOLOGY = `rabbitmqctl add_vhost shop
rabbitmqctl set_permissions -p shop admin '.*' '.*' '.*'
declare_entity() { rabbitmqadmin -H 192.0.2.12 -u admin -p lab-admin-password -V shop declare "$@"; }
declare_entity exchange name=events type=topic
declare_entity queue name=orders queue_type=quorum
declare_entity binding source=events destination=orders 'routing_key=order.#'`;
const DRAIN_FILES = 'var/lib/ts-play/rabbitmq/out etc/systemd/system/*.d/ts-play-drained.conf';

const [commit = ''] = process.argv.slice(2);
const release = buildRelease(commit);
const fixtures = fileURLToPath(new URL(`fixtures/${commit}`, import.meta.url));

cli('lab', 'up', '--name', LAB, '--profile', 'inventory/lab.profile.yml');
try {
  play('site.ts');
  onHost(TOPOLOGY);
  rmSync(join(fixtures, 'backups'), { recursive: true, force: true });
  play('backup.ts', '--to', join(fixtures, 'backups'));
  if (existsSync(join(release, 'roles/domain/cluster-address'))) recordLargeCluster();
  if (existsSync(join(release, 'roles/domain/rabbitmq/erlang/watchdog_log.erl'))) recordWatchdog();
  play('drain.ts', '--node', 'hadoop002');
  const archive = onHost(`cd /; tar --numeric-owner -cz ${DRAIN_FILES} | base64`);
  writeFileSync(join(fixtures, 'drained.tar.gz'), Buffer.from(archive, 'base64'));
} finally {
  cli('lab', 'down', '--name', LAB);
}

/** With these exchanges, the record of created resources needs a second global parameter. */
function recordLargeCluster() {
  const exchanges = Array.from({ length: 200 }, (_, index) => ({ name: `${index}`.padStart(250, 'x') }));
  const vars = { rabbit_cluster_network: '192.0.2.0/24', rabbit_entities_exchanges: exchanges };
  writeFileSync(join(release, 'inventory/large.yml'), JSON.stringify({ all: { vars } }));
  play('site.ts', '-i', 'inventory/large.yml');
  writeFileSync(join(fixtures, 'addresses.1'), onHost('cat /var/lib/ts-play/addresses.1'));
  const backups = join(release, '.ts-play/large');
  rmSync(backups, { recursive: true, force: true });
  play('backup.ts', '--to', backups);
  const [backup = ''] = readdirSync(backups).filter((name) => name.endsWith('.json'));
  writeFileSync(join(fixtures, 'large-backup.json.gz'), gzipSync(readFileSync(join(backups, backup))));
}

/** The running watchdog gets two reports in the form that its jobs send, and writes them to its file. */
function recordWatchdog() {
  const reports = `[ts_play_watchdog ! {log, Text} || Text <- [<<"this broker accepts clients again">>,
  <<"restarting the stopped leader of the mirrored queue ", 34, "caf", 195, 169, 34>>]], timer:sleep(3000).`;
  const state = onHost(`rabbitmqctl eval '${reports}' >/dev/null; cat ~rabbitmq/.ts-play-watchdog.1`);
  writeFileSync(join(fixtures, 'watchdog.1'), state);
}

/** @type {(...args: string[]) => string} */
function cli(...args) {
  const env = { ...process.env, TS_PLAY_JOURNAL: 'false' };
  return execFileSync(process.execPath, ['lib/bin.mjs', ...args], { cwd: release, env, encoding: 'utf8' });
}

/** @type {(playbook: string, ...args: string[]) => void} */
function play(playbook, ...args) {
  cli(`playbooks/${playbook}`, '-i', 'inventory/lab.yml', '-e', `lab_name=${LAB}`, ...args);
}

/** @type {(script: string) => string} */
function onHost(script) {
  return cli('lab', 'exec', '--name', LAB, 'hadoop002', '--', 'sh', '-ec', script);
}
