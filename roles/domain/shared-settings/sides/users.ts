import type { HostView, Secret } from '../../../../lib/index.ts';
import { entriesIn } from '../../ownership/in-cluster.ts';
import { entryOf, ownerOf, removesLeftovers } from '../../ownership/recording.ts';
import { hasDefinitionsFile, readDefinitions } from '../../rabbitmq/entities/definitions.ts';
import type { WantedUser } from '../../rabbitmq/entities/entity.ts';
import { hasLogin } from '../../rabbitmq/entities/user.ts';
import { askBroker, type BrokerUser, type Live } from '../../rabbitmq/node/snapshot.ts';
import { hasPassword } from '../../rabbitmq/users/password.ts';
import { ENTITIES, JOIN, LEFTOVERS, type Part } from '../../role-parts.ts';
import { entitiesSettings } from '../../settings/rabbitmq/entities.ts';
import { joinSettings } from '../../settings/rabbitmq/join.ts';
import { type Context, digestOf, factOf, type Side } from '../model.ts';

interface Credentials {
  readonly user: string;
  readonly digest: string;
  readonly password: Secret;
}

interface Account extends BrokerUser {
  /** Set if the run changes the password: the digest of the new credentials, or empty if only their hash is known. */
  readonly newDigest?: string;
}

type Accounts = ReadonlyMap<string, Account>;

function credentialsOf(user: string, password: Secret): Credentials {
  return { user, password, digest: digestOf(`${user}:${password.reveal()}`) };
}

/** The users in the cluster's internal database. */
export const accounts: Side<Accounts> = {
  program: 'RabbitMQ',
  parts: [JOIN, ENTITIES, LEFTOVERS],
  isClusterWide: true,
  async read(host, context) {
    const live = (await factOf(host, context, askBroker))?.live;
    if (!live?.users) return undefined;
    const deployed = new Map(live.users.map((user) => [user.name, { ...user, tags: user.tags.toSorted() }]));
    return {
      deployed,
      after(isSelected) {
        const all = new Map<string, Account>(deployed);
        if (isSelected(JOIN)) setAdministrator(all, host);
        if (isSelected(ENTITIES)) setListedUsers(all, host);
        if (isSelected(LEFTOVERS) && removesLeftovers(host)) removeUnlistedTags(all, host, live);
        return all;
      },
    };
  },
};

function canLogIn({ user, digest, password }: Credentials, all: Accounts | undefined): boolean {
  const account = all?.get(user);
  if (account === undefined) return false;
  if (account.newDigest) return account.newDigest === digest;
  return hasPassword(account, password);
}

/** The role that has yet to make a login work, among the accepted parts. */
export async function roleThatEnables(
  { user, password }: { readonly user: string; readonly password: Secret },
  broker: HostView,
  context: Context,
  isCandidate: (part: Part) => boolean,
): Promise<string | undefined> {
  const parts = [JOIN, ENTITIES].filter(isCandidate);
  const values = parts.length > 0 ? await accounts.read(broker, context, broker) : undefined;
  const login = credentialsOf(user, password);
  if (values === undefined || canLogIn(login, values.deployed)) return undefined;
  return parts.find((part) =>
    canLogIn(
      login,
      values.after((each) => each === part),
    ),
  )?.role;
}

function setAdministrator(all: Map<string, Account>, { setting }: HostView): void {
  const name = setting(joinSettings, 'rabbit_admin_user');
  const tags = [...(all.get(name)?.tags ?? []), 'administrator'];
  setUser(all, { name, tags, password: setting(joinSettings, 'rabbit_admin_password') });
}

function setListedUsers(all: Map<string, Account>, host: HostView): void {
  for (const name of host.setting(entitiesSettings, 'rabbit_entities_users_absent')) all.delete(name);
  for (const user of listedUsers(host).values()) setUser(all, user);
}

function setUser(all: Map<string, Account>, wanted: WantedUser): void {
  const { name, password, hash } = wanted;
  const now = all.get(name);
  const tags = [...new Set(wanted.tags ?? now?.tags)].sort();
  if (now && hasLogin(now, wanted)) all.set(name, { ...now, tags });
  else {
    const newDigest = password ? credentialsOf(name, password).digest : '';
    all.set(name, { name, tags, hash: hash?.value ?? '', algorithm: hash?.algorithm ?? '', newDigest });
  }
}

function removeUnlistedTags(all: Map<string, Account>, host: HostView, live: Live): void {
  const recorded = new Set(entriesIn(live, ownerOf(host)));
  const listed = listedUsers(host);
  for (const [user, account] of all) {
    if (user === host.setting(joinSettings, 'rabbit_admin_user')) continue;
    const stays = (name: string) =>
      listed.get(user)?.tags?.includes(name) || !recorded.has(entryOf({ what: 'user_tag', user, name }));
    all.set(user, { ...account, tags: account.tags.filter(stays) });
  }
}

/** The users of rabbit-entities. Variables take precedence over definitions files. */
function listedUsers({ setting }: HostView): ReadonlyMap<string, WantedUser> {
  const inFiles = setting(entitiesSettings, 'rabbit_entities_definitions')
    .filter(hasDefinitionsFile)
    .flatMap(readDefinitions)
    .flatMap(({ user }) => user?.() ?? [])
    .filter(({ name }) => name !== setting(joinSettings, 'rabbit_admin_user'));
  return new Map(
    [...inFiles, ...setting(entitiesSettings, 'rabbit_entities_users')].map((user) => [user.name, user]),
  );
}
