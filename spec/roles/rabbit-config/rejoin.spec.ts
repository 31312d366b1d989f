import assert from 'node:assert/strict';
import { parseInventory } from '../../../lib/inventory/load.ts';
import { layOut } from '../../../lib/testing/index.ts';
import { definitionsOf, variableOf } from '../../../roles/domain/rabbitmq/erlang/program.ts';
import { askBroker, type Live } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { WatchdogOptions } from '../../../roles/domain/settings/watchdog.ts';
import { watchdogType } from '../../../roles/rabbit-config/failover/watchdog.ts';
import { rabbitConfig, rabbitPartitions } from '../../../roles/rabbit-config/index.ts';
import { askPartitionFiles } from '../../../roles/rabbit-config/partition-files.ts';
import { CONF, FAILOVER } from '../../../roles/rabbit-config/paths.ts';
import { erl } from '../domain/rabbitmq/erlang/erl.ts';
import { answer, down, running } from '../domain/rabbitmq/nodes.ts';
import { argumentsOf as argumentsOfTask } from '../scene.ts';

const MODEL = {
  vhost: '/',
  policy: 'ha-all',
  companion: 'ha-all-dead-letters',
  noLimit: 'ha-all-no-limit',
  pattern: '.*',
  copy: 'ha-all-fallback',
  priority: -100,
  isTyped: true,
};
const OPTIONS = { partitions: true, peers: [], silent: 8, exclusive: 2, model: MODEL } as const;

interface Cluster {
  readonly names?: readonly string[];
  readonly vars?: object;
  readonly files?: string;
  readonly version?: string;
}

/** What a role does about the watchdog: `with` or `without` the loop, `removed`, or nothing. */
async function loopOf(
  { names = ['a', 'b', 'c'], vars = {}, files = '', version = '3.10.8' }: Cluster,
  role = rabbitConfig(),
) {
  const hosts = Object.fromEntries(names.map((name) => [name, {}]));
  const members = names.map((name) => `rabbit@${name}`);
  const all = { rabbit_failover: 'standard', ...vars };
  const { tasks } = await layOut(role, {
    inventory: parseInventory(JSON.stringify({ brokers: { vars: all, hosts } }), 'hosts.yml'),
    hosts: 'brokers',
    answer: (host, { name }) =>
      name === askBroker.name
        ? answer(running(host, { members, version }))
        : { code: 0, stderr: '', stdout: name === askPartitionFiles.name ? files : '' },
  });
  const task = tasks['b']?.find(({ type }) => type === watchdogType.name);
  if (task === undefined) return undefined;
  const { options } = argumentsOfTask<{ readonly options?: WatchdogOptions }>(task);
  if (options === undefined) return 'removed';
  return options.partitions ? 'with' : 'without';
}

describe('the rejoin loop @ci', () => {
  const handling = (value: string) => ({ rabbit_config_partition_handling: value });
  const operators = `other=pause_minority ${CONF}`;
  const installed = 'ours=pause_minority\nrejoin=yes';

  it('is installed wherever pause_minority is set', async () => {
    assert.equal(await loopOf({}), 'with');
    assert.equal(await loopOf({ vars: handling('pause_minority') }), 'with');
    assert.equal(await loopOf({ files: 'env=/opt/env.conf' }), 'with');
    assert.equal(await loopOf({ vars: handling('autoheal') }), 'without');
    assert.equal(await loopOf({ names: ['a', 'b'] }), 'without');
    assert.equal(await loopOf({ version: '4.3.0' }), 'without');
  });

  it('goes away with that setting, also after a scale-in', async () => {
    assert.equal(await loopOf({ vars: handling('ignore'), files: installed }), 'without');
    assert.equal(await loopOf({ names: ['a', 'b'], files: installed }, rabbitPartitions()), 'without');
  });

  it('stays as it is in an adopted cluster', async () => {
    const keep = handling('keep');
    const fast = { ...keep, rabbit_failover: 'fast' };
    assert.equal(await loopOf({ vars: keep, files: operators }), 'without');
    assert.equal(await loopOf({ vars: keep, files: installed }), 'with');
    assert.equal(await loopOf({ vars: fast, files: `${installed}\ntick=3 ${FAILOVER}` }), 'with');
    assert.equal(await loopOf({ vars: fast, files: operators }), 'with');
  });

  it('is removed by rabbit_watchdog: false, whatever else is set', async () => {
    const off = { rabbit_watchdog: false };
    assert.equal(await loopOf({ vars: off }), undefined);
    for (const files of [installed, 'watchdog=yes partitions'])
      for (const more of [{}, handling('keep'), { rabbit_failover: 'fast' }])
        assert.equal(await loopOf({ vars: { ...off, ...more }, files }), 'removed');
  });

  const changes = (live: Partial<Live>, runs: boolean, silent = 8) =>
    watchdogType
      .diff(running('a', live), runs ? { options: { ...OPTIONS, silent } } : {}, [])
      .map(({ from, to }) => `${from} ${to}`);

  it('replaces a watchdog with another version or other options in a running broker', () => {
    const version = /^none (\w{12})$/.exec(changes({}, true).join())?.[1] ?? assert.fail();
    assert.deepEqual(changes({ watchdog: 'first' }, true), [`first ${version}`]);
    assert.deepEqual(changes({ watchdog: 'first' }, false), ['first none']);
    assert.deepEqual(changes({ watchdog: null }, false), []);
    assert.deepEqual(changes({ watchdog: version }, true), []);
    assert.equal(changes({ watchdog: version }, true, 9).length, 1);
    assert.deepEqual(watchdogType.diff(down('a'), { options: OPTIONS }, []), []);
  });

  it('is not started in a split cluster, whose messages it would discard', () => {
    assert.deepEqual(changes({ rejoinLoop: null, partitions: ['rabbit@b'] }, true), []);
  });

  it('restarts only a node that a majority has left, and not one whose peer a thawing node still counts', () => {
    const id = 'rejoin_loop:has_majority';
    // What another node sees, what this node sees, and the members.
    const cases = {
      '[b, c], [Me], [Me, b, c]': true,
      '[c, d, e], [Me, b], [Me, b, c, d, e]': true,
      '[c], [Me, b], [Me, b, c]': false,
      '[b, c], [Me, b], [Me, b, c]': false,
      '[b, c, d, e], [Me, b, c], [Me, b, c, d, e]': false,
      '[Me, b, c], [Me], [Me, b, c]': false,
      '[c, d], [Me, b], [Me, b, c, d]': false,
    };
    const calls = Object.keys(cases).map((args) => `${variableOf(id)}(${args})`);
    const said = erl('-eval', `${definitionsOf([id])}Me = node(), io:format("~0p", [[${calls}]]), halt().`);
    assert.deepEqual(JSON.parse(said), Object.values(cases));
  });

  it("notices when Erlang's global name server never finishes its synchronization", () => {
    const id = 'rejoin_loop:is_sync_stuck';
    const isStuck = variableOf(id);
    const steps = `Before = ${isStuck}(60000), sys:suspend(global_name_server), After = ${isStuck}(100)`;
    const said = erl('-eval', `${definitionsOf([id])}${steps}, io:format("~0p", [[Before, After]]), halt().`);
    assert.deepEqual(JSON.parse(said), [false, true]);
  });
});
