import type { FirewallWant, GateContext, HostView } from '../../../lib/index.ts';
import { clientAddress } from '../haproxy/names.ts';
import { joinSettings } from '../settings/rabbitmq/join.ts';

export type Context = Pick<GateContext, 'playHosts' | 'group' | 'query'>;

/** Another machine of the cluster. */
export interface Sender {
  /** Its name in the inventory; missing for members that are known only by their node names. */
  readonly host?: string;
  /** Its addresses and host names. */
  readonly names: readonly string[];
}

/** Incoming traffic that a role needs on a host. Without `senders`, it comes from anywhere. */
export interface Opening extends Pick<FirewallWant, 'port' | 'protocol' | 'exclusive'> {
  readonly senders?: readonly Sender[];
  /** In addition to the senders. */
  readonly networks?: readonly string[];
  /** Set if the cluster can't work without it, as in `the other brokers`. */
  readonly neededBy?: string;
}

/** Additions to a policy that confines a program too tightly. */
export interface PolicyModule {
  /** The installed name ends with a hash of the content, so a host shows whether its module is current. */
  readonly name: string;
  /** The names of the program's domain in different policies. It may use the wanted ports that have another service's label. */
  readonly domains: readonly string[];
  /** A type of files. `rules` and `folder` are only for policies that have it. */
  readonly onlyWith: string;
  /** In the language CIL. */
  readonly rules: readonly string[];
  /** Gets this type, with all that is in it. */
  readonly folder: { readonly path: string; readonly type: string };
}

/** Settings of SELinux. Those that the host's policy doesn't know are left out: it doesn't confine the program. */
export interface SelinuxWant {
  /** To be on. */
  readonly booleans?: readonly string[];
  /** TCP ports, or ranges as in `6000-6500`. */
  readonly ports?: readonly (number | string)[];
  /** Ports to which it only connects. */
  readonly remotePorts?: readonly number[];
  /** The labels that the program may use. A port that belongs to no service gets the first. */
  readonly types?: readonly string[];
  readonly module?: PolicyModule;
}

/** What a role needs from a host's firewall and from SELinux. */
interface Needs {
  readonly openings: readonly Opening[];
  readonly selinux: SelinuxWant;
}

/** Only called for hosts that have one of them. */
export type NeedsOf = (host: HostView, context: Context) => Needs | Promise<Needs>;

export function othersOf(host: HostView, hosts: readonly HostView[]): readonly Sender[] {
  return hosts
    .filter(({ name }) => name !== host.name)
    .map((other) => ({ host: other.name, names: [other.address, clientAddress(other)] }));
}

/** @param senders hosts of the cluster that use these ports too */
export function forClients(
  host: HostView,
  port: readonly number[],
  senders: readonly Sender[],
): readonly Opening[] {
  const networks = host.setting(joinSettings, 'rabbit_firewall_clients');
  return port.length === 0 ? [] : [{ port, ...(networks && { networks, senders, exclusive: true }) }];
}

/** @param senders hosts of the cluster that use these ports too */
export function forAdmins(
  host: HostView,
  port: readonly number[],
  senders: readonly Sender[] = [],
): readonly Opening[] {
  const networks = host.setting(joinSettings, 'rabbit_firewall_admins');
  return port.length === 0 ? [] : [{ port, senders, ...(networks && { networks, exclusive: true }) }];
}
