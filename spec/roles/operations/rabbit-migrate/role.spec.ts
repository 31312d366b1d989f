import assert from 'node:assert/strict';
import type { GateContext, NoVars, Reply, Report, RoleHost, Task } from '../../../../lib/index.ts';
import type { ClusterState } from '../../../../roles/domain/migration/report/cluster-state.ts';
import { SILENT } from '../../../../roles/domain/rabbitmq/erlang/evaluate.ts';
import type { Snapshot } from '../../../../roles/domain/rabbitmq/node/snapshot.ts';
import { canMigrate } from '../../../../roles/operations/rabbit-migrate/gates.ts';
import { migrationPlays } from '../../../../roles/operations/rabbit-migrate/index.ts';
import { jobOf } from '../../domain/migration/job-data.ts';
import { queue } from '../../domain/migration/surveyed.ts';
import { answer, context, down, known, running } from '../../domain/rabbitmq/nodes.ts';
import { packed } from '../../domain/rabbitmq/packed.ts';

const version = '3.13.7';
const members = ['rabbit@a', 'rabbit@b'];
const brokers = (a: string, b = a) => ({
  a: running('a', { members, version: a }),
  b: running('b', { members, version: b }),
});
const hosts: readonly RoleHost<NoVars>[] = ['a', 'b'].map((name) => ({ ...known(name, name), vars: {} }));

const mirrors = {
  name: 'ha',
  pattern: '^x',
  applyTo: 'queues',
  priority: 0,
  definition: { 'ha-mode': 'all' },
};
const clusterState: ClusterState = {
  ...{ version, maxMessageSize: 1, permitted: {}, plugins: { enabled: [], available: [] }, disks: [] },
  ...{ exchanges: [], bindings: [], links: [], clients: [] },
  vhosts: ['shop', '/', 'idle', 'done'].map((name) => ({ name, largest: 0 })),
  queues: [
    queue('orders', { arguments: { 'x-queue-mode': 'lazy' } }),
    queue('replies', { exclusive: true }),
    queue('carts', { vhost: 'shop' }),
    queue('ready', { vhost: 'done', type: 'quorum' }),
  ],
  policies: [{ ...mirrors, vhost: 'idle' }],
  operatorPolicies: [{ ...mirrors, vhost: 'shop' }],
};
const progress = {
  format: 1,
  way: 'migrate-queues',
  startedAt: 'then',
  serial: 4,
  phase: 'midway',
  next: 'go on',
};

interface Cluster {
  readonly nodes?: Readonly<Record<string, Snapshot>>;
  readonly clusterState?: ClusterState | null;
  readonly progress?: object;
  readonly unfinished?: readonly object[];
  readonly notes?: readonly string[];
  /** The fact to which the brokers don't answer. */
  readonly silentAt?: string;
  /** The hosts that have not failed. */
  readonly left?: number;
  readonly check?: boolean;
}

function contextOf({ nodes = brokers(version), left = 2, check = false, ...cluster }: Cluster) {
  const reports: Report[] = [];
  const replies: Readonly<Record<string, Reply>> = {
    'the queues and clients of the cluster': packed(
      'clusterState' in cluster ? cluster.clusterState : clusterState,
    ),
    'the progress of a migration': { code: 0, stdout: JSON.stringify(cluster.progress) ?? '', stderr: '' },
    'virtual hosts that a migration has closed': packed(cluster.unfinished ?? []),
    'the results of the migration': packed({
      moved: [
        { vhost: '/', name: 'orders', taken: 9, arrived: 10 },
        { vhost: '/', name: 'short', taken: 1, arrived: 0 },
      ],
      notes: cluster.notes ?? [],
      pauses: {
        '/': { ms: 2500, queues: 1, classic: ['late'] },
        done: { ms: 1, queues: 1, classic: ['kept'] },
      },
    }),
    ...(cluster.silentAt && { [cluster.silentAt]: { code: 0, stdout: SILENT, stderr: '' } }),
  };
  const made = context(hosts.slice(0, left), nodes, {
    playHosts: hosts,
    check,
    report: (report) => void reports.push(report),
    query: async (asked, { name, parse }) =>
      new Map(
        asked.map((host) => [host.name, parse(replies[name] ?? answer(nodes[host.name] ?? down(host.name)))]),
      ),
  });
  return { ...made, reports };
}

/** Runs the steps of all plays with the same answers. @returns the tasks of the host a */
async function migrate(given: object, cluster: Cluster = {}) {
  const { context: made, warnings, reports } = contextOf(cluster);
  const tasks: Task[] = [];
  const plays = migrationPlays({ vhost: [], accept: [], classic: [], open: false, ...given });
  for (const step of plays.flatMap(({ roles = [] }) => roles.flatMap(({ steps }) => steps))) {
    const layout = await step(made);
    tasks.push(...(hosts.map(layout)[0] ?? []));
  }
  const jobs = tasks.filter(({ type }) => type === 'action');
  const text = reports.map((report) => report.text).join('\n');
  return {
    titles: tasks.map(({ title }) => title),
    jobs: jobs.map((task) => jobOf(task).data),
    text,
    warnings,
  };
}

