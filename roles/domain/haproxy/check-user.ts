import { createHmac } from 'node:crypto';
import { type HostView, type Secret, type StepContext, secret } from '../../../lib/index.ts';
import { backendsOf, haproxySettings, managesHaproxy } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';
import { entitiesSettings } from '../settings/rabbitmq/entities.ts';

/** The RabbitMQ user of `haproxy_check: member`. Only members of the cluster know it. */
export const CHECK_USER = 'ts-play-haproxy';

/** Its password is derived, so that the inventory needs no further secret and the proxies store no administrator's password. */
export function checkPassword(statsPassword: Secret): Secret {
  return secret(createHmac('sha256', statsPassword.reveal()).update(CHECK_USER).digest('hex').slice(0, 32));
}

export function hasMemberCheck(proxy: Pick<HostView, 'setting'>): boolean {
  return managesHaproxy(proxy) && proxy.setting(haproxySettings, 'haproxy_check') === 'member';
}

/** The virtual host that the check connects to. */
export function checkVhostOf({ setting }: HostView): string {
  if (!setting(entitiesSettings, 'rabbit_entities_vhosts_absent').includes('/')) return '/';
  return setting(entitiesSettings, 'rabbit_entities_vhosts')[0]?.name ?? '/';
}

/** Lets the check connect, and use no resource. The check also works without it, but then the broker logs an error for each connection. */
export function checkPermissionOf(broker: HostView) {
  return { user: CHECK_USER, vhost: checkVhostOf(broker), configure: '^$', write: '^$', read: '^$' };
}

/** The user that the proxies of a broker need, if any. Its tag only lets it log in to the API. */
export function checkUsersOf(broker: HostView, groups: Pick<StepContext<unknown>, 'group'>) {
  return groups
    .group(broker.setting(configSettings, 'rabbit_config_proxy_group'))
    .filter(
      (proxy) => hasMemberCheck(proxy) && backendsOf(proxy, groups).some(({ name }) => name === broker.name),
    )
    .slice(0, 1)
    .flatMap((proxy) => proxy.setting(haproxySettings, 'haproxy_stats_password') ?? [])
    .map((stats) => ({ name: CHECK_USER, password: checkPassword(stats), tags: ['management'] }));
}
