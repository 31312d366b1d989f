import { isDeepStrictEqual } from 'node:util';
import { few } from '../../few.ts';
import type { Live } from '../node/snapshot.ts';

/**
 * The entities of each kind by name, with the value that all members must share. Null if the node can't report them.
 */
type Kinds = Readonly<Record<string, ReadonlyMap<string, unknown> | null>>;

/**
 * Finds members whose metadata differs, though it must be the same in the whole cluster: users, passwords, permissions,
 * policies, virtual hosts, parameters with the limits of virtual hosts, topic permissions. The state that most members share counts as correct; if several are equal, the first.
 * @returns the differences by node; members without any are missing
 */
export function divergence(views: readonly Live[]): ReadonlyMap<string, string> {
  const reported = views.map((view) => ({ node: view.node, kinds: kindsOf(view) }));
  if (
    reported.every(
      ({ kinds }) =>
        differing(kinds, reported[0]?.kinds ?? kinds).length === 0 && !Object.values(kinds).includes(null),
    )
  )
    return new Map();
  const agreeing = reported.map(
    ({ kinds }) => reported.filter((other) => differing(kinds, other.kinds).length === 0).length,
  );
  const right = reported[agreeing.indexOf(Math.max(...agreeing))];
  if (right === undefined) return new Map();
  return new Map(
    reported.flatMap(({ node, kinds }) => {
      const names = differing(right.kinds, kinds);
      return names.length === 0 ? [] : [[node, `${few(names)} (compared with ${right.node})`] as const];
    }),
  );
}

function kindsOf(view: Live): Kinds {
  const { users, vhosts, permissions, policies, operatorPolicies, defaultQueueTypes: types, hashes } = view;
  return {
    'virtual host': named(vhosts, String, (vhost) => types?.[vhost] ?? null),
    user: named(
      users,
      ({ name }) => name,
      ({ tags }) => [...tags].sort(),
    ),
    'password of': named(
      users,
      ({ name }) => name,
      ({ hash, algorithm }) => [hash, algorithm],
    ),
    'permissions of': named(permissions, ({ user, vhost }) => `${user} on ${vhost}`),
    policy: named(policies, ({ name, vhost }) => `${name} on ${vhost}`),
    'operator policy': named(operatorPolicies, ({ name, vhost }) => `${name} on ${vhost}`),
    some: hashes
      ? new Map([
          ['parameters or limits of virtual hosts', hashes.parameters],
          ['global parameters', hashes.globalParameters],
          ['topic permissions', hashes.topicPermissions],
        ])
      : null,
  };
}

function named<T>(
  items: readonly T[] | null,
  name: (item: T) => string,
  rest: (item: T) => unknown = (item) => item,
): ReadonlyMap<string, unknown> | null {
  return items === null ? null : new Map(items.map((item) => [name(item), rest(item)]));
}

function differing(ones: Kinds, others: Kinds): readonly string[] {
  return Object.entries(ones).flatMap(([kind, one]) => {
    const other = others[kind];
    if (!one || !other || one === other) return [];
    return [...new Set([...one.keys(), ...other.keys()])]
      .filter(
        (name) => !one.has(name) || !other.has(name) || !isDeepStrictEqual(one.get(name), other.get(name)),
      )
      .map((name) => `${kind} ${name}`);
  });
}
