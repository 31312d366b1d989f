import assert from 'node:assert/strict';
import { type RoleHost, type StepContext, secret } from '../../../lib/index.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/config.ts';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { answer, context, defaultsOf, known, running } from '../domain/rabbitmq/nodes.ts';
import { isNotForAddresses } from './cluster.ts';

const { definition } = rabbitConfig;
const nodes = { a: running('a'), b: running('b'), c: running('c') };
/** The members of one cluster. */
const nodesOf = (names: readonly string[]) =>
  Object.fromEntries(
    names.map((name) => [name, running(name, { members: names.map((each) => `rabbit@${each}`) })]),
  );
/** The watchdog has its own spec. */
const host = (name: string, vars: Partial<Vars>): RoleHost<Vars> => ({
  ...known(name, '192.0.2.11', { rabbit_watchdog: false, ...vars }),
  vars: { ...(defaultsOf(definition.vars.properties) as unknown as Vars), ...vars },
});

async function step(
  index: number,
  vars: Partial<Vars>,
  rest: Partial<StepContext<Vars>> = {},
  names: readonly string[] = ['a', 'b'],
  answers: Readonly<Record<string, Snapshot>> = nodes,
) {
  const hosts = names.map((name) => host(name, vars));
  const asked = context(hosts, answers, rest);
  const ask = asked.context.query;
  const layout = await definition.steps[index]?.({
    ...asked.context,
    query: (names, question) =>
      question.name !== 'state of the broker'
        ? Promise.resolve(
            new Map(names.map(({ name }) => [name, question.parse({ code: 0, stdout: '', stderr: '' })])),
          )
        : ask(names, question),
  });
  assert.ok(layout);
  return hosts.map((each) =>
    layout(each)
      .map(({ title }) => title)
      .filter(isNotForAddresses),
  );
}

const KEPT = { rabbit_config_keep: ['/etc/rabbitmq/rabbitmq.conf'] } as const;

describe('the role rabbit-config', () => {
  it('does nothing for two brokers that keep their rabbitmq.conf', async () => {
    const query = () => Promise.reject(new Error('asked'));
    for (const index of [0, 5]) assert.deepEqual(await step(index, {}, { query }), [[], []]);
    for (const index of [1, 2, 3, 4]) assert.deepEqual(await step(index, KEPT), [[], []]);
  });

  it('creates the folder before advanced.config, also without rabbitmq.conf', async () => {
    const [titles] = await step(1, { ...KEPT, rabbit_config_advanced: secret('[].') });
    assert.deepEqual(titles, ['directory /etc/rabbitmq', 'file /etc/rabbitmq/advanced.config']);
  });

  const file = 'file /etc/rabbitmq/rabbitmq.conf';
  const dropIn = ['directory /etc/rabbitmq/conf.d', 'file /etc/rabbitmq/conf.d/50-ts-play-partitions.conf'];
  const runs = (handling: string) => `broker runs with cluster_partition_handling ${handling}`;

  it('sets pause_minority for three brokers, without touching a kept rabbitmq.conf', async () => {
    const names = ['a', 'b', 'c'];
    const [titles = [], ...rest] = await step(1, KEPT, {}, names);
    assert.deepEqual(titles.slice(0, 3), [...dropIn, runs('pause_minority')]);
    assert.doesNotMatch(titles.join(), /rabbitmq\.conf/);
    assert.deepEqual(rest, [titles, titles]);
    const limited = { playHosts: names.map((name) => known(name, '192.0.2.11')) };
    const cluster = nodesOf(names);
    assert.deepEqual(
      await step(1, KEPT, limited, ['a', 'b'], cluster),
      [titles, titles],
      'also with a limit',
    );
    const others = ['directory /etc/rabbitmq', file, ...titles];
    assert.deepEqual((await step(1, { rabbit_config_listeners: ['5672'] }, {}, names))[2], others);
  });

  it('counts the brokers of the cluster, not the hosts of the inventory', async () => {
    const listed = { playHosts: ['a', 'b', 'c'].map((name) => known(name, '192.0.2.11')) };
    const pair = nodesOf(['a', 'b']);
    assert.deepEqual(await step(1, KEPT, listed, ['a', 'b'], pair), [[], []], 'the third is not built');
    const [third] = await step(1, KEPT, listed, ['c'], { ...pair, c: running('c') });
    assert.ok(third?.includes(runs('pause_minority')), 'it joins');
  });

  it('leaves out partition handling for a broker that ignores it', async () => {
    const khepri = { version: '4.3.0', partitionHandling: 'ignore' };
    const query: StepContext<Vars>['query'] = async (of, question) =>
      new Map(
        of.map(({ name }) => [
          name,
          question.parse(
            question.name === 'state of the broker'
              ? answer(running(name, khepri))
              : { code: 0, stdout: '', stderr: '' },
          ),
        ]),
      );
    const hosts = ['a', 'b', 'c'].map((name) => host(name, KEPT));
    const layout = await definition.steps[1]?.({ ...context(hosts, {}).context, query });
    assert.deepEqual(
      hosts.map((each) => layout?.(each)),
      [[], [], []],
    );
  });

  it('writes the file, and does not restart a stopped broker', async () => {
    const vars = { rabbit_config_partition_handling: 'autoheal' } as const;
    const titles = ['directory /etc/rabbitmq', file, runs('autoheal')];
    assert.deepEqual(await step(1, vars), [titles, titles]);
    assert.deepEqual(await step(3, vars), [[], []]);
  });

  it('prepares brokers for peer discovery first, and joins them last', async () => {
    const vars = { rabbit_config_peer_discovery: 'classic_config' } as const;
    assert.deepEqual(await step(0, vars), [
      ['broker ready for peer discovery'],
      ['broker ready for peer discovery'],
    ]);
    assert.deepEqual((await step(5, vars))[1], ['joined rabbit@a by peer discovery']);
  });
});
