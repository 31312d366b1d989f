import { type NoVars, type Step, type StepContext, step, type Task } from '../../../../lib/index.ts';
import { noteRestarts } from '../../rabbitmq/leaders/steps.ts';
import { askUnread } from '../../rabbitmq/rollback/previous-settings.ts';
import { restartSequence } from '../sequence.ts';
import { baselineForOperation } from './baseline.ts';
import { brokerPhases } from './phases.ts';

/** The parts of a rolling operation that differ from one operation to another. */
interface Rolling<T> {
  /** The inventory group of the proxies. */
  readonly proxyGroup: string;
  /** The hosts that still need the operation, by name, with their targets. */
  readonly due: (context: StepContext<NoVars>) => Promise<ReadonlyMap<string, T>>;
  /** The tasks for a broker that is out of service. They leave it running. */
  readonly action: (target: T) => readonly Task[];
  /** The tasks after it is back in service. */
  readonly after?: readonly Task[];
}

/** The rolling sequence around an action, for a play with `serial: 1`. */
export function rollingStep<T>({ proxyGroup, due, action, after = [] }: Rolling<T>): Step<NoVars> {
  return step('stop and start the broker', async (context) => {
    const targets = await due(context);
    const brokers = context.hosts.filter(({ name }) => targets.has(name));
    await noteRestarts(context, brokers.length > 0);
    if (brokers.length === 0) return;
    const [baseline, unread] = await Promise.all([
      baselineForOperation(context, proxyGroup, brokers),
      context.query(brokers, askUnread),
    ]);
    return (host) => {
      const target = targets.get(host.name);
      if (target === undefined) return [];
      // The restart also loads the settings that an interrupted run has written.
      const others = context.playHosts.map(({ name }) => name).filter((name) => name !== host.name);
      const settings = unread.get(host.name)?.length ? { others, isUntried: false } : undefined;
      return [
        ...restartSequence(action(target), (change) => brokerPhases(host, baseline, { change, settings })),
        ...after.map((task) => ({ ...task, isAuxiliary: true })),
      ];
    };
  });
}
