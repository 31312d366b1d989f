// @ts-check
// `node spec/compat/upgrade.mjs COMMIT [playbooks|init]`: a release builds the cluster on a lab, and this clone takes it over with no flag.
// With `playbooks`, this clone then runs the ten playbooks of 4ea9c33. With `init`, the release's `init` writes the inventory, and
// this clone must change nothing, and apply the release's plan. It needs root, Debian and the git history.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRelease } from './release.mjs';

const [commit, part] = process.argv.slice(2);
assert.ok(
  commit && [undefined, 'playbooks', 'init'].includes(part),
  'usage: node spec/compat/upgrade.mjs COMMIT [playbooks|init]',
);
const root = fileURLToPath(new URL('../..', import.meta.url));
const release = buildRelease(commit);
const lab = process.env.TS_PLAY_TEST_LAB ?? 'upgrade';
const cwd = mkdtempSync(join(tmpdir(), 'ts-play-upgrade-'));
const env = {
  ...process.env,
  TS_PLAY_JOURNAL: 'false',
  TS_PLAY_CACHE: process.env.TS_PLAY_TEST_CACHE ?? join(cwd, 'cache'),
};

cpSync(join(root, 'spec/compat/fixtures'), cwd, { recursive: true });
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
  if (commit !== '4ea9c33') applyPlans();
  const site = () => cli(root, '-v -i lab.yml', join(root, 'playbooks/site.ts'));
  site();
  assert.doesNotMatch(site(), /^changed:/m);
  assert.equal(members(), 3);
  if (part !== undefined) runPlaybooks();
}

/** The inventory has a policy, because the defaults decide which keys it gets. */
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
      { name: 'limit', pattern: '^o', priority: 5, definition: { 'max-length': 9 } },
    ],
  };
  writeFileSync(join(cwd, 'p/group_vars/all/vault.yml'), JSON.stringify(vars));
  cli(release, '-i p/inventory.yml', join(release, 'playbooks/site.ts'));
  assert.match(cli(root, '-i p/inventory.yml', join(root, 'playbooks/site.ts')), /nothing changed/);
  cli(root, '-i p/inventory.yml', join(root, 'playbooks/status.ts'));

  const planned = {
    ...vars,
    ha_policy_definition: { 'max-length': 777, overflow: 'reject-publish' },
    rabbit_entities_vhosts: [{ name: 'shop' }],
    rabbit_entities_users: [{ name: 'app', password: 'lab-app-password' }],
    rabbit_entities_permissions: [{ user: 'app', vhost: 'shop' }],
    rabbit_entities_queues: [{ name: 'orders', vhost: 'shop', type: 'quorum' }],
  };
  writeFileSync(join(cwd, 'p/group_vars/all/vault.yml'), JSON.stringify(planned));
  cli(release, `plan ${commit}/playbooks/site.ts -i p/inventory.yml -o plan.json`);
  cli(root, 'apply plan.json');
  assert.match(on('hadoop001', 'rabbitmqctl list_policies'), /777/);
  assert.match(on('hadoop001', 'rabbitmqctl list_queues -p shop name'), /orders/);
}

function applyPlans() {
  // Later releases than 53eb2831 would change this mark, which the plan then lacks.
  on('hadoop003', 'apt-mark manual libc6 tar');
  cli(release, 'plan 53eb2831/system.ts -i lab.yml -o plan.json');
  cli(root, 'apply plan.json');
  assert.equal(on('hadoop003', 'systemctl is-active shop; id -gn shop'), 'active\nshop\n');
  const changes = '-e haproxy_check_inter=4321 -e rabbit_cluster_name=planned';
  const plan = `plan ${commit}/playbooks/site.ts -i lab.yml -o plan.json ${changes}`;
  cli(release, plan);
  // The roles may have new tasks. Then the hosts that need one are refused, and a new plan has all changes.
  const { status, stdout } = attempt(root, 'apply plan.json');
  if (status !== 0) {
    assert.match(stdout, /ts-play, which made it, wanted other changes/);
    cli(root, plan);
    cli(root, 'apply plan.json');
  }
  assert.match(on('hadoop002', 'cat /etc/haproxy/haproxy.cfg'), /4321/);
}

function runPlaybooks() {
  const play = (/** @type {string} */ line) => cli(root, `4ea9c33/playbooks/${line} -i lab.yml`);
  const pid = () => on('hadoop003', 'systemctl show -P MainPID rabbitmq-server');
  assert.doesNotMatch(play('site.ts -v'), /^changed:/m);
  assert.match(play('status.ts -e status_proxies=proxies'), /hadoop003/);

  play('stop-cluster.ts -e stop_record=/opt/order.json');
  assert.equal(pid(), '0\n');
  assert.equal(JSON.parse(on('hadoop001', 'cat /opt/order.json')).order.length, 3);
  play('start-cluster.ts -e start_within=600');
  const started = pid();
  assert.notEqual(started, '0\n');
  play('restart-rolling.ts --anew -e restart_proxy_group=proxies');
  assert.notEqual(pid(), started);

  // The lab has no newer package, so this ends at the installed version.
  play(`upgrade-rolling.ts -e upgrade_version=${on('hadoop001', 'rabbitmqctl version').trim()}`);
  play('prove.ts --scenarios control --seconds 5 -e prove_rate=10');
  assert.deepEqual(JSON.parse(readFileSync(join(cwd, 'proof/ledger.json'), 'utf8')).against, []);

  // A queue outside of the policy, which only the leaving node has.
  const declare =
    'rabbit_amqqueue:declare({resource, <<"v">>, queue, <<"only">>}, true, false, [], none, <<"x">>).';
  on('hadoop002', `rabbitmqctl add_vhost v && rabbitmqctl eval '${declare}'`);
  cli(root, '4ea9c33/playbooks/scale-in.ts -i lab.yml --node hadoop002 --lose', 'only (vhost v)');
  assert.equal(members(), 2);
  assert.equal(on('hadoop002', 'systemctl show -P MainPID haproxy'), '0\n');
  play('scale-out.ts --node hadoop002 -e rabbit_grow_rebalance=false');
  assert.equal(members(), 3);
  on('hadoop003', 'systemctl stop rabbitmq-server');
  play('forget-node.ts --node hadoop003');
  assert.equal(members(), 2);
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
  const { status, stdout } = attempt(folder, line, ...more);
  assert.equal(status, 0);
  return stdout;
}

/** @type {(folder: string, line: string, ...more: string[]) => { status: number | null, stdout: string }} */
function attempt(folder, line, ...more) {
  console.log(`\n== ${folder === root ? 'this clone' : commit}: ts-play ${line} ${more.join(' ')}`);
  const args = [join(folder, 'lib/bin.mjs'), ...line.split(' '), ...more];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
  console.log((stdout + stderr).trimEnd());
  return { status, stdout };
}
