import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Fact, RoleHost } from '../../../lib/index.ts';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { noExtraVars } from '../../../lib/inventory/vars/extra-vars.ts';
import { HostViews } from '../../../lib/run/prepare/vars/host-views.ts';
import { askSpace } from '../../../roles/domain/rabbitmq/facts/disk-space.ts';
import { hasFastFailover } from '../../../roles/domain/settings/failover.ts';
import { configSettings, type Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { varsOf } from '../../../roles/domain/vars-of.ts';
import { diskLimitFits } from '../../../roles/rabbit-config/disk-limit.ts';
import { oneTickTime } from '../../../roles/rabbit-config/failover/gate.ts';
import { fittingGate, fittingStep } from '../../../roles/rabbit-config/fitting-defaults.ts';
import { ownFiles } from '../../../roles/rabbit-config/own-files.ts';
import { askPartitionFiles } from '../../../roles/rabbit-config/partition-files.ts';
import { CONF } from '../../../roles/rabbit-config/paths.ts';
import { possibleConfig } from '../../../roles/rabbit-config/possible.ts';
import { down } from '../domain/rabbitmq/nodes.ts';
import { assertMatches, type Facts, reply, scene, titlesOf } from '../scene.ts';

const SPACE = 'free disk space of the broker';
const space = (free: number, settings: object = {}) => ({
  free: free * 1e9,
  memory: 10e9,
  settings: new Map(Object.entries(settings)),
});
const origin = (kind: string) => ({ 'origin of files': new Map([[CONF, { origin: kind }]]) });
const onB =
  <T>(answer: T, others: T) =>
  (host: string) =>
    host === 'b' ? answer : others;

function cluster(vars: object, facts: Facts) {
  const hosts = Object.fromEntries(
    [...'abc'].map((name, index) => [name, { rabbit_cluster_address: `10.0.0.${index + 1}` }]),
  );
  const text = JSON.stringify({ brokers: { hosts, vars } });
  const views = new HostViews(parseInventory(text, 'hosts.yml'), noExtraVars).group('brokers');
  const brokers = views.map((host) => ({ ...host, vars: varsOf<Vars>(host, configSettings) }));
  const node = (host: string) => `node=rabbit@${host}\nunit=inactive`;
  return scene(brokers, { [SPACE]: space(100), ...origin('unused'), 'state of the broker': node, ...facts });
}

/** What the role's step sees on each host, its warnings, and the reasons of its gates. */
async function fitted(facts: Facts, vars: object = {}) {
  const { context, gate, warnings } = cluster(vars, facts);
  const seen: string[] = [];
  const describe = (host: RoleHost<Vars>) =>
    [
      hasFastFailover(host) && 'fast',
      host.vars.rabbit_config_private_ports && 'private',
      host.vars.rabbit_config_disk_reserve && 'reserve',
    ]
      .filter(Boolean)
      .join();
  const layout = await fittingStep(async () => (host) => {
    seen.push(describe(host));
    return [];
  })(context);
  const tasks = context.hosts.map((host) => titlesOf(layout(host)));
  const reasons = await Promise.all(
    [diskLimitFits, oneTickTime, ownFiles].map((each) => fittingGate(each).check(gate)),
  );
  return {
    seen,
    warnings: warnings.filter((text) => text.includes('stays off')),
    reasons: reasons.flat(),
    tasks,
  };
}

const ALL = 'fast,private,reserve';

describe('a default that a broker cannot have', () => {
  it('does not exist on an ordinary host', async () => {
    assert.deepEqual(await fitted({}), {
      seen: [ALL, ALL, ALL],
      warnings: [],
      reasons: [],
      tasks: [[], [], []],
    });
  });

  it('is the disk reserve on a host with little space, unless the broker already has it', async () => {
    for (const free of [5, 6.5]) {
      const { seen, warnings, reasons } = await fitted({ [SPACE]: onB(space(free), space(7.5)) });
      assert.deepEqual([seen, reasons], [[ALL, 'fast,private', ALL], []]);
      assertMatches(
        warnings,
        /^rabbit_config_disk_reserve: 0\.6 stays off, because it needs 7(\.0)? GB .* b has/,
      );
    }
    const full = await fitted({ [SPACE]: space(1, { 'disk_free_limit.relative': '0.6' }) });
    assert.deepEqual([full.seen, full.warnings, full.reasons], [[ALL, ALL, ALL], [], []]);
  });

  it('is the disk reserve if another file sets a limit', async () => {
    const root = mkdtempSync(join(tmpdir(), 'ts-play-limit-'));
    const [dropIn, advanced] = [join(root, '90-own.conf'), join(root, 'advanced.config')];
    const readWith = (path: string, text: string) => {
      for (const each of [dropIn, advanced]) writeFileSync(each, each === path ? text : '');
      const env = {
        PATH: process.env['PATH'],
        RABBITMQ_CONFIG_FILES: `${root}/*.conf`,
        RABBITMQ_ADVANCED_CONFIG_FILE: advanced,
      };
      const stdout = execFileSync('sh', ['-c', askSpace.script.reveal()], {
        env,
        encoding: 'utf8',
        stdio: 'pipe',
      });
      return askSpace.parse(reply(stdout)).otherFile;
    };
    try {
      assert.equal(readWith(dropIn, 'disk_free_limit.absolute = 3GB\n'), dropIn);
      assert.equal(readWith(advanced, '[{rabbit, [{disk_free_limit, "3GB"}]}].\n'), advanced);
      assert.equal(readWith(dropIn, '# disk_free_limit.absolute = 3GB\n'), undefined);
    } finally {
      rmSync(root, { recursive: true });
    }
    const { seen, warnings } = await fitted({
      [SPACE]: onB<object>({ ...space(99), otherFile: dropIn }, space(99)),
    });
    assert.deepEqual(seen, [ALL, 'fast,private', ALL]);
    assertMatches(warnings, /because .*90-own\.conf on b sets a disk limit$/);
  });

  it('is not a setting for a rabbitmq.conf that the inventory needs anyway', async () => {
    const vars = { rabbit_config_keep: [CONF], rabbit_config_settings: { heartbeat: 30 } };
    assert.deepEqual((await fitted({}, vars)).seen, [ALL, ALL, ALL]);
  });

  it('is also off for the peers that a gate reads', async () => {
    const { gate } = cluster(
      {},
      { [askPartitionFiles.name]: onB('tick=120 /etc/rabbitmq/conf.d/own.conf', '') },
    );
    const fast = fittingGate({
      name: 'fast',
      check: ({ playHosts }) => playHosts.filter(hasFastFailover).map(({ name }) => name),
    });
    assert.deepEqual(await fast.check(gate), []);
  });

  it('is fast failover if a broker keeps the partition handling ignore, unless it has Khepri', async () => {
    const keep = { rabbit_config_partition_handling: 'keep' };
    const reading = (output: string) => ({ [askPartitionFiles.name]: output });
    const own = (value: string) => reading(`other=${value} /etc/rabbitmq/conf.d/own.conf`);
    const isFast = async (facts: Facts, vars?: object) => (await fitted(facts, vars)).seen[0] === ALL;
    assertMatches((await fitted({}, keep)).warnings, /because a keeps the partition handling ignore$/);
    assert.equal(await isFast(own('ignore')), false);
    assert.equal(await isFast(own('ignore'), { rabbit_config_partition_handling: 'pause_minority' }), true);
    assert.equal(await isFast(own('pause_minority'), keep), true);
    assert.equal(await isFast(reading('ours=pause_minority'), keep), true);
    const khepri = { ...down('a'), disk: { ...down('a').disk, khepri: true } };
    assert.equal(await isFast({ 'state of the broker': khepri }, keep), true);
  });

  it('is fast failover or the disk reserve if rabbitmq-env.conf has an argument for it', async () => {
    const root = mkdtempSync(join(tmpdir(), 'ts-play-env-'));
    const env = { PATH: process.env['PATH'], RABBITMQ_CONF_ENV_FILE: join(root, 'env.conf') };
    const answer = ({ script }: Fact<unknown>) =>
      spawnSync('sh', ['-c', script.reveal()], { env, encoding: 'utf8' }).stdout;
    const seenWith = async (text: string) => {
      writeFileSync(env.RABBITMQ_CONF_ENV_FILE, text);
      const { otherFile } = askSpace.parse(reply(answer(askSpace)));
      const facts = {
        [askPartitionFiles.name]: answer(askPartitionFiles),
        [SPACE]: { ...space(99), otherFile },
      };
      return (await fitted(facts)).seen[0];
    };
    try {
      assert.equal(
        await seenWith('SERVER_ADDITIONAL_ERL_ARGS="-kernel net_ticktime 120"\n'),
        'private,reserve',
      );
      assert.equal(
        await seenWith('SERVER_ADDITIONAL_ERL_ARGS="-rabbit disk_free_limit 4000"\n'),
        'fast,private',
      );
      assert.equal(await seenWith('# -kernel net_ticktime 120 -rabbit disk_free_limit 4000\n'), ALL);
    } finally {
      rmSync(root, { recursive: true });
    }
  });

  it('needs no note if the inventory turns it off', async () => {
    const { seen, warnings, reasons } = await fitted(
      { [SPACE]: space(0) },
      { rabbit_config_disk_reserve: 0 },
    );
    assert.deepEqual([seen, warnings, reasons], [Array(3).fill('fast,private'), [], []]);
  });

  it('is each setting for a rabbitmq.conf that others wrote, unless that file is adopted', async () => {
    const { seen, warnings, reasons } = await fitted(origin('foreign'));
    assert.deepEqual([seen, reasons], [['fast', 'fast', 'fast'], []]);
    assert.match(warnings.join(), /private_ports: true stays off, because ts-play did not write .* on a/);
    assert.deepEqual((await fitted(origin('foreign'), { rabbit_config_adopt: [CONF] })).seen, [
      ALL,
      ALL,
      ALL,
    ]);
    assert.deepEqual((await fitted({}, { rabbit_config_keep: [CONF] })).seen, ['fast', 'fast', 'fast']);
  });

  it('is private ports if cloud-init rewrites /etc/hosts, which still gets its entries', async () => {
    const managed = '# manage_etc_hosts: edit /etc/cloud/templates/hosts.debian.tmpl\n127.0.1.1 b\n';
    const { seen, warnings, tasks } = await fitted({ 'entries of /etc/hosts': onB(managed, '') });
    assert.deepEqual(seen, [ALL, 'fast,reserve', ALL]);
    assertMatches(warnings, /cloud-init rewrites \/etc\/hosts on b, and "10\.0\.0\.2 \{\{fqdn/);
    assert.deepEqual(
      tasks.map((titles) => titles.length > 0),
      [false, true, false],
    );
  });

  it("is not private ports if the defaults of 0.5 write cloud-init's template", async () => {
    const path = '/etc/cloud/templates/hosts.debian.tmpl';
    const facts = { 'entries of /etc/hosts': `# manage_etc_hosts: edit ${path}\n${path}:127.0.1.1 {{fqdn}}` };
    assert.deepEqual(
      (await fitted(facts, { rabbit_hosts_template: false })).seen,
      Array(3).fill('fast,reserve'),
    );
    assert.deepEqual((await fitted(facts)).seen, [ALL, ALL, ALL]);
  });

  it('is private ports before RabbitMQ 3.9.10, which is an error if the inventory sets them', async () => {
    const facts = {
      'installed broker and Erlang': (host: string) =>
        ({ a: 'package=3.9.10-1', b: 'package=3.9.9-1' })[host] ?? '',
      'installation of rabbitmq-server': 'Inst rabbitmq-server (3.8.9-3 Debian [all])',
    };
    const { seen, warnings } = await fitted(facts);
    assert.deepEqual(seen, [ALL, 'fast,reserve', 'fast,reserve']);
    assertMatches(
      warnings,
      /private_ports: true stays off, because RabbitMQ 3\.9\.9/,
      /3\.8\.9 .* 3\.9\.10$/,
    );
    const reasons = (vars: object) => fittingGate(possibleConfig).check(cluster(vars, facts).gate);
    assert.deepEqual(await reasons({}), []);
    assertMatches(
      await reasons({ rabbit_config_private_ports: true }),
      /^b: .*private_ports: false$/,
      /^c: /,
    );
  });

  it('is fast failover on all brokers if one has a tick time from others', async () => {
    const files = { [askPartitionFiles.name]: onB('tick=120 /etc/rabbitmq/conf.d/10-own.conf', '') };
    const { seen, warnings, reasons } = await fitted(files);
    assert.deepEqual([seen, reasons], [Array(3).fill('private,reserve'), []]);
    assertMatches(warnings, /^rabbit_failover: fast stays off, because a file on b .* net_ticktime$/);
    assertMatches((await fitted(files, { rabbit_failover: 'fast' })).reasons, /sets net_ticktime to 120/);
  });

  it('is still an error if the inventory asks for it', async () => {
    const small = await fitted({ [SPACE]: onB(space(5), space(50)) }, { rabbit_config_disk_reserve: 0.6 });
    assertMatches(small.reasons, /^b: disk_free_limit\.relative = 0\.6/);
    const foreign = await fitted(origin('foreign'), { rabbit_config_private_ports: true });
    assertMatches(foreign.reasons, /was not written by ts-play/);
  });
});
