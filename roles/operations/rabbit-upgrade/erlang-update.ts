import { inputError, packageTransaction, type StepContext } from '../../../lib/index.ts';
import { orProblem } from '../../domain/rabbitmq/install/erlang.ts';
import { askInstalled, ERLANG, isErlangRuntime } from '../../domain/rabbitmq/install/installed.ts';
import { erlangProblem } from '../../domain/rabbitmq/versions/erlang-versions.ts';
import { INSTALLED } from './offer.ts';
import { brokerPackage } from './packages.ts';
import { HOST_ERLANG } from './plan.ts';

/**
 * Returns the `packages` and `version` of an upgrade that updates Erlang and keeps the installed RabbitMQ.
 * @throws PlayError `input` if a version of RabbitMQ is requested
 */
export function onlyErlang({
  packages,
  version,
}: {
  readonly packages: readonly string[];
  readonly version?: string | undefined;
}): { readonly packages: readonly string[]; readonly version: string } {
  if (version !== undefined)
    throw inputError('--erlang keeps the installed RabbitMQ, so it cannot be combined with --version', {
      next: 'run the playbook once with each option',
    });
  return {
    packages: packages.some(isErlangRuntime) ? packages : [...packages, HOST_ERLANG],
    version: INSTALLED,
  };
}

/** Warns about a compatible Erlang update that the listed packages leave out. No other playbook installs it. */
export async function warnOfErlangUpdate(
  { hosts, query, warn }: Pick<StepContext<unknown>, 'hosts' | 'query' | 'warn'>,
  names: readonly string[],
): Promise<void> {
  if (names.includes(HOST_ERLANG) || names.some(isErlangRuntime)) return;
  for (const [name, { manager, broker, isErlangPackaged }] of await query(
    hosts,
    askInstalled(brokerPackage(names)),
  )) {
    if (!manager || !broker || !isErlangPackaged) continue;
    const erlang = ERLANG[manager];
    const planned = (await query([{ name }], orProblem(packageTransaction.plan([erlang])))).get(name);
    const version = planned && !('problem' in planned) ? planned.get(erlang) : undefined;
    if (version !== undefined && erlangProblem(broker.version, version) === undefined)
      warn(
        `${erlang} ${version} is available, but not listed in packages: to install it, run this playbook with --erlang`,
      );
  }
}
