import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NoVars, PlayError, RoleHost } from '../../../../../lib/index.ts';
import { clusterProblems, lossOf, risksOfDrain } from '../../../../../roles/domain/rabbitmq/health/safety.ts';
import { completeCluster, oneCluster } from '../../../../../roles/domain/rabbitmq/membership/one-cluster.ts';
import { printSettings } from '../../../../../roles/domain/rabbitmq/node/config-files.ts';
import { readStates, stateRefusals } from '../../../../../roles/domain/rabbitmq/states/read.ts';
import { askStartConditions } from '../../../../../roles/domain/rabbitmq/states/start-conditions.ts';
import { rabbitStart } from '../../../../../roles/operations/rabbit-start/index.ts';
import { reply } from '../../../scene.ts';
import { context, down, known } from '../nodes.ts';
import { a, b, c, health, queue } from '../views.ts';
import {
  CLUSTERS,
  type Cluster,
  HOSTS,
  member,
  nodesOf,
  paused,
  queryOf,
  replyOf,
  stopped,
  withoutE,
} from './clusters.ts';

const hostsWith = (vars = {}) =>
  HOSTS.map((name): RoleHost<NoVars> => ({ ...known(name, name, vars), vars: {} }));
const statesIn = async (cluster: Cluster) =>
  [...(await readStates({ query: queryOf(cluster) }, hostsWith())).values()].map(({ state }) => state);
const stateOfE = async (cluster: Cluster) => (await statesIn(cluster)).at(-1);
const allOf = (make: typeof stopped, hosts: string) =>
  Object.fromEntries([...hosts].map((host) => [host, make(host)]));
const STOPPED_LAST = { lastSeen: nodesOf('e') };

describe('the state of a broker', () => {
  it('stays serving on the larger side of a partition', async () => {
    for (const state of ['disconnected', 'stale', 'paused'] as const)
      assert.deepEqual(await statesIn(CLUSTERS[state]), [...Array(4).fill('serving'), state]);
  });

  it('is stale after a freeze, while it still lists the members that have dropped it', async () => {
    assert.deepEqual(await statesIn(withoutE(member('e'))), [...Array(4).fill('serving'), 'stale']);
  });

  it('is paused unless the start of stopped members gives it a majority', async () => {
    const e = paused('e');
    assert.equal(await stateOfE({ nodes: { ...allOf(stopped, 'abcd'), e } }), 'minority');
    assert.equal(await stateOfE({ nodes: { ...allOf(stopped, 'ab'), e } }), 'minority');
    assert.equal(await stateOfE({ nodes: { ...allOf(stopped, 'a'), e } }), 'paused');
    assert.equal(await stateOfE({ nodes: { e } }), 'paused');
    assert.equal(await stateOfE({ nodes: { ...allOf(stopped, 'abc'), d: member('d'), e } }), 'paused');
  });

  it('has no majority with exactly half of the members', async () => {
    const four = { members: nodesOf('abde'), up: nodesOf('de') };
    assert.equal(await stateOfE({ nodes: allOf((host) => member(host, four), 'de') }), 'minority');
  });

  it('stays paused beside a majority that it reaches, because only the missing member ends that pause', async () => {
    assert.equal(
      await stateOfE({ nodes: { ...allOf((host) => member(host), 'bcd'), e: paused('e', 'bcd') } }),
      'paused',
    );
  });

  it('is not forgotten by the outdated disks of stopped members', async () => {
    const nodes = { ...allOf((host) => down(host, nodesOf('abcd')), 'abcd'), e: stopped('e') };
    assert.equal(await stateOfE({ nodes }), 'stopped');
  });

  it('is unjoined if a start would make it a standalone node', async () => {
    const blank = (host: string) => down(host, [], 0, false);
    const alone = (host: string) => down(host, nodesOf(host));
    for (const make of [blank, alone]) {
      assert.deepEqual(await statesIn({ nodes: allOf(make, 'abcde') }), Array(5).fill('unjoined'));
      assert.equal(await stateOfE(withoutE(make('e'))), 'unjoined', 'a member has lost its data');
      assert.equal(await stateOfE({ nodes: { ...allOf(stopped, 'abcd'), e: make('e') } }), 'unjoined');
    }
  });

  it('is stopped if its disk may hide its membership, or has the only data', async () => {
    const { disk, ...e } = down('e', nodesOf('e'));
    assert.equal(await stateOfE(withoutE({ ...e, disk: { ...disk, khepri: true } })), 'stopped');
    assert.equal(await stateOfE({ nodes: { e: { ...e, disk } } }), 'stopped');
    const nodes = { ...allOf((host) => down(host), 'abcd'), e: down('e', nodesOf('e'), 2) };
    assert.deepEqual(await statesIn({ nodes }), [...Array(4).fill('unjoined'), 'stopped']);
  });

  it('prevents nothing if it is silent, but its peers see it running', async () => {
    const refusals = async (cluster: Cluster) =>
      stateRefusals(await readStates({ query: queryOf(cluster) }, hostsWith()), () => 'drain').length;
    const seen = { nodes: { ...CLUSTERS.silent.nodes, a: member('a') } };
    assert.deepEqual([await refusals(CLUSTERS.silent), await refusals(seen)], [1, 0]);
  });

  it('is booting once a paused broker reaches all members', async () => {
    assert.equal(await stateOfE(withoutE(paused('e', 'abcd'))), 'booting');
  });

  it('is isolated only if its start would open a minority that pause_minority should close', async () => {
    const alone = (conditions: NonNullable<Cluster['conditions']>) =>
      stateOfE({ nodes: { e: stopped('e') }, conditions });
    assert.equal(await alone(STOPPED_LAST), 'isolated');
    assert.equal(await alone({}), 'stopped', 'it waits for the others');
    assert.equal(await alone({ ...STOPPED_LAST, pausesMinority: false }), 'stopped');
    assert.equal(await alone({ ...STOPPED_LAST, hasStoppedLast: true }), 'stopped');
    assert.equal(await alone({ ...STOPPED_LAST, isForced: true }), 'stopped');
    assert.equal(await stateOfE({ nodes: allOf(stopped, 'abe'), conditions: STOPPED_LAST }), 'stopped');
    assert.equal(await stateOfE({ ...withoutE(stopped('e')), conditions: STOPPED_LAST }), 'stopped');
  });

  it('is offline beside the other one of two brokers on Mnesia', async () => {
    const members = nodesOf('ae');
    const nodes = { a: member('a', { members, up: nodesOf('a') }), e: down('e', members) };
    const states = await statesIn({ nodes, conditions: { isKeptStopped: true } });
    assert.deepEqual([states[0], states[4]], ['serving', 'offline']);
  });

  it('is neither offline nor full if the others need it for a majority', async () => {
    const nodes = { ...allOf(stopped, 'cde'), ...allOf((host) => member(host, { up: nodesOf('ab') }), 'ab') };
    assert.equal(await stateOfE({ nodes, conditions: { isKeptStopped: true, isFull: true } }), 'stopped');
  });
});

