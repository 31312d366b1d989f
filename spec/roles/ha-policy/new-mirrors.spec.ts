import assert from 'node:assert/strict';
import { entryOf, FORMAT } from '../../../roles/domain/ownership/recording.ts';
import type { Live, Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import { policySettings, type Vars } from '../../../roles/domain/settings/rabbitmq/policy.ts';
import { haPolicy } from '../../../roles/ha-policy/index.ts';
import { wantedMirrors } from '../../../roles/ha-policy/new-mirrors.ts';
import { down, running } from '../domain/rabbitmq/nodes.ts';
import { hostsWith, scene, titlesOf } from '../scene.ts';

const BOTH = ['rabbit@a', 'rabbit@b'];
const POLICY = { vhost: '/', name: 'ha-all', pattern: '.*', priority: 0, applyTo: 'queues' };
const MIRRORING = { policies: [{ ...POLICY, definition: { 'ha-mode': 'all' } }] };
const MADE = { format: FORMAT, things: [entryOf({ what: 'policy', vhost: '/', name: 'ha-all' })] };

const empty = (host: string) => down(host, [], 0, false);
const cluster = (changed: Partial<Live> = {}) =>
  ['a', 'b'].map((host) => running(host, { members: BOTH, ...changed }));

function brokers(nodes: readonly Snapshot[], vars: object = {}, offered = '3.10.8-1.1') {
  const hosts = hostsWith<Vars>(
    policySettings,
    nodes.map(() => vars),
  );
  return scene(hosts, {
    'state of the broker': (host) => nodes.find(({ node }) => node === `rabbit@${host}`),
    'installation of rabbitmq-server': `Inst rabbitmq-server (${offered} Debian [all])`,
  });
}

const reasons = async (...args: Parameters<typeof brokers>) =>
  (await wantedMirrors.check(brokers(...args).gate)).join('\n');

describe('the first mirroring policy of a cluster', () => {
  const fresh = [empty('a'), empty('b')];

  it('is refused in the preflight, with the lines that answer', async () => {
    assert.ok(haPolicy.definition.gates?.includes(wantedMirrors));
    const text = await reasons(fresh);
    assert.match(text, /^RabbitMQ 3\.10\.8 would get mirrored queues/);
    assert.match(text, /quorum queues, set rabbit_source: \{ upstream: true, series: '4\.\d' \}/);
    assert.match(text, /\n# group_vars\/brokers\.yml\nha_policy_replication: mirrored$/);
  });

  for (const [what, nodes, vars] of [
    ['one host', [empty('a')]],
    ['an old upstream series', fresh, { rabbit_source: { upstream: true, series: '3.13' } }],
    ['a first run that has started one broker', [running('a'), empty('b')]],
    ['a first run whose brokers were stopped before they joined', [down('a', ['rabbit@a']), down('b')]],
    ['a first run that has joined the brokers', cluster()],
    ['the same with a stopped member', [running('a', { members: BOTH }), down('b', BOTH)]],
    ['a cluster that had quorum queues', cluster({ policies: [{ ...POLICY, definition: {} }], made: MADE })],
  ] as const)
    it(`needs the line for ${what}`, async () => {
      assert.match(await reasons(nodes, vars), /ha_policy_replication: mirrored/);
    });

  for (const [what, nodes, vars, offered] of [
    ['an inventory that has it', fresh, { ha_policy_replication: 'mirrored' }],
    ['quorum queues', fresh, { ha_policy_replication: 'quorum' }],
    ['policies that are kept', fresh, { ha_policy_mode: 'keep' }],
    ['a package of RabbitMQ 4', fresh, {}, '4.0.5-6'],
    ['the upstream packages', fresh, { rabbit_source: { upstream: true } }],
    ['a mirrored cluster', cluster(MIRRORING)],
    ['a mirrored cluster with new hosts', [running('a'), empty('b'), running('c', MIRRORING)]],
    ['a stopped cluster with a new host', [down('a', BOTH), down('b', BOTH), running('c')]],
    ['a single stopped broker', [down('a', ['rabbit@a'])]],
    ['a cluster whose policy someone has deleted', cluster({ made: MADE })],
    ['a migrated cluster', cluster({ migrated: ['/'] })],
  ] as const)
    it(`needs no line for ${what}`, async () => {
      assert.equal(await reasons(nodes, vars, offered), '');
    });

  it('is refused by its step if the brokers were stopped during the preflight', async () => {
    const [setPolicy] = haPolicy.definition.steps;
    await assert.rejects(brokers(cluster()).tasksOf(setPolicy), /3\.10\.8 would get mirrored queues/);
    const tasks = await brokers(cluster(), { ha_policy_replication: 'mirrored' }).tasksOf(setPolicy);
    assert.ok(titlesOf(tasks).includes('policy ha-all on /'));
  });
});
