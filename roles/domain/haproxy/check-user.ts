import { createHmac } from 'node:crypto';
import { type HostView, type Secret, type StepContext, secret } from '../../../lib/index.ts';
import { backendsOf, haproxySettings, managesHaproxy } from '../settings/haproxy.ts';
import { configSettings } from '../settings/rabbitmq/config.ts';

/** The RabbitMQ user of `haproxy_check: member`. Only members of the cluster know it. */
export const CHECK_USER = 'ts-play-haproxy';

/** Its password is derived, so that the inventory needs no further secret and the proxies store no administrator's password. */
export function checkPassword(statsPassword: Secret): Secret {
  return secret(createHmac('sha256', statsPassword.reveal()).update(CHECK_USER).digest('hex').slice(0, 32));
}

export function hasMemberCheck(proxy: Pick<HostView, 'setting'>): boolean {
  return managesHaproxy(proxy) && proxy.setting(haproxySettings, 'haproxy_check') === 'member';
}

/** The user that the proxies of a broker need, if any. It has no permissions, and its tag only lets it log in to the API. */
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