describe('the conditions for a start', () => {
  const conditions = (stdout: string) => askStartConditions(a, [a, b]).parse(reply(stdout));
  const DISK = '/dev/sda 9000 8000 1000 89% /\nMemTotal: 2000 kB\n';

  it('compare the free space with the limit in effect', () => {
    const isFull = (settings: string) => conditions(DISK + settings).isFull;
    assert.equal(isFull(''), true);
    assert.equal(isFull('disk_free_limit.relative=0.4'), false);
    assert.equal(isFull('disk_free_limit.relative=0.6'), true);
    assert.equal(isFull('disk_free_limit.absolute=1MB\ndisk_free_limit.relative=0.6'), false);
    assert.equal(conditions('').isFull, false, 'the free space is unknown');
  });

  it('trust only a record of a stop that has all members, and this one last', () => {
    const hasStoppedLast = (...order: string[]) =>
      conditions(`order=${JSON.stringify({ order })}`).hasStoppedLast;
    assert.deepEqual([hasStoppedLast(b, a), hasStoppedLast(a, b), hasStoppedLast(a)], [true, false, false]);
  });

  it('take the last value from the configuration files', () => {
    const prefix = mkdtempSync(join(tmpdir(), 'ts-play-settings-'));
    const write = (name: string, text: string) => writeFileSync(join(prefix, 'etc/rabbitmq', name), text);
    const script = `set_read=yes broker_prefix=${prefix}\n${printSettings('cluster_partition_handling')}`;
    const pauses = () => conditions(execFileSync('sh', { input: script, encoding: 'utf8' })).pausesMinority;
    mkdirSync(join(prefix, 'etc/rabbitmq/conf.d'), { recursive: true });
    try {
      assert.equal(pauses(), false);
      write('rabbitmq.conf', "  cluster_partition_handling = 'pause_minority' # three brokers\n");
      assert.equal(pauses(), true);
      write(
        'conf.d/own.conf',
        'cluster_partition_handling=ignore\n# cluster_partition_handling = pause_minority',
      );
      assert.equal(pauses(), false);
      write('advanced.config', '[{rabbit, [{cluster_partition_handling,\n pause_minority}]}].');
      assert.equal(pauses(), true);
    } finally {
      rmSync(prefix, { recursive: true });
    }
  });
});

