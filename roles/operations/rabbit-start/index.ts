import { defineHandoff, defineOperation, type Gate, step, type Task, until } from '../../../lib/index.ts';
import { failedError } from '../../domain/errors.ts';
import {
  blockedBy,
  isForgotten,
  isIntact,
  isRam,
  membersOf,
  minorityOf,
} from '../../domain/rabbitmq/boot/blocked.ts';
import { brokerStopped } from '../../domain/rabbitmq/boot/broker-stopped.ts';
import { askEvidence, type Evidence } from '../../domain/rabbitmq/boot/evidence.ts';
import { lossOfForcedStart } from '../../domain/rabbitmq/boot/waiting.ts';
import { disksMounted } from '../../domain/rabbitmq/location/mounts.ts';
import { BROKER_SERVICE } from '../../domain/rabbitmq/node/commands.ts';
import { SITE, sentenceOf } from '../../domain/rabbitmq/states/explain.ts';
import { readStates, stateRefusals } from '../../domain/rabbitmq/states/read.ts';
import { replacing } from '../../domain/replacing.ts';
import { CLUSTER_ROLE, PARTIAL_CLUSTER } from '../../domain/self-contained-steps.ts';
import { blockedError } from './advice.ts';
import { stopStaleSide } from './rejoin.ts';
import { brokerStarting, runs } from './start.ts';
import { bootForced, forcedMinority, mayForce, nodesNamed } from './without.ts';

/** Hosts whose brokers must not start, or can't until they join the cluster again. */
const leftStopped = defineHandoff<readonly string[]>({
  name: 'brokers that stay stopped',
  from: 'the operation rabbit-start',
  scope: 'play',
});

/** Brokers that were stopped can't show a partition between their hosts before they run. */
const joined: Gate = {
  name: 'the brokers have found each other',
  allow: PARTIAL_CLUSTER,
  at: ['after'],
  within: 30,
  async check(context) {
    const brokers = await readStates(context, context.playHosts);
    return stateRefusals(brokers, (host) =>
      brokers.get(host)?.snapshot?.live ? 'start-cluster' : undefined,
    );
  },
};

/** Starts a stopped cluster: checks each node's data, then starts all nodes at once. */
export const rabbitStart = defineOperation({
  name: 'rabbit-start',
  ...CLUSTER_ROLE,
  description: 'Starts all nodes of a stopped cluster at the same time.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: {
      rejoin: {
        type: 'string',
        description:
          'The hosts on the minority side of a partition, separated by commas. ts-play moves their messages to the majority side, and then restarts the brokers on these hosts.',
      },
      without: {
        type: 'string',
        description:
          'The missing hosts that the brokers wait for or need for a majority, separated by commas. The cluster starts without them, and loses the changes that only these hosts have. Not possible with Khepri.',
      },
      newest: {
        type: 'string',
        description:
          'With `without`: the available host whose broker ran last. Required only if the disks do not tell.',
      },
      ...replacing(['rabbit_start_', 'start_'], {
        within: {
          type: 'integer',
          minimum: 1,
          default: 330,
          description: 'Seconds to wait until the nodes have found each other and started.',
        },
      }),
    },
  },
  gates: () => [disksMounted, joined],
  steps: ({ within, rejoin, without, newest }) => [
    step('stop the stale side of a partition', (context) => stopStaleSide(context, rejoin)),
    step('start the disc nodes', async ({ hosts, playHosts, query, warn, report, handOff }) => {
      const [disks, brokers] = await Promise.all([
        query(playHosts, askEvidence),
        readStates({ query }, playHosts),
      ]);
      const stopped = [...disks.values()].filter(({ running }) => !running);
      const members = membersOf(disks);
      const forgotten = [...disks].flatMap(([host, disk]) =>
        brokers.get(host)?.state === 'forgotten' || isForgotten(disk, members) ? [host] : [],
      );
      if (brokers.values().every(({ state }) => state === 'unjoined'))
        throw failedError('the brokers have not formed a cluster yet', {
          next: SITE,
        });
      const held = [...brokers].filter(([, { state }]) => ['offline', 'full', 'unjoined'].includes(state));
      const left = [...forgotten, ...held.map(([host]) => host)];
      handOff(leftStopped, left);
      const blocked = stopped.length > 0 ? blockedBy(disks, newest) : minorityOf(disks);
      const accepted = nodesNamed(without, members);
      // If the brokers wait for a missing node, the next check decides.
      const minority = blocked ? [] : forcedMinority(brokers, hosts, accepted, warn);
      for (const [host, broker] of held) warn(sentenceOf(host, broker));
      if (accepted.length > 0 && !blocked && minority.length === 0)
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
      const isForced = blocked !== undefined || minority.length > 0;
      return ({ name }) => {
        const { node, live } = brokers.get(name)?.snapshot ?? {};
        // Only a new Erlang VM ends the pause without a majority.
        const stop = isForced && node && live?.pausedWith ? [brokerStopped({ node })] : [];
        if (left.includes(name) || startsLater(disks.get(name))) return stop;
        return [...stop, ...(name === blocked?.host ? [bootForced({})] : []), brokerStarting({})];
      };
    }),
    step('wait for the disc nodes', async ({ hosts, query, check, received }) => {
      const disks = await query(hosts, askEvidence);
      const left = await received(leftStopped, () => []);
      return ({ name }) =>
        check || left.includes(name) || startsLater(disks.get(name)) ? [] : [waitUntilRuns(within)];
    }),
    // They get the metadata from a disc node.
    step('start the ram nodes', async ({ received }) => {
      const left = await received(leftStopped, () => []);
      return ({ name }) => (left.includes(name) ? [] : [brokerStarting({})]);
    }),
    step('wait for all nodes', async ({ check, received }) => {
      const left = await received(leftStopped, () => []);
      return ({ name }) => (check || left.includes(name) ? [] : [waitUntilRuns(within)]);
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
