import assert from 'node:assert/strict';
import { type PlayError, type RoleHost, type StepContext, secret } from '../../../lib/index.ts';
import { Handoffs, handoffContext } from '../../../lib/run/prepare/steps/handoffs.ts';
import type { Snapshot } from '../../../roles/domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../../../roles/domain/settings/rabbitmq/join.ts';
import { rabbitJoin } from '../../../roles/rabbit-join/index.ts';
import { possibleType } from '../../../roles/rabbit-join/join.ts';
import { context, defaultsOf, down, known, running } from '../domain/rabbitmq/nodes.ts';

const { definition } = rabbitJoin;
// The steps between the first two restart brokers for a new limit of open files.
const [start, , , , join, configure] = definition.steps;
const stepsWithTasks = [start, join, configure];

function host(name: string, vars: Partial<Vars> = {}, address = '192.0.2.11'): RoleHost<Vars> {
  const defaults = defaultsOf(definition.vars.properties) as unknown as Vars;
  return {
    ...known(name, address, vars),
    vars: { ...defaults, rabbit_admin_password: secret('x'), ...vars },
  };
}

const [a, b, c] = ['rabbit@a', 'rabbit@b', 'rabbit@c'];
const three = [host('a'), host('b', { rabbit_node_type: 'ram' }), host('c')];
const WITH_DNS = { rabbit_hosts_entries: false };
const fresh = { a: running('a'), b: running('b'), c: running('c') };
const joined = { members: [a, b, c], up: [a, b, c] };
const cluster = { a: running('a', joined), b: running('b', joined), c: running('c', joined) };

/** The titles of a step's tasks, by host. */
async function step(
  index: number,
  hosts: readonly RoleHost<Vars>[],
  nodes: Readonly<Record<string, Snapshot>>,
  rest: Partial<StepContext<Vars>> = {},
) {
  const asked = context(hosts, nodes, {
    playHosts: three.map((each) => hosts.find(({ name }) => name === each.name) ?? each),
    ...rest,
  });
  const layout = await stepsWithTasks[index]?.(asked.context);
  assert.ok(layout);
  const titles = Object.fromEntries(
    hosts.map((each) => [each.name, layout(each).map(({ title }) => title)] as const),
  );
  return { titles, warnings: asked.warnings };
}

describe('a ram node', () => {
  const onKhepri = (node: Snapshot): Snapshot => ({ ...node, disk: { ...node.disk, khepri: true } });

  it('is possible with Mnesia, and becomes a disc node with Khepri, in every version', () => {
    for (const version of ['3.10.8', '4.0.5', '4.2.9']) {
      assert.equal(possibleType('ram', running('a', { version })), 'ram');
      assert.equal(possibleType('ram', onKhepri(running('a', { version }))), 'disc');
    }
    assert.equal(possibleType('disc', fresh.a), 'disc');
    assert.equal(possibleType('ram', onKhepri(down('a'))), 'disc');
  });

  it('causes a warning if the cluster has none', async () => {
    const nodes = { a: onKhepri(fresh.a), b: onKhepri(fresh.b), c: onKhepri(fresh.c) };
    const { warnings } = await step(1, three, nodes);
    assert.deepEqual(warnings, [
      'b becomes a disc node: the cluster keeps its metadata in Khepri, which has no ram nodes',
    ]);
    assert.deepEqual((await step(1, three, fresh)).warnings, []);
  });
});

describe('the validation of rabbit-join', () => {
  const validate = (hosts: readonly RoleHost<Vars>[], playHosts = hosts) =>
    definition.validate?.(hosts, { playHosts, group: () => [] });

  it('accepts valid variables', () => {
    validate(three);
    validate([three[1] ?? host('b')], three);
    validate([host('a', { rabbit_hosts_entries: true })]);
    validate([host('a', { rabbit_hosts_entries: true }, 'mq1.example.org')]);
  });

  it('refuses invalid variables', () => {
    const ram = { rabbit_node_type: 'ram' } as const;
    assert.throws(() => validate([host('a', ram), host('b', ram)]), /at least one must be a disc node/);
    assert.throws(() => validate([host('a', { rabbit_seed: 'x' })]), /x is not a host of this play/);
    assert.throws(
      () => validate([host('a', { rabbit_allow_data_loss: ['y'] })]),
      /y is not a host of this play/,
    );
    assert.throws(
      () => validate([host('a'), host('b', { ...ram, rabbit_seed: 'b' })].reverse()),
      /only a disc node can be the seed node/,
    );
    for (const password of [' x', 'x ', 'x\ny', 'x\n']) {
      assert.throws(
        () => validate([host('a', { rabbit_admin_password: secret(password) })]),
        /begins or ends with whitespace/,
      );
    }
  });
});

