import type { BrokerUser, Live } from '../domain/rabbitmq/node/snapshot.ts';
import { vhostsWithoutAll } from '../domain/rabbitmq/users/permissions.ts';

/** The user that `site.ts` will use as administrator. */
export interface Administrator {
  readonly name: string;
  /** Why this one. */
  readonly from: string;
  /** The virtual hosts on which it does not have all permissions. */
  readonly without: readonly string[];
  /** False if `site.ts` has to create it. */
  readonly exists: boolean;
}

/** The administrator with the most permissions; guest only if there is no other. */
export function chooseAdministrator(live: Live): Administrator {
  const administrators = (live.users ?? []).filter(({ tags }) => tags.includes('administrator'));
  const rank = (user: BrokerUser) => (user.name === 'guest' ? 1e9 : vhostsWithoutAll(live, user.name).length);
  const [best] = [...administrators].sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1));
  if (best === undefined) {
    const name = live.users?.some((user) => user.name === 'admin') ? 'ts-play' : 'admin';
    return { name, from: 'the cluster has no administrator', without: live.vhosts ?? [], exists: false };
  }
  const names = administrators.map(({ name }) => name).join(', ');
  return {
    name: best.name,
    from:
      best.name === 'guest'
        ? 'the only administrator; better create another one'
        : `administrators: ${names}`,
    without: vhostsWithoutAll(live, best.name),
    exists: true,
  };
}
