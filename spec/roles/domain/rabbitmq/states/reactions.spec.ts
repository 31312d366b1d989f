import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';
import { loadInventory, selectHosts } from 'ts-play';
import type { Play, PlayError, RoleUse, Task } from '../../../../../lib/index.ts';
import {
  type Playbook,
  REACTIONS,
  reactionOf,
} from '../../../../../roles/domain/rabbitmq/states/reactions.ts';
import { readStates } from '../../../../../roles/domain/rabbitmq/states/read.ts';
import { STATES } from '../../../../../roles/domain/rabbitmq/states/state.ts';
import { varsOf } from '../../../../../roles/domain/vars-of.ts';
import { knownHost } from '../../../../known-host.ts';
import { useSimulatedClock } from '../../../scene.ts';
import { context, defaultsOf } from '../nodes.ts';
import { CLUSTERS, type Cluster, HOSTS, queryOf, replyOf } from './clusters.ts';

const group = (name: string, hosts: string) =>
  `${name}:\n  hosts:\n${[...hosts].map((host) => `    ${host}:\n`).join('')}`;
const INVENTORY = `${group('brokers', 'abcde')}${group('spares', 's')}${group('green', 'g')}all:
  vars:
    rabbit_admin_password: a-long-password
`;

/** The parameters for each row. `e` is the broker in the state. */
const PARAMS: Readonly<Partial<Record<Playbook, object>>> = {
  restore: { from: 'backups' },
  backup: { to: 'backups' },
  'scale-out': { node: 's' },
  prove: { really: 'yes', scenarios: 'kill-leader', repeats: 1, vip: '192.0.2.200' },
  drain: { node: 'a' },
  'drain --node': { node: 'e' },
  undrain: { node: 'a' },
  'undrain --node': { node: 'e' },
  'scale-in': { node: 'a' },
  'scale-in --node': { node: 'e' },
  'forget-node': { node: 'lost' },
  'forget-node --node': { node: 'e' },
};

let folder: string;

/** Checks the gates of a shipped playbook, and calls its steps. No task runs, so each of them sees the same cluster. */
async function simulate(row: Playbook, cluster: Cluster) {
  const { default: playbook } = await import(`../../../../../playbooks/${row.split(' ')[0]}.ts`);
  const given = await loadInventory(join(folder, row === 'blue-green' ? 'with-proxy.yml' : 'inventory.yml'));
  const params = { ...defaultsOf(playbook.params?.properties ?? {}), ...PARAMS[row] };
  const { plays, inventory = given } =
    (await playbook.make?.({ params, inventory: given, write: true })) ?? playbook;
  const hostsOf = (names: readonly string[] = []) =>
    names.map((name) =>
      knownHost(name, { groups: inventory.hosts.get(name)?.groups, vars: inventory.hosts.get(name)?.vars }),
    );
  const [refusals, tasks] = [new Set<string>(), [] as Task[]];
  const attempt = async (work: () => unknown) => {
    try {
      await work();
    } catch (error) {
      refusals.add([(error as Error).message, (error as PlayError).why].join());
    }
  };
  // These plays come after a change of the members.
  for (const play of (plays as readonly Play[]).filter(({ name }) => name !== 'policy')) {
    const names =
      inventory.groups.has(play.hosts) || /[:]/.test(play.hosts)
        ? selectHosts(play.hosts, inventory, () => {})
        : [play.hosts];
    const roles = ((play.roles ?? []) as readonly RoleUse[]).filter(
      ({ name }) => row !== 'site --role' || name === 'ha-policy',
    );
    const playHosts = hostsOf(names);
    const contextFor = (role?: RoleUse) => {
      const reached = playHosts.filter(({ name }) => name !== 'e' || cluster.nodes.e);
      const hosts = reached.map((host) => ({
        ...host,
        vars: role ? varsOf(host, { name: role.name, prefix: '', vars: role.schema }) : {},
      }));
      const group = (name: string) => hostsOf(inventory.groups.get(name));
      // prove.ts skips its scenarios with a warning, and fails at the end.
      const warn = (text: string) => void (row === 'prove' && refusals.add(text));
      return context<Record<string, unknown>>(
        hosts as never[],
        {},
        { playHosts, group, warn, query: queryOf(cluster) },
      ).context;
    };
    const gates = [...(play.gates ?? []), ...roles.flatMap((role) => role.gates ?? [])];
    for (const gate of gates.filter(
      ({ at = ['before'] }) => at.includes('before') || at.includes('preflight'),
    )) {
      const base = contextFor();
      const next = play.serial ? base.hosts.slice(0, 1) : base.hosts;
      await attempt(async () => {
        for (const reason of await gate.check({
          ...base,
          next,
          moment: 'before',
          roles: roles.map(({ name }) => name),
        }))
          refusals.add(reason);
      });
    }
    if (!WITH_STEPS.includes(row)) continue;
    for (const role of roles.filter(({ name }) => row !== 'site' || name === 'rabbit-join')) {
      const base = contextFor(role);
      for (const step of role.steps)
        await attempt(async () => {
          if (row === 'prove' && step !== role.steps[1]) return;
          const layout = await step(base);
          tasks.push(...base.hosts.filter(({ name }) => name === 'e').flatMap(layout));
        });
    }
  }
  // A wait on the broker's own view refuses too, after its time limit.
  for (const task of tasks.filter(({ title }) => title.endsWith('can do without this broker')))
    refusals.add(`${task.title} in ${JSON.stringify(cluster)}`);
  return { refusals, tasks };
}

