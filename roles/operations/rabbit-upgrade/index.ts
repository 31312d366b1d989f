import {
  defineHandoff,
  defineOperation,
  type NoVars,
  type StepContext,
  step,
  type Task,
} from '../../../lib/index.ts';
import { definitionsFirst } from '../../domain/rabbitmq/entities/definitions-saved.ts';
import { runningHosts } from '../../domain/rabbitmq/health/gates.ts';
import { askPin, seriesPin } from '../../domain/rabbitmq/install/series-pin.ts';
import { replacing } from '../../domain/replacing.ts';
import { whileDown } from '../../domain/rolling/brokers/components.ts';
import { rollingStep } from '../../domain/rolling/brokers/operation-step.ts';
import { CLUSTER_ROLE } from '../../domain/self-contained-steps.ts';
import { proxyGroupParam } from '../support/proxy-group.ts';
import { warnOfErlangUpdate } from './erlang-update.ts';
import { type Target, targetsOf } from './target.ts';

export { onlyErlang } from './erlang-update.ts';
export { featureFlags } from './flags.ts';
export { canUpgrade } from './gate.ts';
export { brokerPackage, updateLists } from './packages.ts';
export { repositoryTasks, upstreamRepositories } from './target.ts';

/** Whether this run has saved the definitions. */
const areSaved = defineHandoff<boolean>({
  name: 'saved definitions',
  from: 'the operation rabbit-upgrade',
  scope: 'run',
});

/** Drains and upgrades one broker at a time. For a play with `serial: 1` and the gate {@link canUpgrade}. */
export const rabbitUpgrade = defineOperation({
  name: 'rabbit-upgrade',
  ...CLUSTER_ROLE,
  description: 'Upgrades brokers one at a time, draining each one first.',
  params: {
    type: 'object',
    additionalProperties: false,
    properties: replacing(['rabbit_upgrade_', 'upgrade_'], {
      version: {
        type: 'string',
        pattern: '^[0-9A-Za-z.:+~-]+$',
        description:
          "The version to upgrade to: a RabbitMQ version or a full package version. Default: the newest that the inventory allows in the host's package lists.",
      },
      packages: {
        type: 'array',
        items: { type: 'string' },
        minItems: 1,
        default: ['rabbitmq-server'],
        description:
          'The packages to upgrade. List RabbitMQ first. The other packages, such as Erlang, get their newest version.',
      },
      proxy_group: proxyGroupParam,
    }),
  },
  steps({ packages, version, proxy_group }) {
    // Depends on the installed version, so that a new run continues an interrupted one.
    const due = (context: StepContext<NoVars>) => targetsOf(context, packages, version);
    return [
      step('download the new version', async (context) => {
        const targets = await due(context);
        await warnOfErlangUpdate(context, packages);
        const saving = targets.size > 0 ? await beforeFirst(context) : [];
        const [first] = targets.keys();
        return ({ name }) => [...(name === first ? saving : []), ...(targets.get(name)?.prepare ?? [])];
      }),
      rollingStep<Target>({
        proxyGroup: proxy_group,
        due,
        action: (target) => [whileDown(target.title, target.install)],
      }),
      step('pin the new release series', async ({ hosts, query }) => {
        const pins = await query(hosts, askPin);
        return ({ name }) => (pins.get(name)?.content ? [seriesPin({ isPinned: true })] : []);
      }),
    ];
  },
});

/** Before the first broker of a run is upgraded: saves the definitions. */
async function beforeFirst(context: StepContext<NoVars>): Promise<readonly Task[]> {
  if (await context.received(areSaved, () => false)) return [];
  context.handOff(areSaved, true);
  return definitionsFirst(context, await runningHosts(context));
}
