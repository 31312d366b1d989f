// The rules by which a host gets its cluster address. None of them guesses: they give no address if several fit.
import { isIPv4 } from 'node:net';
import type { HostView } from '../../../lib/index.ts';
import { type Address, sharesNetwork, subnetOf } from '../keepalived/addresses.ts';
import { firstVip } from '../keepalived/vrrp-network.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { DISTRIBUTION_KEY } from '../settings/rabbitmq/listeners.ts';
import { ANY_NETWORK, addressesIn, candidatesIn, givenAddress, networkOf } from './choose.ts';
import type { Entry } from './record.ts';

/** A cluster address. Without `network`, neither the host nor a record has confirmed it. */
export interface Found {
  readonly address: string;
  readonly network?: string;
}

/** What hosts have answered, by host. */
export interface Survey {
  readonly seen: ReadonlyMap<string, readonly Address[]>;
  readonly records: ReadonlyMap<string, readonly Entry[]>;
}

interface ClusterSurvey extends Survey {
  readonly cluster: readonly HostView[];
  readonly brokers: readonly HostView[];
  /** The addresses at which the other brokers reach a broker that has several. */
  readonly reached: ReadonlyMap<string, readonly string[]>;
}

/** The bridges of Docker, Podman, libvirt, LXC and Kubernetes, which lead to no other host. */
const LOCAL_BRIDGE = /^(docker|br-[0-9a-f]{12}$|podman\d|cni|virbr\d|lx[cd]br\d|incusbr\d)/;

/** The addresses at which other hosts could reach a host. */
export function usableAddresses(host: HostView, all: readonly Address[]): readonly Address[] {
  return addressesIn(ANY_NETWORK, host, all).filter(
    (each) => !LOCAL_BRIDGE.test(each.interface) && !each.address.startsWith('169.254.'),
  );
}

/** The host's only address in `rabbit_cluster_network`. Without that variable, the address of its Erlang distribution. */
export function declared(host: HostView, survey: Survey): Found | undefined {
  const network = networkOf(host);
  if (network === undefined)
    return among(host, survey, [host.setting(configSettings, 'rabbit_config_settings')[DISTRIBUTION_KEY]]);
  const address = only(candidatesIn(network, host, survey.seen.get(host.name) ?? []));
  return address === undefined ? undefined : { address, network };
}

/** The address of the last run, if the host still has it. */
export function recorded(host: HostView, survey: Survey): Found | undefined {
  const heldIn = (records: Survey['records']) =>
    agreed(entriesOf(host, { ...survey, records }).filter(({ address }) => among(host, survey, [address])));
  // Another broker may have missed a run.
  return heldIn(new Map([[host.name, survey.records.get(host.name) ?? []]])) ?? heldIn(survey.records);
}

/** Applies all rules. Returns a function that gives the address of a host without `rabbit_cluster_address`. */
export function derive(survey: ClusterSurvey): (host: HostView) => Found | undefined {
  const { seen, cluster, brokers, reached } = survey;
  const isBroker = (host: HostView) => brokers.some(({ name }) => name === host.name);
  const inNetworks = (host: HostView, networks: readonly string[]) => {
    const own = usableAddresses(host, seen.get(host.name) ?? []);
    return among(
      host,
      survey,
      networks.flatMap((network) => candidatesIn(network, host, own)),
    );
  };
  const established = (host: HostView) =>
    givenAddress(host) === undefined
      ? (declared(host, survey) ??
        recorded(host, survey) ??
        among(host, survey, reached.get(host.name) ?? []))
      : among(host, survey, [givenAddress(host)]);
  const ofMembers = brokers.flatMap((host) => established(host)?.network ?? []);
  const ofSingles = brokers.flatMap((host) => inNetworks(host, [ANY_NETWORK])?.network ?? []);
  // The prefix 32 says nothing about the subnet.
  const ofVips = cluster.flatMap((host) => firstVip(host).replace(/\/32$/, '') || []);

  /** If the other brokers use their SSH addresses, a new SSH address says where a host has moved. */
  function movedWithSsh(host: HostView): Found | undefined {
    const others = brokers.filter(({ name }) => name !== host.name && seen.has(name));
    const usesSsh = others.length > 0 && others.every((each) => established(each)?.address === each.address);
    return usesSsh ? among(host, survey, [host.address]) : undefined;
  }

  function ofAnswering(host: HostView): Found | undefined {
    const [known, network] = [established(host), networkOf(host)];
    if (known) return known;
    const last = agreed(entriesOf(host, survey));
    const all = seen.get(host.name) ?? [];
    if (network !== undefined) {
      const candidates = candidatesIn(network, host, all);
      if (candidates.length === 0) return last;
      return candidates.includes(host.address) ? { address: host.address, network } : undefined;
    }
    // A broker without a record is a new machine. Any other host must not fall back to another network, which may be public.
    const isNew = isBroker(host) && !survey.records.get(host.name)?.length;
    if (last && !isNew) return inNetworks(host, [last.network]) ?? movedWithSsh(host) ?? last;
    const isDisputed = all.some(({ address }) => reached.get(host.name)?.includes(address));
    if (isDisputed) return undefined;
    return (
      inNetworks(host, [ANY_NETWORK]) ??
      inNetworks(host, ofMembers) ??
      inNetworks(host, [...ofVips, ...ofSingles])
    );
  }

  /** Without a record, the SSH address counts if it is in the cluster network, or if all other hosts use theirs. */
  function ofSilent(host: HostView): Found | undefined {
    const last = agreed(entriesOf(host, survey));
    if (last || networkOf(host) !== undefined) return last;
    // The proxies may serve brokers to which ts-play has no access.
    if (isBroker(host) && !brokers.some(({ name }) => seen.has(name))) return { address: host.address };
    if (!isIPv4(host.address)) return undefined;
    const others = cluster
      .filter(({ name }) => seen.has(name))
      .map((each) => [each, ofAnswering(each)] as const);
    const isUsed =
      others.every(([each, found]) => found?.address === each.address) ||
      others.some(([, found]) => found?.network && sharesNetwork(found.network, host.address));
    return isUsed ? { address: host.address } : undefined;
  }

  return (host) => (seen.has(host.name) ? ofAnswering(host) : ofSilent(host));
}

/** The recorded entries of a host, in its declared network. */
function entriesOf(host: HostView, { records }: Survey): readonly Entry[] {
  const isAbout = (entry: Entry) =>
    entry.host === host.name && entry.network === (networkOf(host) ?? entry.network);
  return [...records.values()].flat().filter(isAbout);
}

function agreed(entries: readonly Entry[]): Entry | undefined {
  return only(entries.map(({ address }) => address)) === undefined ? undefined : entries[0];
}

/** The only one of these addresses that the host has, with its subnet. */
function among(host: HostView, { seen }: Survey, wanted: readonly (string | undefined)[]): Found | undefined {
  const own = addressesIn(ANY_NETWORK, host, seen.get(host.name) ?? []).filter(({ address }) =>
    wanted.includes(address),
  );
  const [address, prefix] = [only(own.map((each) => each.address)), own[0]?.prefix];
  return address === undefined ? undefined : { address, network: subnetOf(`${address}/${prefix}`) };
}

function only(addresses: readonly string[]): string | undefined {
  return new Set(addresses).size === 1 ? addresses[0] : undefined;
}
