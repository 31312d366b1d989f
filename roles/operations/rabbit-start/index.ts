import { defineHandoff, defineOperation, step, type Task, until } from '../../../lib/index.ts';
import { askEvidence, type Evidence } from '../../domain/rabbitmq/facts/evidence.ts';
import { disksMounted } from '../../domain/rabbitmq/location/mounts.ts';
import {
  blockedBy,
  isForgotten,
  isIntact,
  isRam,
  membersOf,
  minorityOf,
} from '../../domain/rabbitmq/rules/blocked.ts';
import { lossOfForcedStart } from '../../domain/rabbitmq/rules/waiting.ts';
import { BROKER_SERVICE } from '../../domain/rabbitmq/scripts/commands.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { blockedError } from './advice.ts';
import { params } from './params.ts';
import { stopStaleSide } from './rejoin.ts';
import { brokerStarting, runs } from './start.ts';
import { bootForced, mayForce, nodesNamed } from './without.ts';

/** Hosts whose nodes the cluster has forgotten. They can't start until they join it again. */
const forgottenHosts = defineHandoff<readonly string[]>({
  name: 'forgotten hosts',
  from: 'the operation rabbit-start',
  scope: 'play',
});

/** Starts a stopped cluster: checks each node's data, then starts all nodes at once. */
export const rabbitStart = defineOperation({
  name: 'rabbit-start',
  ...CLUSTER_ROLE,
  description: 'Starts all nodes of a stopped cluster at the same time.',
  params,
  gates: () => [disksMounted],
  steps: ({ within, rejoin, without, newest }) => [
    step('stop the stale side of a partition', (context) => stopStaleSide(context, rejoin)),
    step('start the disc nodes', async ({ hosts, playHosts, query, warn, report, handOff }) => {
      const disks = await query(playHosts, askEvidence);
      const stopped = [...disks.values()].filter(({ running }) => !running);
      const members = membersOf(disks);
      const forgotten = [...disks].flatMap(([host, disk]) => (isForgotten(disk, members) ? [host] : []));
      handOff(forgottenHosts, forgotten);
      const blocked = stopped.length > 0 ? blockedBy(disks, newest) : minorityOf(disks);
      const accepted = nodesNamed(without, members);
      if (accepted.length > 0 && !blocked)
        warn('the brokers wait for no missing host, so without forces nothing');
      if (stopped.length > 0 || blocked) {
        report({
          title: 'state of the nodes, from their disks',
          text: table(disks),
          data: Object.fromEntries(disks),
        });
        if (blocked && !mayForce(blocked, accepted)) throw blockedError(blocked);
        if (blocked && !hosts.some(({ name }) => name === blocked.host))
          throw new Error(`${blocked.host} has the newest data and must start first: add it to --limit`);
        if (blocked) warn(`the boot of ${blocked.node} is forced: ${lossOfForcedStart(blocked)}`);
        const present = [...disks.values()].map(({ node }) => node);
        const missing = members.filter((node) => !present.includes(node));
        if (missing.length > 0) warn(`the cluster starts without ${missing.join(', ')}`);
        for (const host of forgotten)
          warn(`${host} is not started: the cluster has forgotten its node; site.ts joins it again`);
      }
      const later = hosts.flatMap(({ name }) =>
        forgotten.includes(name) || startsLater(disks.get(name)) ? [name] : [],
      );
      return ({ name }) =>
        later.includes(name) ? [] : [...(name === blocked?.host ? [bootForced({})] : []), brokerStarting({})];
    }),
    step('wait for the disc nodes', async ({ hosts, query, check, received }) => {
      const disks = await query(hosts, askEvidence);
      const forgotten = await received(forgottenHosts, () => []);
      return ({ name }) =>
        check || forgotten.includes(name) || startsLater(disks.get(name)) ? [] : [waitUntilRuns(within)];
    }),
    // They get the metadata from a disc node.
    step('start the ram nodes', async ({ received }) => {
      const forgotten = await received(forgottenHosts, () => []);
      return ({ name }) => (forgotten.includes(name) ? [] : [brokerStarting({})]);
    }),
    step('wait for all nodes', async ({ check, received }) => {
      const forgotten = await received(forgottenHosts, () => []);
      return ({ name }) => (check || forgotten.includes(name) ? [] : [waitUntilRuns(within)]);
    }),
  ],
});

/** A ram node starts after the disc nodes. */
function startsLater(disk: Evidence | undefined): boolean {
  return disk !== undefined && isRam(disk);
}

function waitUntilRuns(within: number): Task {
  return until({
    that: 'the broker runs',
    ...runs,
    within,
    next: `see journalctl -u ${BROKER_SERVICE} and the broker's log on that host, usually in /var/log/rabbitmq`,
  });
}

function table(disks: ReadonlyMap<string, Evidence>): string {
  return [...disks]
    .map(
      ([host, disk]) => `${host}  ${disk.node} ${disk.running ? 'runs' : `is ${disk.unit}: ${known(disk)}`}`,
    )
    .join('\n');
}

/** What a stopped node's disk tells about the others. */
function known({ node, members, lastSeen, store }: Evidence): string {
  const others = (names: readonly string[]) => names.filter((each) => each !== node).join(', ');
  if (store === 'khepri') return others(members) ? `a member with ${others(members)}` : 'in no cluster';
  if (!isIntact({ node, lastSeen })) return 'a later boot has overwritten the record of its stop';
  return others(lastSeen) ? `${others(lastSeen)} still ran when it stopped` : 'it stopped last, or alone';
}
