import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../lib/util/package.ts';
import { until } from '../support/polling.ts';
import {
  BROKERS,
  backends,
  curlAs,
  labWithoutBrokers,
  MIRRORED,
  PROXIES,
  VIP,
  vipHolder,
} from './support/cluster.ts';
import { SPARE } from './support/cluster-project.ts';
import { useRelease } from './support/debian-packages.ts';
import { command, lab, on, playedOf } from './support/lab.ts';
import { underLoad } from './support/load/load.ts';
import { assertUnchanged } from './support/outcomes.ts';
import { IN_LAB, NPM } from './support/project.ts';
import { commandsBelow, copyLabKeys, README } from './support/readme.ts';
import { erlang } from './support/sabotages.ts';
import { addPublicNetwork } from './support/two-networks.ts';

const [FIRST, SECOND, THIRD] = BROKERS;

/** The command in the README's table of uses, in the row with these words. */
function use(words: string): string {
  const [, code] = new RegExp(`^\\|[^|\\n]*${words}[^|\\n]*\\| \`(.+?)\``, 'm').exec(README) ?? [];
  return code ?? assert.fail(`the README has no use "${words}"`);
}

// readme.spec.ts tests the installation. This project links to the working tree instead.
describe("the README's commands on servers with a public and a private network @full", function () {
  this.timeout('15m');
  this.bail(true);

  const home = mkdtempSync(join(tmpdir(), 'ts-play-networks-'));
  const project = join(home, 'cluster');
  const [init = '', , ...runs] = commandsBelow('Your own servers');
  let vault: Record<'rabbit_admin_password' | 'haproxy_stats_password', string>;

  /** Runs a command in the lab's network, with the lab's host names in place of `mq1`. */
  async function shell(line: string, expectedCode = 0, cwd = project) {
    const env = { ...NPM, HOME: home, PATH: `${project}/node_modules/.bin:${process.env.PATH}` };
    const ended = await command([...IN_LAB, 'sh', '-ec', line.replaceAll(/\bmq(?=\d)/g, 'hadoop00')], {
      cwd,
      env,
    });
    assert.equal(ended.code, expectedCode, `${line}\n${ended.stdout}${ended.stderr}`);
    return ended;
  }
  const play = async (line: string, code = 0) => playedOf(await shell(`${line} --output json`, code));
  const servers = () => backends(FIRST, curlAs(`admin:${vault.haproxy_stats_password}`));

  before(async () => {
    await labWithoutBrokers([...BROKERS, SPARE]);
    await useRelease(PROXIES, 'bookworm');
    await addPublicNetwork([...BROKERS, SPARE]);
    copyLabKeys(home);
    mkdirSync(join(project, 'node_modules/.bin'), { recursive: true });
    symlinkSync(packageRoot, join(project, 'node_modules/ts-play'));
    symlinkSync(join(packageRoot, 'lib/bin.mjs'), join(project, 'node_modules/.bin/ts-play'));
    await shell(`${init.slice(init.indexOf('ts-play init'))} --user ops`, 0, home);
    writeFileSync(join(project, MIRRORED.path), MIRRORED.text);
    vault = parse((await shell('ts-play vault view group_vars/all/vault.yml')).stdout);
  });
  after(async () => {
    rmSync(home, { recursive: true, force: true });
    await lab('down');
  });

  it('build a cluster on the private network', async () => {
    for (const line of runs) await shell(line);
    assert.match(await on(await vipHolder(), `ip -o address show to ${VIP}`), / eth0 /);
    const links = await on(THIRD, "ss -Htn state established '( sport = 25672 or dport = 25672 )'");
    for (const peer of ['192.0.2.11:', '192.0.2.12:']) assert.ok(links.includes(peer), links);
    assert.equal(await on(FIRST, 'hostname -f'), `${FIRST}.example.com`);
  });

  it('open no administrative port on the public network', async () => {
    const ports = '4369 8100 15672 15692 25672';
    const open = (address: string) =>
      on(
        FIRST,
        `echo $(for p in 5672 ${ports}; do bash -c ": </dev/tcp/${address}/$p" 2>/dev/null && echo $p; done)`,
      );
    assert.equal(await open('198.51.100.11'), '5672');
    assert.equal(await open('192.0.2.11'), `5672 ${ports}`);
    const { stdout } = await shell('ts-play status.ts');
    for (const url of ['http://192.0.2.11:15672', 'http://192.0.2.11:8100'])
      assert.ok(stdout.includes(url), stdout);
  });

  it('change nothing in a second run, and need no extra round trip for the addresses', async () => {
    const roundTrips = async () => {
      const again = await play(use('Build or update'));
      assertUnchanged(again);
      return Math.max(...Object.values(again.recap.hosts).map((host) => host.roundTrips));
    };
    // On a loaded machine, the look-ahead may time out and add more.
    await until(roundTrips, (count) => count <= 2, 300);
  });

  it('rerun one role', async () => {
    await on(THIRD, erlang('rabbit_policy:delete(<<"/">>, <<"ha-all">>, <<>>)'));
    await shell(use('Rerun one role'));
    assert.match(await on(THIRD, 'rabbitmqctl -q list_policies'), /^\/\sha-all\s/m);
  });

  it('survive a failover, after which a program repairs the cluster', async () => {
    const holder = await vipHolder();
    await underLoad(() => on(holder, 'systemctl stop keepalived'), { password: vault.rabbit_admin_password });
    assert.notEqual(await vipHolder(), holder);
    const program = `import { runRequest } from 'ts-play/project';
const { exitCode, errors } = ${use('from a program')};
console.log(errors);
process.exitCode = exitCode;`;
    writeFileSync(join(project, 'program.mjs'), program);
    await shell('node program.mjs');
    assert.equal(await on(holder, 'systemctl is-active keepalived'), 'active');
    assert.notEqual(await vipHolder(), holder);
  });

  it('scale out and in', async () => {
    const inventory = join(project, 'inventory.yml');
    writeFileSync(
      inventory,
      readFileSync(inventory, 'utf8').replace(/^spares:.*\n {2}hosts:\n/m, `$&    ${SPARE}:\n`),
    );
    await shell(use('Scale out'));
    assert.equal((await servers())[SPARE], 'UP');
    await shell(use('Scale out').replace('scale-out.ts', 'scale-in.ts'));
    assert.deepEqual(Object.keys(await servers()), BROKERS);
  });

  it('keep the address of a host that ts-play cannot reach', async () => {
    const files = () => on(FIRST, 'cat /etc/hosts /etc/haproxy/haproxy.cfg /etc/keepalived/keepalived.conf');
    const before = await files();
    await on(SECOND, 'systemctl stop ssh');
    await shell('ts-play site.ts --limit mq1,mq3');
    await on(SECOND, 'systemctl start ssh');
    assert.equal(await files(), before);
  });

  it('remove the standby proxy while the other proxy keeps the virtual IP', async () => {
    const holder = await vipHolder();
    const elections = () => on(holder, "journalctl -u keepalived | grep -c 'Entering MASTER'");
    const before = await elections();
    await shell(`ts-play scale-in.ts --node ${holder === FIRST ? SECOND : FIRST}`);
    assert.deepEqual([await vipHolder(), await elections()], [holder, before]);
  });
});
