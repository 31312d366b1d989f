import { defineFact, type StepContext, sh } from '../../../../lib/index.ts';
import { askNodeTls, expiryOf } from '../network/node-tls.ts';
import { askPeers } from '../network/peers.ts';
import { BROKER_SERVICE } from '../node/commands.ts';
import { hostOfNode } from '../node/names.ts';
import {
  askDisk,
  isAlone,
  isRunning,
  knownMembers,
  parseSnapshot,
  type Snapshot,
  snapshotScript,
} from '../node/snapshot.ts';
import { sentenceOf } from './explain.ts';
import { type Playbook, reactionOf } from './reactions.ts';
import { askStartConditions } from './start-conditions.ts';
import { type Broker, type Brokers, type Outlook, statesOf } from './state.ts';

type Asking = Pick<StepContext<unknown>, 'query'>;
type Hosts = readonly { readonly name: string }[];

/** The state of a broker, without waiting for one that is starting. */
export const askBrokerNow = defineFact({
  name: 'state of the broker',
  fresh: true,
  script: sh`case $(systemctl show -p ActiveState --value ${BROKER_SERVICE}) in
  activating | reloading)
    ${askDisk.script}
    echo unit=activating ;;
  *) ${snapshotScript} ;;
esac`,
  parse: parseSnapshot,
});

/** The current state of each of these hosts' brokers. */
export async function readStates(context: Asking, hosts: Hosts): Promise<Brokers> {
  return statesFrom(context, hosts, await context.query(hosts, askBrokerNow));
}

/** The same from earlier answers. It contacts only the hosts of members that do not run. */
export async function statesFrom(
  { query }: Asking,
  hosts: Hosts,
  nodes: ReadonlyMap<string, Snapshot>,
): Promise<Brokers> {
  const peers = [...nodes].flatMap(([host, { node, live }]) =>
    live?.ports ? [{ host, node, hostname: hostOfNode(node), ports: live.ports }] : [],
  );
  const outlookOf = async (name: string, own: Snapshot): Promise<readonly (readonly [string, Outlook])[]> => {
    const others = peers.filter(({ host }) => host !== name);
    const [conditions, links] = await Promise.all([
      query([{ name }], askStartConditions(own.node, knownMembers(own))).then((each) => each.get(name)),
      query([{ name }], askPeers(others)).then((each) => each.get(name)),
    ]);
    const closed = others.filter(({ hostname }) => links?.closed.some((each) => each.hostname === hostname));
    return conditions ? [[name, { ...conditions, unconnectable: closed.map(({ node }) => node) }]] : [];
  };
  const down = [...nodes].filter(([, each]) => !isRunning(each) && !isAlone(each));
  const [outlooks, certificates] = await Promise.all([
    Promise.all(down.map(([host, own]) => outlookOf(host, own))),
    query(
      hosts.filter(({ name }) => mayHaveExpired(nodes.get(name))),
      askNodeTls,
    ),
  ]);
  const names = hosts.map(({ name }) => name);
  return new Map(
    [...statesOf(names, nodes, new Map(outlooks.flat()))].map(([host, broker]) => {
      const expiry = expiryOf(certificates.get(host));
      return [host, expiry ? { ...broker, expiry } : broker];
    }),
  );
}

/** A broker that answers has a valid certificate, and a new host has none. */
function mayHaveExpired(own: Snapshot | undefined): boolean {
  return own !== undefined && !own.live && (!isAlone(own) || own.silent !== undefined);
}

/** The row of the table for each host; undefined for a host that does not count. */
type RowOf = (host: string) => Playbook | undefined;

/**
 * The brokers in a state that the playbook refuses, one sentence each. The peers' view decides about a broker that gives no answer:
 * it may serve clients although ts-play can't ask it.
 */
export function stateRefusals(brokers: Brokers, rowOf: RowOf): readonly string[] {
  const isSeenUp = ({ snapshot }: Broker) =>
    brokers.values().some((each) => each.snapshot?.live?.up?.includes(snapshot?.node ?? ''));
  return [...brokers].flatMap(([host, broker]) => {
    const [row, { state }] = [rowOf(host), broker];
    const isUnknown = state === 'unreachable' || (state === 'silent' && isSeenUp(broker));
    return row && !isUnknown && reactionOf(row, state) === 'refuses' ? sentenceOf(host, broker) : [];
  });
}
