import { defineHandoff, type Gate, type HostView, type Secret } from '../../lib/index.ts';
import { foundingOf } from '../domain/rabbitmq/membership/founding.ts';
import { brokersOf, chooseFounder } from '../domain/rabbitmq/membership/founding-node.ts';
import { evaluateStandalone } from '../domain/rabbitmq/membership/standalone.ts';
import type { BrokerUser, Snapshot } from '../domain/rabbitmq/node/snapshot.ts';
import { hasPassword, isSetByUs } from '../domain/rabbitmq/users/password.ts';
import { joinSettings } from '../domain/settings/rabbitmq/join.ts';

/** The name and the publicly known password of the user that every new broker has. */
const GUEST = 'guest';

/** The administrator of the cluster that the others join, as it is now. */
export interface Administrator {
  readonly user: BrokerUser | undefined;
  /** The wanted password. */
  readonly password: Secret | undefined;
  /** Its password may be changed: the operator confirms it, or nobody else relies on the current one. */
  readonly update: boolean;
}

/** Reads the administrator from the founding node. Undefined when no broker answers. */
export function administratorOf(
  nodes: ReadonlyMap<string, Snapshot>,
  playHosts: readonly HostView[],
): Administrator | undefined {
  const founding = foundingOf(playHosts);
  const founder = chooseFounder(nodes, founding);
  const host = playHosts.find(({ name }) => name === founder?.host);
  if (founder === undefined || host === undefined) return undefined;
  const name = host.setting(joinSettings, 'rabbit_admin_user');
  const user = founder.node.live?.users?.find((each) => each.name === name);
  const update =
    host.setting(joinSettings, 'rabbit_admin_password_update') ||
    (user !== undefined &&
      (isSetByUs(user, nodes.values()) || isUnusedGuest(user, founder.node, founding.harmless(host.name))));
  return { user, password: host.setting(joinSettings, 'rabbit_admin_password'), update };
}

/** Whether the user is the one of a new broker: it has the public password, and the cluster has neither data nor clients. */
function isUnusedGuest(user: BrokerUser, node: Snapshot, harmless: readonly string[]): boolean {
  return (
    user.name === GUEST &&
    hasPassword(user, GUEST) &&
    evaluateStandalone(node, harmless).standing === 'empty' &&
    guestsOf([node])?.length === 0
  );
}

/**
 * Why the password of an existing user is not changed; undefined if it is right or may be changed. Applications may
 * still use the old one.
 * @param update see {@link Administrator}
 */
export function passwordRefusal(
  user: BrokerUser | undefined,
  password: Secret,
  update: boolean,
): string | undefined {
  if (user === undefined || update || hasPassword(user, password)) return undefined;
  return `the user ${user.name} exists with a password that is neither rabbit_admin_password nor one that ts-play has set; to change it on the broker, add: -e rabbit_admin_password_update=true; to keep it, correct rabbit_admin_password or set another rabbit_admin_user`;
}

/** The connections of guest that these nodes report. Null if they are unknown, because a member does not answer. */
export function guestsOf(nodes: readonly Pick<Snapshot, 'live'>[]): readonly string[] | null {
  if (nodes.some(({ live }) => live?.guestConnections === null)) return null;
  return [...new Set(nodes.flatMap(({ live }) => live?.guestConnections ?? []))];
}

/** The connections of guest before the run. Clients lose them when their broker restarts, and connect again later. */
export const guestConnections = defineHandoff<readonly string[] | null>({
  name: 'connections of guest',
  from: 'the preflight of rabbit-join',
  scope: 'run',
});

/** The password of an existing administrator is not changed by accident. Checked before the first change. */
export const sameAdministrator: Gate = {
  name: "the administrator's password is the one in the inventory",
  at: ['preflight'],
  async check(context) {
    const { playHosts, handOff } = context;
    const nodes = await brokersOf(context);
    handOff(guestConnections, guestsOf([...nodes.values()]));
    const admin = administratorOf(nodes, playHosts);
    if (admin?.password === undefined) return [];
    const reason = passwordRefusal(admin.user, admin.password, admin.update);
    return reason === undefined ? [] : [reason];
  },
};
