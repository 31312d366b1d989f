import assert from 'node:assert/strict';
import { rabbitConfig } from '../../../roles/rabbit-config/index.ts';
import { rabbitJoin } from '../../../roles/rabbit-join/index.ts';
import { lintPlays } from '../../lint/support.ts';

async function lint(hosts: readonly string[], vars = 'x: 1', extra: readonly string[] = []) {
  const inventory = `brokers:
  vars: { rabbit_admin_password: not-for-the-screen, ${vars} }
  hosts:
${hosts.map((ram, index) => `    mq${index + 1}: { ${ram} }`).join('\n')}
`;
  return lintPlays(
    [{ name: 'brokers', hosts: 'brokers', roles: [rabbitConfig(), rabbitJoin()] }],
    inventory,
    {
      extra,
    },
  );
}

const RAM = 'rabbit_node_type: ram';
const disc = (count: number) => Array.from({ length: count }, () => '');
const rules = async (...args: Parameters<typeof lint>) =>
  (await lint(...args)).map(({ severity, rule }) => `${severity} ${rule}`);

describe('the linter’s check of a cluster', () => {
  it('finds nothing with three disc nodes', async () => assert.deepEqual(await rules(disc(3)), []));

  it('finds clusters that do not survive the loss of a node', async () => {
    assert.deepEqual(await rules(disc(1)), ['warning one-broker']);
    assert.deepEqual(await rules(disc(2)), ['hint even-brokers']);
    for (const handling of [
      'rabbit_config_partition_handling: pause_minority',
      'rabbit_config_settings: { cluster_partition_handling: pause_minority }',
    ]) {
      assert.deepEqual(await rules(disc(2), handling), ['error even-pause-minority'], handling);
      assert.deepEqual(await rules(disc(4), handling), ['warning even-pause-minority'], handling);
      assert.deepEqual(await rules(disc(3), handling), [], handling);
    }
    assert.deepEqual(await rules(disc(4), 'rabbit_config_partition_handling: autoheal'), [
      'warning left-out-unguarded',
      'hint even-brokers',
    ]);
    const [finding] = await lint(disc(2), 'rabbit_config_partition_handling: pause_minority');
    assert.deepEqual([finding?.variable, finding?.where.line], ['rabbit_config_partition_handling', 2]);
  });

  it('explains what two brokers without a setting do in a network partition', async () => {
    assert.match(
      (await lint(disc(2)))[0]?.why ?? '',
      /if the network splits into halves .* both continue separately/,
    );
    const [autoheal] = await lint(disc(2), 'rabbit_config_partition_handling: autoheal');
    assert.doesNotMatch(autoheal?.why ?? '', /both continue/);
  });

  it('finds old TLS versions in the settings of rabbitmq.conf', async () => {
    const old =
      'rabbit_config_settings: { ssl_options.versions.1: tlsv1.2, ssl_options.versions.2: tlsv1.1 }';
    const [finding, ...others] = await lint(disc(3), old);
    assert.deepEqual([finding?.severity, finding?.rule, others], ['warning', 'tls-version-old', []]);
    assert.match(finding?.what ?? '', /: ssl_options\.versions\.2 = tlsv1\.1$/);
    assert.deepEqual(await rules(disc(3), old.replace('tlsv1.1', 'tlsv1.3')), []);
  });

  it('says when an even number of brokers is right', async () => {
    assert.match((await lint(disc(2)))[0]?.next ?? '', /use 3 brokers, unless mirrored queues/);
    assert.match((await lint(disc(4)))[0]?.next ?? '', /use 5 brokers, unless you need 4/);
  });

  it('finds ignored network partitions', async () => {
    const handling = 'rabbit_config_partition_handling: ignore';
    assert.deepEqual(await rules(disc(3), handling), ['warning partition-ignored']);
    assert.deepEqual(await rules(disc(1), handling), ['warning one-broker']);
    assert.match((await lint(disc(3), handling))[0]?.next ?? '', /pause_minority/);
    assert.deepEqual(
      await rules(disc(3), 'rabbit_config_partition_handling: keep, rabbit_failover: standard'),
      ['hint left-out-unguarded'],
    );
  });

  it('finds ram nodes', async () => {
    assert.deepEqual(await rules([...disc(2), RAM]), ['warning ram-node']);
    assert.deepEqual(await rules([...disc(1), RAM, RAM]), [
      'error single-disc-node',
      'warning ram-node',
      'warning ram-node',
    ]);
    const five = await lint([...disc(2), RAM, RAM, RAM]);
    assert.deepEqual([five[0]?.rule, five[0]?.hosts], ['ram-majority', ['mq3', 'mq4', 'mq5']]);
  });

  it('finds the user guest', async () => {
    assert.deepEqual(await rules(disc(3), 'rabbit_guest: keep'), ['warning guest-left']);
    assert.deepEqual(await rules(disc(3), 'rabbit_admin_user: guest'), ['error guest-left']);
  });

  it('finds clients that log in as guest', async () => {
    assert.deepEqual(await rules(disc(3), "url: 'amqp://guest:guest@192.0.2.200:5673'"), [
      'error guest-client',
    ]);
    assert.deepEqual(await rules(disc(3), "url: 'amqp://192.0.2.200:5673'"), ['error guest-client']);
    assert.deepEqual(await rules(disc(3), "url: 'amqp://app:pw@192.0.2.200:5673'"), []);
  });

  it('finds rabbit_allow_data_loss in the inventory', async () => {
    assert.deepEqual(await rules(disc(3), 'rabbit_allow_data_loss: [mq2]'), ['warning data-loss-allowed']);
    assert.deepEqual(await rules(disc(3), 'x: 1', ['{"rabbit_allow_data_loss": ["mq2"]}']), []);
  });

  it('never shows a secret', async () => {
    assert.doesNotMatch(
      JSON.stringify(await lint([RAM, '', ''], 'rabbit_guest: keep')),
      /not-for-the-screen/,
    );
  });
});
