import type { Change } from '../../../../lib/index.ts';
import { resource } from '../../resources.ts';
import type { BrokerUser } from '../node/snapshot.ts';
import { hasPassword } from '../users/password.ts';
import { sorted } from './compare.ts';
import type { MetadataEdit } from './edits.ts';
import { type Entities, entityName, type LimitedUser } from './entities.ts';
import { absent, type Entity, type WantedUser } from './entity.ts';

/**
 * A user in the broker's internal database. Omitted properties stay unchanged. A new user without a password can't log
 * in with one.
 */
export function user(wanted: WantedUser): Entity {
  const now = (state: Entities) => state.users.find(({ name }) => name === wanted.name);
  const { tags, limits } = wanted;
  return {
    title: `user ${wanted.name}`,
    resources: [resource(entityName('user', wanted.name), JSON.stringify({ tags, limits }))],
    user: () => wanted,
    things: () => [
      { what: 'user', name: wanted.name },
      ...(tags ?? []).map((name) => ({ what: 'user_tag', user: wanted.name, name }) as const),
      ...Object.keys(limits ?? {}).map((name) => ({ what: 'user_limit', user: wanted.name, name }) as const),
    ],
    differences: (state) => differences(now(state), wanted),
    edits: (state, changes) => userEdits(now(state), wanted, changes),
  };
}

export function userAbsent(name: string): Entity {
  return absent(
    `user ${name}`,
    entityName('user', name),
    ({ users }) => users.some((each) => each.name === name),
    { what: 'user', name },
  );
}

function differences(now: LimitedUser | undefined, wanted: WantedUser): readonly Change[] {
  const changes: Change[] = [];
  if (now === undefined) changes.push({ what: 'user', from: 'absent', to: 'present' });
  else if (!hasLogin(now, wanted)) changes.push({ what: 'password' });
  const tags = sorted(now?.tags ?? []).join(' ');
  if (wanted.tags && sorted(wanted.tags).join(' ') !== tags)
    changes.push({ what: 'tags', from: tags, to: sorted(wanted.tags).join(' ') });
  for (const [limit, value] of Object.entries(wanted.limits ?? {})) {
    const current = now?.limits[limit];
    if (current !== value)
      changes.push({
        what: limit,
        from: current === undefined ? 'none' : String(current),
        to: String(value),
      });
  }
  return changes;
}

/** Whether the user has the wanted password or hash. */
export function hasLogin(now: BrokerUser, { password, hash }: WantedUser): boolean {
  if (password) return hasPassword(now, password);
  return hash === undefined || (hash.value === now.hash && hash.algorithm === now.algorithm);
}

/** The edits for these changes of a user. */
export function userEdits(
  now: BrokerUser | undefined,
  wanted: WantedUser,
  changes: readonly Change[],
): readonly MetadataEdit[] {
  const has = (what: string) => changes.some((change) => change.what === what);
  const tags = sorted(wanted.tags ?? now?.tags ?? []);
  const made: MetadataEdit[] = [];
  if (has('user') || has('password')) {
    const user = { name: wanted.name, tags: tags.join(','), ...login(wanted) };
    made.push({ do: 'import', definitions: { users: [user] } });
    // An import splits tags at commas, trims them, and reads them as Latin-1.
    if (tags.some((tag) => /[^!-+\--~]/.test(tag))) made.push({ do: 'tags', user: wanted.name, tags });
  } else if (has('tags')) made.push({ do: 'tags', user: wanted.name, tags });
  const limits = Object.entries(wanted.limits ?? {}).filter(([limit]) => has(limit));
  if (limits.length > 0) made.push({ do: 'limits', user: wanted.name, limits: Object.fromEntries(limits) });
  return made;
}

function login({ password, hash }: WantedUser): Readonly<Record<string, unknown>> {
  if (password) return { password };
  if (hash) return { password_hash: hash.value, hashing_algorithm: hash.algorithm };
  return { password_hash: '', hashing_algorithm: 'rabbit_password_hashing_sha256' };
}
