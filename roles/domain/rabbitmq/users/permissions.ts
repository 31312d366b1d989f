import type { Live } from '../node/snapshot.ts';

/** The virtual hosts on which a user does not have all permissions. */
export function vhostsWithoutAll(
  { vhosts, permissions }: Pick<Live, 'vhosts' | 'permissions'>,
  user: string,
): readonly string[] {
  return (vhosts ?? []).filter(
    (vhost) =>
      !permissions?.some(
        (grant) =>
          grant.user === user &&
          grant.vhost === vhost &&
          [grant.configure, grant.write, grant.read].every((pattern) => pattern === '.*'),
      ),
  );
}
