import { type HostView, PlayError } from '../../lib/index.ts';
import { few } from '../domain/few.ts';
import { CHECK_USER } from '../domain/haproxy/check-user.ts';
import { entriesIn } from '../domain/ownership/in-cluster.ts';
import { listedBy } from '../domain/ownership/listed.ts';
import { entryOf, ownerOf } from '../domain/ownership/recording.ts';
import type { ManagedItem } from '../domain/rabbitmq/entities/edits.ts';
import type { Named } from '../domain/rabbitmq/entities/entities.ts';
import type { Live } from '../domain/rabbitmq/node/snapshot.ts';
import type { Problem } from './causes.ts';
import type { Seen } from './seen.ts';

/** Notes about the administrators, permissions and policies that no broker's variables list. The user guest has its own note. */
export function unlistedNotes(brokers: readonly HostView[], live: Live | undefined): readonly string[] {
  if (live === undefined) return [];
  try {
    return notesOf(live, new Set(brokers.flatMap((host) => [...listedBy(host, live)])));
  } catch (error) {
    if (!(error instanceof PlayError)) throw error;
    return [`users, permissions and policies were not compared with the inventory: ${error.what}`];
  }
}

/** The policies that the inventory lists and site.ts has created, but that the cluster lacks. */
export function deletedPolicies(brokers: readonly HostView[], live: Live | undefined): readonly Named[] {
  const [host] = brokers;
  if (host === undefined || !live?.policies) return [];
  const present = live.policies.map(({ vhost, name }) => entryOf({ what: 'policy', vhost, name }));
  const gone = (entriesIn(live, ownerOf(host)) ?? []).flatMap((entry) => {
    const item: ManagedItem = JSON.parse(entry);
    return item.what === 'policy' && !present.includes(entry) ? [item] : [];
  });
  try {
    return gone.filter((item) => listedBy(host, live).has(entryOf(item)));
  } catch (error) {
    // unlistedNotes reports it.
    if (!(error instanceof PlayError)) throw error;
    return [];
  }
}

export function deletedPolicyProblems({ deletedPolicies = [] }: Seen): readonly Problem[] {
  if (deletedPolicies.length === 0) return [];
  const names = deletedPolicies.map(({ vhost, name }) => `${name} on ${vhost}`);
  return [
    {
      text: `policies of the inventory have been deleted: ${few(names)}`,
      next: 'run ts-play site.ts --role ha-policy --role rabbit-entities',
      explains: ['policy'],
    },
  ];
}

function notesOf(live: Live, listed: ReadonlySet<string>): readonly string[] {
  const unlisted = (item: ManagedItem, title: string) => (listed.has(entryOf(item)) ? [] : [title]);
  const note = (what: string, variable: string, titles: readonly string[] = []) =>
    titles.length === 0
      ? []
      : `${what} that the inventory does not list: ${few(titles.toSorted())}; add them to ${variable}, or to ${variable}_absent`;
  return [
    note(
      'administrators',
      'rabbit_entities_users',
      live.users
        ?.filter(({ name, tags }) => name !== 'guest' && tags.includes('administrator'))
        .flatMap(({ name }) => unlisted({ what: 'user_tag', user: name, name: 'administrator' }, name)),
    ),
    note(
      'permissions',
      'rabbit_entities_permissions',
      live.permissions
        ?.filter(({ user }) => user !== 'guest' && user !== CHECK_USER)
        .flatMap(({ user, vhost }) => unlisted({ what: 'permission', user, vhost }, `${user} on ${vhost}`)),
    ),
    note(
      'policies',
      'rabbit_entities_policies',
      live.policies?.flatMap(({ vhost, name }) =>
        unlisted({ what: 'policy', vhost, name }, `${name} on ${vhost}`),
      ),
    ),
    note(
      'operator policies',
      'rabbit_entities_parameters',
      live.operatorPolicies?.flatMap(({ vhost, name }) =>
        unlisted({ what: 'parameter', vhost, component: 'operator_policy', name }, `${name} on ${vhost}`),
      ),
    ),
  ].flat();
}
