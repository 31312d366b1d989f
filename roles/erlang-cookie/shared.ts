import { defineFact, type Secret, type StepContext, sh } from '../../lib/index.ts';
import { WEAK_COOKIE, WEAK_COOKIE_NOTE } from '../domain/rabbitmq/membership/weak-cookie.ts';
import { BROKER_SERVICE } from '../domain/rabbitmq/node/commands.ts';
import {
  askBootedBroker,
  askBroker,
  isActive,
  knownMembers,
  type Snapshot,
} from '../domain/rabbitmq/node/snapshot.ts';
import type { Vars } from '../domain/settings/rabbitmq/cookie.ts';
import { isGenerated, newCookie } from './choose.ts';
import { chosenCookie } from './live-change.ts';

/** Such a broker would return to the old cookie at its next start. */
const askOverride = defineFact({
  name: "whether the broker's environment overrides its key file",
  script: sh`if { cat /etc/rabbitmq/rabbitmq-env.conf; systemctl cat ${BROKER_SERVICE}; } 2>/dev/null | grep -E '^[^#]*(-setcookie|ERLANG_COOKIE)' >/dev/null; then echo yes; fi`,
  parse: ({ stdout }) => stdout.trim() === 'yes',
});

/** The cookie for all hosts: the configured one, that of the cluster, or a new one instead of a weak one. */
export async function sharedCookie(
  context: StepContext<Vars>,
): Promise<{ readonly cookie: Secret; readonly isNew: boolean }> {
  const { hosts, warn } = context;
  const given = hosts.find(({ vars }) => vars.erlang_cookie)?.vars.erlang_cookie;
  const cookie = given ?? (await chosenCookie(context, hosts[0]?.vars.erlang_cookie_seed));
  if (!WEAK_COOKIE.test(cookie.reveal())) return { cookie, isNew: isGenerated(cookie) };
  if (given === undefined && (await canReplaceEverywhere(context)))
    return { cookie: newCookie(), isNew: true };
  warn(WEAK_COOKIE_NOTE);
  return { cookie, isNew: false };
}

/** A member that kept the old cookie could not connect to the others again. */
async function canReplaceEverywhere({ hosts, playHosts, query }: StepContext<Vars>): Promise<boolean> {
  if (hosts.length < playHosts.length) return false;
  const [found, overrides] = await Promise.all([query(hosts, askBroker), query(hosts, askOverride)]);
  const isSilent = (node: Snapshot | undefined) =>
    node !== undefined && !node.live && (isActive(node) || node.unit === 'activating');
  // On a slow new host, the broker is still booting.
  const booted = await query(
    hosts.filter(({ name }) => isSilent(found.get(name))),
    askBootedBroker,
  );
  const nodes = [...new Map([...found, ...booted]).values()];
  const reached = new Set(nodes.map(({ node }) => node));
  return (
    nodes.length === hosts.length &&
    !nodes.some(isSilent) &&
    nodes.flatMap(knownMembers).every((node) => reached.has(node)) &&
    ![...overrides.values()].includes(true)
  );
}