describe('the start of a minority', () => {
  async function start(cluster: Cluster, without?: string) {
    const playHosts = hostsWith();
    const hosts = playHosts.filter(({ name }) => name in cluster.nodes);
    const made = context(hosts, {}, { playHosts, query: queryOf(cluster) });
    const layout = await rabbitStart(without ? { without } : {}).steps[1]?.(made.context);
    return { types: hosts.flatMap((host) => layout?.(host) ?? []).map(({ type }) => type), ...made };
  }
  const ALONE = { nodes: { e: paused('e') } };

  it('is forced by --without with all missing hosts, in a new Erlang VM', async () => {
    const { types, warnings } = await start(ALONE, 'a,b,c,d');
    assert.deepEqual(types, ['rabbit-stopped', 'rabbit-begun']);
    assert.match(warnings[0] ?? '', /^e starts without a majority/);
    assert.deepEqual(
      (await start({ nodes: { e: stopped('e') }, conditions: STOPPED_LAST }, 'a,b,c,d')).types,
      ['rabbit-begun'],
    );
  });

  it('is refused if --without lacks a host', async () => {
    for (const without of [undefined, 'a,b,c'])
      await assert.rejects(start(ALONE, without), ({ next }: PlayError) =>
        /--without a,b,c,d;/.test(next ?? ''),
      );
  });

  it('is refused if the missing brokers are known to run', async () => {
    await assert.rejects(start(CLUSTERS.paused, 'a,b,c,d'), ({ why }: PlayError) =>
      /can't be forced/.test(why ?? ''),
    );
  });

  it('is left to the paused broker itself when its peers start', async () => {
    const e = paused('e');
    const { context: run } = await start({ nodes: { ...allOf(stopped, 'abcd'), e } });
    const [task] = (await rabbitStart({}).steps[1]?.(run))?.(run.hosts[4] as RoleHost<NoVars>) ?? [];
    assert.deepEqual(task?.assess(replyOf(e), []).changes, []);
  });

  it('does not include a broker that has never joined', async () => {
    const { context: run, warnings } = await start(CLUSTERS.unjoined);
    assert.deepEqual((await rabbitStart({}).steps[1]?.(run))?.(run.hosts[4] as RoleHost<NoVars>), []);
    assert.match(warnings.join(), /e does not run, and is not a member of a cluster: run ts-play site\.ts/);
    await assert.rejects(start({ nodes: allOf((host) => down(host), 'abcde') }), {
      next: 'run ts-play site.ts',
    });
  });

  const gateOf = (cluster: Cluster, vars: object, roles: string[], gate = oneCluster[1]) => {
    const hosts = hostsWith(vars);
    return gate?.check({
      ...context(hosts, {}, { query: queryOf(cluster) }).context,
      moment: 'before',
      next: hosts,
      roles,
    });
  };

  it('is left to site.ts for a member that has lost its disk', async () => {
    const reasons = await gateOf(withoutE(down('e', [], 0, false)), {}, ['ha-policy'], completeCluster[0]);
    assert.match(String(reasons), /site\.ts -i INVENTORY joins it again/);
  });

  it('is refused by each role, also with rabbit_allow_partial and while no broker runs', async () => {
    for (const role of ['erlang-cookie', 'rabbit-config', 'rabbit-join'])
      assert.match(
        String(await gateOf(ALONE, { rabbit_allow_partial: true }, [role])),
        /^the broker of e is paused/,
      );
    assert.match(String(await gateOf(ALONE, {}, ['ha-policy'], completeCluster[0])), /is paused/);
  });

  it('does not keep site.ts from lowering the limit of a full disk', async () => {
    const withLimit = (limit: string) => ({ rabbit_config_settings: { 'disk_free_limit.absolute': limit } });
    const roles = ['rabbit-config', 'rabbit-join'];
    assert.deepEqual(await gateOf(CLUSTERS.full, withLimit('1MB'), roles), []);
    assert.match(String(await gateOf(CLUSTERS.full, withLimit('2MB'), roles)), /data disk is full/);
    assert.match(String(await gateOf(CLUSTERS.full, withLimit('1MB'), roles.slice(1))), /data disk is full/);
  });

  it('does not keep site.ts from opening the ports that it manages', async () => {
    assert.deepEqual(await gateOf(CLUSTERS.paused, { rabbit_firewall: 'manage' }, ['rabbit-join']), []);
    assert.match(
      String(await gateOf(CLUSTERS.paused, { rabbit_firewall: 'manage' }, ['rabbit-config'])),
      /is paused/,
    );
  });
});

describe('a gate for a broker that leaves service', () => {
  const alarm = (node: string) => health({ alarms: [{ what: 'disk', node }] });

  it("ignores that broker's alarm, but no other", () => {
    assert.deepEqual(risksOfDrain(alarm(c), c), []);
    assert.deepEqual(risksOfDrain(alarm(b), c), [`${b} has an alarm: disk`]);
    assert.deepEqual(clusterProblems([health({ partitions: [c] })], [c]), []);
  });

  it('counts no loss for a broker that is down already', () => {
    const queues = [queue({ type: 'classic', members: [b, c], online: [] })];
    assert.deepEqual(risksOfDrain(health({ up: [a, b], queues }), c), []);
    assert.match(risksOfDrain(health({ queues }), c).join(), /no synchronised mirror/);
  });

  it('does not promise new members to a queue without a majority', () => {
    const five = { members: nodesOf('abcde'), up: nodesOf('abcde') };
    const reason = (hosts: string, online: string) =>
      lossOf(
        health({ ...five, queues: [queue({ members: nodesOf(hosts), online: nodesOf(online), target: 5 })] }),
        [a],
      ).join();
    assert.match(reason('abd', 'ab'), /site\.ts adds them/);
    assert.match(reason('ade', 'a'), /it is unavailable until/);
  });

  it('believes the running brokers', () => {
    const idle = health({ running: false, up: [a, b, c] });
    assert.deepEqual(clusterProblems([idle, health({ node: b, up: [b, c] })]), [`${a} is down`]);
  });
});
