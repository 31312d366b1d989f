// @ts-check
// `node spec/compat/record-cluster.mjs COMMIT` builds a cluster with a release, and stores its backup and the files of a drained host.
// It needs root, Debian and the git history.
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRelease } from './release.mjs';

const LAB = 'record';
const TOPOLOGY = `rabbitmqctl add_vhost shop
rabbitmqctl set_permissions -p shop admin '.*' '.*' '.*'
declare_entity() { rabbitmqadmin -u admin -p lab-admin-password -V shop declare "$@"; }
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
  play('drain.ts', '--node', 'hadoop002');
  const archive = onHost(`cd /; tar --numeric-owner -cz ${DRAIN_FILES} | base64`);
  writeFileSync(join(fixtures, 'drained.tar.gz'), Buffer.from(archive, 'base64'));
} finally {
  cli('lab', 'down', '--name', LAB);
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
