import {
  defineFact,
  defineHandoff,
  type Fact,
  type Layout,
  type Step,
  type StepContext,
  sh,
  type Task,
} from '../../../../lib/index.ts';
import { isDrained } from '../../markers/drained.ts';
import { backupDirectory, type ServiceName } from '../../markers/proxy-backup.ts';
import { UPDATES_TAG } from '../../ownership/automatic-updates.ts';
import {
  isDue,
  type ProxyBefore,
  type ProxyChange,
  type ServiceState,
  withoutHandlers,
  withoutStart,
} from './change.ts';
import type { Rollout } from './rollout.ts';

interface ProxyService<V> {
  readonly name: ServiceName;
  readonly pidFile: string;
  /** Whether the run may take over a service that has another PID file. */
  isAdopting?(vars: V): boolean;
  /** Whether the installation of its package starts the service, before its files are written. */
  startsWhenInstalled?(vars: V): boolean;
  /** If none of these files exists, the installation does not start the service. */
  readonly startFiles?: readonly string[];
  /** Installs, configures and starts the service. */
  readonly configure: Step<V>;
  /** Called only if a running service changes. */
  changeOf(context: StepContext<V>, proxies: readonly ProxyBefore<V>[]): Promise<ProxyChange<V>>;
}

interface Progress<V> {
  readonly rollout?: Rollout<V> | undefined;
  /** Whether the service was stopped or missing on a host that is not drained. */
  readonly isStarting?: boolean;
}

/** The steps of a role that changes a service on the proxies. If no running service changes, only the first step has tasks. */
export interface ProxySteps<V> {
  readonly changeStandby: Step<V>;
  readonly changeActive: Step<V>;
  readonly resume: Step<V>;
  readonly commit: Step<V>;
  progressOf(context: StepContext<V>): Promise<Progress<V>>;
}

export function proxySteps<V>(service: ProxyService<V>): ProxySteps<V> {
  const { name } = service;
  const progress = defineHandoff<Progress<V>>({
    name: `change of ${name}`,
    from: `the role ${name}-build`,
    scope: 'play',
  });
  const progressOf = (context: StepContext<V>) => context.received(progress, (): Progress<V> => ({}));
  const later =
    (stage: 'changeActive' | 'resume' | 'commit'): Step<V> =>
    async (context) =>
      (await progressOf(context)).rollout?.[stage](context) ?? (() => []);
  return {
    async changeStandby(context) {
      const askState = stateFact(
        service,
        context.hosts.some(({ vars }) => service.isAdopting?.(vars)),
      );
      const [layout, states] = await Promise.all([
        service.configure(context),
        context.query(context.hosts, askState),
      ]);
      if (context.differing === undefined) return layout;
      const proxies = await proxiesOf(service, context, layout, states);
      const rollout = proxies.some(isDue)
        ? await (await import('./rollout.ts')).planRollout(
            context,
            name,
            proxies,
            await service.changeOf(context, proxies),
          )
        : undefined;
      context.handOff(progress, {
        rollout,
        isStarting: proxies.some((each) => !each.isRunning && !each.isDrained),
      });
      return (
        rollout?.changeStandby ??
        ((host) => proxies.find((each) => each.host.name === host.name)?.tasks ?? [])
      );
    },
    changeActive: later('changeActive'),
    resume: later('resume'),
    commit: later('commit'),
    progressOf,
  };
}

/** Starts no process for a running service. HAProxy keeps running on a drained host. */
function stateFact<V>(
  { name, pidFile, startFiles = [] }: ProxyService<V>,
  isAdopting: boolean,
): Fact<ServiceState> {
  const isActive = isAdopting ? sh`systemctl is-active -q ${name}` : sh`false`;
  return defineFact({
    name: `state of ${name}`,
    script: sh`if [ -e ${pidFile} ] || ${isActive}; then echo running; fi
if [ ! -e ${pidFile} ]; then systemctl show -p ActiveState ${name} 2>/dev/null; fi
for file in ${startFiles}; do if [ -e "$file" ]; then echo configured; fi; done
if [ -d ${backupDirectory(name)} ]; then echo unfinished; fi
if ${isDrained}; then echo drained; fi`,
    parse: ({ stdout }) => ({
      isRunning: stdout.includes('running'),
      isStopped: /^ActiveState=(inactive|failed)$/m.test(stdout),
      isNew: !stdout.includes('configured'),
      isUnfinished: stdout.includes('unfinished'),
      isDrained: name === 'keepalived' && stdout.includes('drained') && !stdout.includes('running'),
    }),
  });
}

async function proxiesOf<V>(
  service: ProxyService<V>,
  context: StepContext<V>,
  layout: Layout<V>,
  states: ReadonlyMap<string, ServiceState>,
): Promise<readonly ProxyBefore<V>[]> {
  // The look-ahead has called the same function.
  const earlier = context.earlierTasks?.();
  const proxies = context.hosts.map(async (host) => {
    const state = states.get(host.name);
    if (state === undefined) return [];
    const tasks = earlier?.get(host.name)?.given ?? layout(host);
    const isSetUp = state.isRunning || state.isDrained;
    const watched = isSetUp ? tasks.filter(isReadByService) : [];
    const differing = (await context.differing?.(host.name, watched)) ?? [];
    const startsLast = state.isStopped && (state.isNew || !service.startsWhenInstalled?.(host.vars));
    const given = state.isDrained ? withoutStart(tasks) : startsLast ? withoutHandlers(tasks) : tasks;
    return [{ ...state, host, differing, tasks: given }];
  });
  return (await Promise.all(proxies)).flat();
}

function isReadByService({ type, options: { notify, tags } }: Task): boolean {
  return Boolean(notify) || (type === 'file' && !tags?.includes(UPDATES_TAG));
}