describe('the operation rabbit-migrate', () => {
  it('migrates the virtual hosts with classic queues or mirrors, each after its progress is on all hosts', async () => {
    const { titles, jobs, text } = await migrate({});
    assert.deepEqual(
      jobs.map(({ vhost }) => vhost),
      ['/', 'idle', 'shop'],
    );
    assert.deepEqual(titles.slice(2, 7), [
      ...['definitions saved', 'definitions saved'],
      ...['progress: at the virtual host /, 1 of 3', 'progress: at the virtual host /, 1 of 3'],
      'migrate the virtual host /',
    ]);
    assert.equal(titles.at(-1), 'progress: finished');
    assert.match(text, /still closed.*--open/);
  });

  it('plans the arguments to drop, sets new policies first, and removes empty ones', async () => {
    const [root, idle, shop] = (await migrate({})).jobs.map(({ plan }) => JSON.parse(String(plan)));
    assert.deepEqual(root, { queues: [['orders', ['x-queue-mode']]], policies: [] });
    assert.deepEqual(
      idle.policies.map(({ name }: { name: string }) => name),
      ['ha-quorum', 'ha'],
    );
    assert.deepEqual(shop.policies, [{ ...mirrors, vhost: 'shop', definition: {}, isOperator: true }]);
  });

  it('takes the named virtual hosts in their order, and refuses an unknown one', async () => {
    assert.deepEqual(
      (await migrate({ vhost: ['shop', '/', 'shop'] })).jobs.map(({ vhost }) => vhost),
      ['shop', '/'],
    );
    assert.deepEqual((await migrate({ vhost: ['done'] })).titles, ['progress: finished']);
    await assert.rejects(migrate({ vhost: ['shopp'] }), { next: /shop/ });
    await assert.rejects(migrate({ vhost: ['something else'] }), { next: /the cluster has \/, done/ });
  });

  it('finishes the virtual host of an earlier run first, and reports the whole migration', async () => {
    const { titles, jobs } = await migrate({}, { progress, unfinished: [{ vhost: 'shop', closed: true }] });
    assert.deepEqual(jobs[0], { id: 'then', vhost: 'shop', onlyOpen: false });
    assert.ok(!titles.includes('definitions saved'));
    const { text, warnings } = await migrate({}, { progress });
    assert.match(
      text,
      /virtual host \/: 1 quorum queues, closed for 2\.5 s\n.*\n10 messages were moved, with at most 2 duplicates/,
    );
    assert.match(warnings.join('\n'), /short on \/.*\n.*still classic; .*: late on \/$/);
  });

  it('keeps the progress after a failure, and says how to open the virtual host', async () => {
    const { titles, warnings } = await migrate(
      {},
      { progress, left: 1, unfinished: [{ vhost: 'shop', closed: true }] },
    );
    assert.match(warnings.join(), /the virtual host shop is closed: .*--open/);
    assert.ok(!titles.includes('progress: finished'));
    assert.ok(
      !(await migrate({}, { progress, left: 1 })).titles.some((title) => title.startsWith('progress')),
    );
  });

  it('only opens with --open', async () => {
    const { jobs } = await migrate({ open: true }, { unfinished: [{ vhost: 'shop', closed: true }] });
    assert.deepEqual(jobs, [{ id: '', vhost: 'shop', onlyOpen: true }]);
    assert.deepEqual((await migrate({ open: true }, { progress, left: 1 })).titles, ['progress: finished']);
    assert.deepEqual((await migrate({ open: true })).warnings, ['no migration is unfinished']);
  });

  it('warns of what the broker has refused while opening', async () => {
    const { warnings } = await migrate({ open: true }, { progress, notes: ['orders is classic again'] });
    assert.ok(warnings.includes('orders is classic again'));
  });

  it('leaves the default type classic where the report does', async () => {
    const plans = (
      await migrate(
        { classic: ['orders'] },
        { clusterState: { ...clusterState, queues: [queue('orders'), queue('b')] } },
      )
    ).jobs;
    assert.equal(JSON.parse(String(plans[0]?.plan)).classicByDefault, true);
  });

  it('shows only the report in check mode', async () => {
    const { text } = await migrate({}, { check: true, progress });
    assert.match(text, /estimated pause/);
    assert.doesNotMatch(text, /were moved|still closed/);
  });

  it('does not take silent brokers for ones without a closed virtual host', async () => {
    const silentAt = 'virtual hosts that a migration has closed';
    await assert.rejects(
      migrate({ open: true }, { progress, silentAt }),
      /could not read virtual hosts .* on a/,
    );
  });

  it('fails if no broker answers', async () => {
    await assert.rejects(migrate({}, { nodes: {} }), /no member of the cluster runs/);
    await assert.rejects(migrate({}, { clusterState: null }), /the broker on a does not answer/);
  });
});

describe('the conditions for a migration in place', () => {
  async function refusal(cluster: Cluster, next: GateContext['next'] = hosts) {
    return (
      await canMigrate.check({ ...contextOf(cluster).context, moment: 'preflight', next, roles: [] })
    ).join('\n');
  }

  it('hold from 3.12 on, also while it is unfinished', async () => {
    for (const each of ['3.12.0', '4.1.3'])
      assert.equal(await refusal({ nodes: brokers(each), progress }), '');
  });

  it('point to blue-green.ts on an older version', async () => {
    assert.match(await refusal({ nodes: brokers('3.12.0', '3.11.28') }), /3\.11\.28 can't .*blue-green\.ts/);
  });

  it('refuse mixed versions, a stopped cluster, a limit, and the other way', async () => {
    assert.match(await refusal({ nodes: brokers('3.13.7', '3.12.0') }), /run 3\.12\.0 and 3\.13\.7/);
    assert.match(await refusal({ nodes: {} }), /start-cluster\.ts/);
    assert.match(await refusal({}, hosts.slice(1)), /omit --limit/);
    assert.match(
      await refusal({ progress: { ...progress, way: 'blue-green' } }),
      /blue-green\.ts .* is unfinished/,
    );
  });
});
