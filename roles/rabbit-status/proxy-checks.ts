import type { HostView, StepContext } from '../../lib/index.ts';
import { CHECK_USER, checkUsersOf, hasMemberCheck } from '../domain/haproxy/check-user.ts';
import { hasLogin } from '../domain/rabbitmq/entities/user.ts';
import type { Live } from '../domain/rabbitmq/node/snapshot.ts';
import { managesHaproxy } from '../domain/settings/haproxy.ts';

/** Notes about failed brokers that the proxies would not notice. */
export function proxyCheckNotes(
  context: Pick<StepContext<unknown>, 'group' | 'playHosts'>,
  proxies: readonly HostView[],
  live: Pick<Live, 'users'> | undefined,
): readonly string[] {
  if (context.playHosts.length < 2) return [];
  const managed = proxies.filter(managesHaproxy);
  const users = live?.users;
  const isRefused = context.playHosts
    .flatMap((broker) => checkUsersOf(broker, context))
    .some((wanted) => users?.some((user) => user.name === wanted.name && hasLogin(user, wanted)) === false);
  return [
    !managed.every(hasMemberCheck) &&
      'HAProxy may send clients to a broker that was reset: set haproxy_check: member, and run site.ts',
    isRefused &&
      `HAProxy can't recognize a broker that was reset, because its user ${CHECK_USER} is missing or has another password: run site.ts`,
  ].filter((note) => note !== false);
}