describe('the first step of rabbit-join', () => {
  it('installs the package, checks host names, and starts the broker', async () => {
    const hosts = ['a', 'b', 'c'].map((name) => host(name, WITH_DNS));
    const { titles } = await step(0, hosts, fresh, { playHosts: hosts });
    assert.deepEqual(titles['c'], [
      'package rabbitmq-server',
      'release series of RabbitMQ and Erlang',
      'directory /etc/needrestart/conf.d',
      'file /etc/apt/apt.conf.d/52ts-play-rabbitmq',
      'file /etc/needrestart/conf.d/ts-play-rabbitmq.conf',
      'check that a resolves',
      'check that b resolves',
      'check that c resolves',
      'service rabbitmq-server started',
      'broker application running',
    ]);
  });

  it('writes host names and then checks those of the other hosts', async () => {
    const hosts = [host('a', { rabbit_hosts_entries: true }), host('b', {}, '192.0.2.12')];
    const { titles } = await step(0, hosts, fresh, { playHosts: hosts });
    assert.deepEqual(titles['a']?.slice(5, 8), [
      'line in /etc/hosts: 192.0.2.11 a',
      'line in /etc/hosts: 192.0.2.12 b',
      'check that b resolves',
    ]);
  });

  it('uses the host name of the node, not the name in the inventory', async () => {
    const hosts = [host('mq-a', WITH_DNS), host('mq-b', WITH_DNS)];
    const nodes = { 'mq-a': running('a.example.org'), 'mq-b': running('b') };
    const { titles } = await step(0, hosts, nodes, { playHosts: hosts });
    assert.equal(titles['mq-b']?.[5], 'check that a.example.org resolves');
  });

  it('leaves the start of forgotten nodes and ram nodes to the next step', async () => {
    const two = { members: [a, c], up: [a, c] };
    const ram = down('b', [a, b, c]);
    const down_ = { ...ram, disk: { ...ram.disk, disc: [a, c] } };
    for (const nodes of [
      { a: running('a', two), b: down('b', [a, b]), c: running('c', two) },
      { a: running('a', joined), b: down_, c: down('c', [a, b, c]) },
    ]) {
      const { titles } = await step(0, three, nodes);
      assert.equal(titles['b']?.at(-1), 'service rabbitmq-server');
      assert.equal(titles['c']?.at(-1), 'broker application running');
    }
  });

  it('refuses two hosts with the same node name', async () => {
    await assert.rejects(
      step(0, three, { a: running('x'), b: running('b'), c: running('x') }),
      /a and c are both rabbit@x/,
    );
  });

  it('warns in check mode about a broker that does not answer', async () => {
    const nodes = { ...cluster, c: { ...down('c', [a, b, c]), unit: 'active' } };
    const { warnings } = await step(0, three, nodes, { check: true });
    assert.deepEqual(warnings.length, 1);
    assert.match(warnings[0] ?? '', /the broker of c does not answer/);
  });
});

