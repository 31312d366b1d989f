import type { HostView } from '../../lib/index.ts';
import type { ConnectionInfo } from '../domain/client-test/connection-info.ts';
import type { Clients } from '../domain/client-test/try-clients.ts';
import type { ProxyHost } from '../domain/haproxy/facts/stats.ts';
import type { Underway } from '../domain/migration/progress/unfinished.ts';
import type { Evidence } from '../domain/rabbitmq/boot/evidence.ts';
import type { DeadLetters } from '../domain/rabbitmq/dead-letters/topology.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import type { Checklist } from '../domain/rabbitmq/health/checklist.ts';
import type { Health } from '../domain/rabbitmq/health/health.ts';
import type { PrivatePorts } from '../domain/rabbitmq/network/private-ports.ts';
import type { Live, Policy } from '../domain/rabbitmq/node/snapshot.ts';
import type { Brokers } from '../domain/rabbitmq/states/state.ts';
import type { Admission } from './admission.ts';
import type { Unready } from './boot.ts';
import type { Problem } from './causes.ts';
import type { Details } from './details.ts';
import type { Paths } from './paths.ts';
import type { BrokerHost } from './questions.ts';
import type { Updates } from './updates.ts';
import type { WatchdogFindings } from './watchdog.ts';

/** What the loss of a host can cost. */
export type Risk = 'cluster' | 'queues' | 'address';

/** By host: whether drain.ts has taken it out of service, or a restart or a change of its proxy is unfinished. */
export type OutOfService = ReadonlyMap<string, readonly ('drained' | 'restart' | 'proxy')[]>;

/** All facts, by host. Hosts that did not answer are missing. */
export interface Seen {
  readonly brokers: readonly string[];
  readonly proxies: readonly string[];
  readonly health: ReadonlyMap<string, Health>;
  readonly hosts: ReadonlyMap<string, BrokerHost>;
  /** How long reading `hosts` took, in milliseconds. */
  readonly took: number;
  /** Why nodes can't connect to each other, one sentence each. */
  readonly connections: readonly string[];
  readonly states: Brokers;
  readonly checklists: ReadonlyMap<string, Checklist | undefined>;
  /** The plugins that the inventory names for each broker. */
  readonly plugins?: ReadonlyMap<string, readonly string[]>;
  readonly fronts: ReadonlyMap<string, ProxyHost>;
  /** The stats page of each proxy: its URL and user. */
  readonly pages: ReadonlyMap<string, string>;
  /** For each proxy that ts-play configures: the brokers for which it has no server. */
  readonly missingServers?: ReadonlyMap<string, readonly string[]>;
  readonly policies: readonly Policy[];
  /** The cluster-wide metadata as each running member has it. */
  readonly live: readonly Live[];
  /** Whether queues without a maximum length are a finding. */
  readonly wantsLimits: boolean;
  /** Virtual addresses, without the prefix length. */
  readonly vips: readonly string[];
  /** The addresses of each broker's host. */
  readonly addresses: ReadonlyMap<string, readonly string[]>;
  readonly unready: ReadonlyMap<string, Unready | undefined>;
  /** For brokers that do not run: the mount point of a data disk that is not mounted. */
  readonly unmounted?: ReadonlyMap<string, string>;
  /** For the brokers' hosts with private ports. */
  readonly privatePorts?: ReadonlyMap<string, PrivatePorts | undefined>;
  readonly admissions: ReadonlyMap<string, Admission | undefined>;
  readonly watchdogs?: WatchdogFindings;
  readonly paths: Paths;
  readonly outOfService?: OutOfService;
  readonly connect?: ConnectionInfo | undefined;
  readonly updates?: ReadonlyMap<string, Updates>;
  /** For running brokers without `health`: the error of the roles' Erlang function. */
  readonly queryErrors?: ReadonlyMap<string, string>;
  /** Only while no broker runs. */
  readonly disks?: ReadonlyMap<string, Evidence>;
  /** Notes about what the cluster has and the inventory does not list. */
  readonly foreignSettings?: readonly Problem[];
  readonly unlisted?: readonly string[];
  /** The policies of the inventory that site.ts has created and that are gone. */
  readonly deletedPolicies?: readonly Named[];
  /** Notes about failed brokers that the proxies would not notice. */
  readonly proxyChecks?: readonly string[];
  /** Notes about proxies on which systemd-networkd can remove the virtual IPs. */
  readonly networkd?: readonly string[];
  /** The proxies whose Keepalived ts-play manages, and the interfaces that do not fit their addresses. */
  readonly vrrp?: { readonly proxies: readonly HostView[]; readonly faults: readonly string[] };
  readonly clients?: Clients;
  readonly deadLetters?: DeadLetters | undefined;
  readonly details?: Details | undefined;
  /** Whether the inventory has `rabbit_failover: fast`. */
  readonly isFast?: boolean;
  /** The members that the inventory asks of a quorum queue. */
  readonly wantedMembers?: number | undefined;
  /** Any broker, for the policies of the inventory. */
  readonly broker?: HostView | undefined;
  readonly migration?: Underway;
  /** Risks that are no problem. */
  readonly accepted: readonly (Risk | 'messages')[];
}
