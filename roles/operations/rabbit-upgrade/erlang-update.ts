import { packageTransaction, type StepContext } from '../../../lib/index.ts';
import { orProblem } from '../../domain/rabbitmq/install/erlang.ts';
import { askInstalled, ERLANG, isErlangRuntime } from '../../domain/rabbitmq/install/installed.ts';
import { erlangProblem } from '../../domain/rabbitmq/rules/erlang-versions.ts';
import { brokerPackage } from './packages.ts';
import { packagesOption } from './plan.ts';

/** Warns about a compatible Erlang update that the listed packages leave out. No other playbook installs it. */
export async function warnOfErlangUpdate(
  { hosts, query, warn }: Pick<StepContext<unknown>, 'hosts' | 'query' | 'warn'>,
  names: readonly string[],
): Promise<void> {
  if (names.some(isErlangRuntime)) return;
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
        `${erlang} ${version} is available, but not listed in packages: to install it, run this playbook with ${packagesOption([...names, erlang])}`,
      );
  }
}