describe('the second step of rabbit-join', () => {
  const seed = async (...args: Parameters<typeof step> extends [number, ...infer R] ? R : never) => {
    const { titles, warnings } = await step(1, ...args);
    return { seed: Object.values(titles)[0]?.[0]?.replace('member of the cluster of ', ''), warnings };
  };

  it('joins the host in rabbit_seed, else the first disc node', async () => {
    assert.equal((await seed(three, fresh)).seed, a);
    assert.equal((await seed([host('a', { rabbit_seed: 'c' }), host('c')], fresh)).seed, c);
    const ramFirst = [host('a', { rabbit_node_type: 'ram' }), host('b'), host('c')];
    assert.equal((await seed(ramFirst, fresh, { playHosts: ramFirst })).seed, b);
  });

  it('joins the existing cluster, also if the founding host lost its data', async () => {
    assert.equal((await seed(three, { ...cluster, a: running('a') })).seed, c);
    assert.equal((await seed([host('c')], { ...cluster, c: running('c') })).seed, a);
  });

  it('founds the cluster without a host that does not answer if most others do, with a warning', async () => {
    const { c: _, ...rest } = fresh;
    const found = await seed(three.slice(1), { b: fresh.b, c: fresh.c });
    assert.equal(found.seed, c);
    assert.deepEqual(found.warnings, ['a does not answer: rabbit@c is the seed node instead']);
    assert.deepEqual((await seed(three.slice(0, 2), rest)).warnings, []);
  });

  it('refuses to found a cluster if too few hosts answer', async () => {
    await assert.rejects(
      seed([host('c')], { c: fresh.c }),
      /the seed node a does not answer, and only 1 of 3 nodes do.*start a, or set another/,
    );
    // A host that is already in a cluster does not found one.
    assert.equal((await seed([host('c')], { c: cluster.c })).seed, c);
  });

  it('refuses to choose between two brokers with data', async () => {
    const two = { ...fresh, a: running('a', { queues: 1 }), c: running('c', { exchanges: 1 }) };
    for (const index of [0, 1]) {
      await assert.rejects(
        step(index, three, two),
        (error: PlayError) =>
          /a \(.*1 queue\) and c \(.*1 exchange\)/.test(error.what) &&
          /rabbit_seed: a or/.test(error.next ?? ''),
      );
    }
    const named = [host('a', { rabbit_seed: 'c' }), host('c', { rabbit_seed: 'c' })];
    assert.equal((await seed(named, two)).seed, c);
  });

  it('refuses to found a cluster while a broker with data is stopped', async () => {
    await assert.rejects(
      seed(three.slice(1), { ...fresh, a: down('a', [a], 3) }),
      /seed node a \(not running, with 3 queues on disk\) is stopped/,
    );
  });

  it('uses the same founding node in all steps', async () => {
    const play = handoffContext(new Handoffs());
    const adopted = { ...fresh, c: running('c', { queues: 1 }) };
    assert.equal((await step(1, three, adopted, play)).titles['a']?.[0], `member of the cluster of ${c}`);
    const { titles } = await step(2, three, cluster, play);
    assert.ok(titles['c']?.includes('broker user admin present'));
    assert.ok(!titles['a']?.includes('broker user admin present'));
  });

  it('skips an empty founding node that failed to start', async () => {
    const found = await seed(three.slice(1), { ...fresh, a: down('a', [a]) });
    assert.equal(found.seed, c);
  });

  it('warns about a network partition', async () => {
    const torn = running('a', { ...joined, partitions: [c] });
    assert.match((await seed(three, { ...cluster, a: torn })).warnings[0] ?? '', /partition: rabbit@c/);
  });
});

describe('the third step of rabbit-join', () => {
  const CLUSTER = ['cluster name prod', 'broker user admin present', 'broker user guest absent'];
  const named = three.map(({ name, vars }) => host(name, { ...vars, rabbit_cluster_name: 'prod' }));

  it('manages plugins on every node, and cluster settings on one', async () => {
    const { titles } = await step(2, named, cluster);
    assert.deepEqual(titles['a'], ['plugins rabbitmq_management, rabbitmq_prometheus', ...CLUSTER]);
    assert.deepEqual(titles['b'], ['plugins rabbitmq_management, rabbitmq_prometheus']);
  });

  it('keeps guest if configured, or if it is the administrator', async () => {
    for (const vars of [{ rabbit_guest: 'keep' }, { rabbit_admin_user: 'guest' }] as const) {
      const { titles } = await step(2, [host('a', vars)], cluster);
      assert.ok(!titles['a']?.includes('broker user guest absent'));
    }
  });

  it('keeps guest while clients are connected as guest, and lists their connections', async () => {
    const names = ['1', '2', '3', '4', '5', '6'].map((port) => `192.0.2.9:${port} -> 192.0.2.11:5672`);
    const used = { ...cluster, a: running('a', { ...joined, guestConnections: names }) };
    const { titles, warnings } = await step(2, three, used);
    assert.ok(!titles['a']?.includes('broker user guest absent'));
    assert.match(
      warnings.join(),
      /guest was not removed.*192\.0\.2\.9:1 -> .* and 1 more;.*rabbit_guest: keep/,
    );
  });

  it('uses a member, and in check mode never a node that would join', async () => {
    const wiped = { ...cluster, a: running('a') };
    assert.ok((await step(2, named, wiped, { check: true })).titles['c']?.includes('cluster name prod'));
    const joiner = await step(2, [host('a')], wiped, { check: true });
    assert.deepEqual(joiner.titles['a'], ['plugins rabbitmq_management, rabbitmq_prometheus']);
    assert.match(joiner.warnings[0] ?? '', /check mode can't predict/);
  });
});
