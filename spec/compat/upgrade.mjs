// @ts-check
// `node spec/compat/upgrade.mjs COMMIT [init]`: a release builds the cluster on a lab, and this clone takes it over with no flag.
// With `init`, the release's `init` writes the inventory. It needs root, Debian and the git history.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRelease } from './release.mjs';

const [commit, part] = process.argv.slice(2);
assert.ok(commit && [undefined, 'init'].includes(part), 'usage: node spec/compat/upgrade.mjs COMMIT [init]');
const root = fileURLToPath(new URL('../..', import.meta.url));
const release = buildRelease(commit);
const lab = process.env.TS_PLAY_TEST_LAB ?? 'upgrade';
const cwd = mkdtempSync(join(tmpdir(), 'ts-play-upgrade-'));
const env = {
  ...process.env,
  TS_PLAY_JOURNAL: 'false',
  TS_PLAY_CACHE: process.env.TS_PLAY_TEST_CACHE ?? join(cwd, 'cache'),
};

const inventory = readFileSync(join(release, 'inventory/lab.yml'), 'utf8');
writeFileSync(join(cwd, 'lab.yml'), inventory.replace('lab_name: lab', `lab_name: ${lab}`));
console.log(`After a failure, ${cwd} and the lab stay. To end it: ts-play lab down --name ${lab}`);

if (part === 'init') takeOverProject();
else takeOverDemo();
cli(root, `lab down --name ${lab}`);
rmSync(cwd, { recursive: true });
console.log('passed');

function takeOverDemo() {
  cli(root, `lab up --name ${lab} --profile`, join(root, 'inventory/lab.profile.yml'));
  cli(release, '-i lab.yml', join(release, 'playbooks/site.ts'));
  deleteLines('lab.yml', /rabbit_defaults/);
  const site = () => cli(root, '-v -i lab.yml', join(root, 'playbooks/site.ts'));
  site();
  assert.doesNotMatch(site(), /^changed:/m);
  assert.equal(members(), 3);
}

/** The inventory has a policy, because ts-play adds keys to it. */
function takeOverProject() {
  cli(root, `lab up --name ${lab} --image trixie --profile`, join(root, 'spec/hosts/redundancy/profile.yml'));
  const brokers = [1, 2, 3].map((n) => `hadoop00${n}=192.0.2.1${n}`);
  const hosts = `--brokers ${brokers} --proxies hadoop001,hadoop002 --vip 192.0.2.200/24`;
  cli(release, `init p --template rabbitmq --install package --no-host-keys --user root ${hosts}`);
  const vars = {
    ansible_connection: 'lab',
    lab_name: lab,
    rabbit_admin_password: 'lab-admin-password',
    haproxy_stats_password: 'lab-stats-password',
    keepalived_auth_pass: 'lab-vrrp',
    rabbit_entities_policies: [
      {
        name: 'limit',
        pattern: '^o',
        priority: 5,
        definition: { 'max-length': 9, overflow: 'reject-publish' },
      },
    ],
  };
  writeFileSync(join(cwd, 'p/group_vars/all/vault.yml'), JSON.stringify(vars));
  cli(release, '-i p/inventory.yml', join(release, 'playbooks/site.ts'));
  deleteLines('p/ts-play.config.ts', /^ *(strict|secretStringMethods):/);
  deleteLines('p/inventory.yml', /rabbit_defaults/);
  cli(root, '-i p/inventory.yml', join(root, 'playbooks/site.ts'));
  assert.match(cli(root, '-i p/inventory.yml', join(root, 'playbooks/site.ts')), /nothing changed/);
  cli(root, '-i p/inventory.yml', join(root, 'playbooks/status.ts'));
}

/**
 * Follows an upgrade step.
 * @param {string} file
 * @param {RegExp} pattern
 */
function deleteLines(file, pattern) {
  const lines = readFileSync(join(cwd, file), 'utf8').split('\n');
  writeFileSync(join(cwd, file), lines.filter((line) => !pattern.test(line)).join('\n'));
}

function members() {
  return Number(on('hadoop001', "rabbitmqctl eval 'length(rabbit_nodes:all()).'"));
}

/**
 * @param {string} host
 * @param {string} script
 */
function on(host, script) {
  return cli(root, `lab exec --name ${lab} ${host} -- sh -c`, script);
}

/**
 * Runs a command that must succeed, and returns its output.
 * @param {string} folder the package whose program runs
 * @param {string} line
 * @param {string[]} more arguments that may contain spaces
 */
function cli(folder, line, ...more) {
  console.log(`\n== ${folder === root ? 'this clone' : commit}: ts-play ${line} ${more.join(' ')}`);
  const args = [join(folder, 'lib/bin.mjs'), ...line.split(' '), ...more];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
  console.log((stdout + stderr).trimEnd());
  assert.equal(status, 0);
  return stdout;
}
