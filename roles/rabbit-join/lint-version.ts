import type { Finding, LintUse, RoleHost } from '../../lib/index.ts';
import { endOfLife, type Lifetimes } from '../domain/end-of-life.ts';
import { wantedBroker, wantedSeries } from '../domain/rabbitmq/install/source.ts';
import type { Vars } from '../domain/settings/rabbitmq/join.ts';

/**
 * The ends of community support, from https://www.rabbitmq.com/release-information. The newest series is left out, because there is
 * none to upgrade to.
 */
const LIFETIMES: Lifetimes = {
  program: 'RabbitMQ',
  until: { '4.1': '2026-01', '4.2': '2026-07', '4.3': '2026-11' },
  next: 'upgrade the brokers with upgrade-rolling.ts or blue-green.ts, unless you get fixes from a distribution or under a commercial licence',
};

/** Checks the version that the variables choose. That of the distribution's package is known only to the host. */
export function lintVersion(use: LintUse<Vars>, host: RoleHost<Vars>): readonly Finding[] {
  const variable = host.vars.rabbit_version === undefined ? 'rabbit_source' : 'rabbit_version';
  const wanted = wantedBroker(host, host.vars.rabbit_packages[0] ?? '');
  const version = wanted?.version ?? wantedSeries(wanted);
  return version === undefined ? [] : endOfLife(LIFETIMES, version, use.at(host.name, variable));
}