/** The playbooks whose steps repair or refuse. */
const WITH_STEPS: readonly Playbook[] = [
  'site',
  'start-cluster',
  'drain --node',
  'undrain --node',
  'forget-node',
  'forget-node --node',
  'backup',
  'prove',
];

/** Whether a task would start, join or stop the broker. */
const REPAIRS: Readonly<Partial<Record<Playbook, (task: Task, cluster: Cluster) => boolean>>> = {
  'start-cluster': (task, { nodes }) =>
    task.type === 'rabbit-begun' &&
    nodes.e !== undefined &&
    task.assess(replyOf(nodes.e), []).changes.length > 0,
  site: (task, { nodes }) =>
    task.type === 'rabbit-member' &&
    nodes.e !== undefined &&
    task.assess(replyOf(nodes.e), []).changes.length > 0,
  'drain --node': ({ title }, { nodes }) =>
    title === 'take out the faulty broker' ||
    (title.endsWith('if it has an alarm') && !!nodes.e?.live?.alarms?.length),
};

describe('the reaction of each playbook to each state of a broker @ci', () => {
  useSimulatedClock();
  beforeEach(() => void mock.method(Date, 'now', () => 20 * performance.now()));
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-reactions-'));
    writeFileSync(join(folder, 'inventory.yml'), INVENTORY);
    writeFileSync(join(folder, 'with-proxy.yml'), INVENTORY + group('proxies', 'p'));
  });
  after(() => rmSync(folder, { recursive: true }));

  const rows = Object.keys(REACTIONS) as Playbook[];
  const statesIn = (cluster: Cluster) =>
    readStates(
      { query: queryOf(cluster) },
      HOSTS.map((name) => ({ name })),
    );

  it('has a row for each shipped playbook', () => {
    const shipped = readdirSync('playbooks').flatMap((file) => /^(.*)\.ts$/.exec(file)?.[1] ?? []);
    assert.deepEqual([...new Set(rows.map((row) => row.split(' ')[0]))].sort(), shipped.sort());
  });

  it('has a simulated cluster for each state', async () => {
    for (const state of STATES) assert.equal((await statesIn(CLUSTERS[state])).get('e')?.state, state);
  });

  for (const row of rows)
    it(`is what ${row} does`, async () => {
      // The simulation has no answers for the gates that are about something else.
      const usual = (await simulate(row, row === 'forget-node --node' ? CLUSTERS.stopped : CLUSTERS.serving))
        .refusals;
      const mismatches: string[] = [];
      for (const state of STATES) {
        const cluster = CLUSTERS[state];
        const { refusals, tasks } = await simulate(row, cluster);
        const added = [...refusals].filter((reason) => !usual.has(reason));
        const ofOthers = row.replace(' --node', '') as Playbook;
        const cells = [...(await statesIn(cluster))].map(([host, each]) =>
          reactionOf(host === 'e' ? row : ofOthers, each.state),
        );
        const expected = cells.includes('refuses') ? 'refuses' : reactionOf(row, state);
        const repairs = REPAIRS[row];
        const isRepaired = repairs ? tasks.some((task) => repairs(task, cluster)) : expected === 'repairs';
        const actual = added.length > 0 ? 'refuses' : isRepaired ? 'repairs' : 'proceeds';
        if (actual !== expected)
          mismatches.push(`${state}: ${actual} instead of ${expected} ${added.join(' | ')}`);
      }
      assert.deepEqual(mismatches, []);
    });
});
