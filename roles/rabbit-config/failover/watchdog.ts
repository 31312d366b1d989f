import { createHash } from 'node:crypto';
import {
  defineTask,
  file,
  type HostView,
  line,
  type RoleHost,
  type StepContext,
  type Task,
  type TaskType,
} from '../../../lib/index.ts';
import { withClusterAddresses } from '../../domain/cluster-address/resolve.ts';
import { FIRST_START } from '../../domain/rabbitmq/boot/restarted.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/call.ts';
import { argumentsOf, callOf } from '../../domain/rabbitmq/erlang/program.ts';
import { configFolder } from '../../domain/rabbitmq/install/tarball.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/node/snapshot.ts';
import { hasResource, resource } from '../../domain/resources.ts';
import { FAST, hasFastFailover } from '../../domain/settings/failover.ts';
import type { Vars } from '../../domain/settings/rabbitmq/config.ts';
import { joinSettings } from '../../domain/settings/rabbitmq/join.ts';
import {
  isWatchdogAllowed,
  WATCHDOG,
  WATCHDOG_HEADER,
  type WatchdogOptions,
} from '../../domain/settings/watchdog.ts';
import { keptLast } from '../env-order.ts';
import type { InitialMembers } from '../initial-members.ts';
import type { PartitionFiles } from '../partition-files.ts';
import { ENV } from '../paths.ts';
import { vhostModel } from './vhost-model.ts';
import { foundInDropIn } from './wanted.ts';

/** Operators mostly set SERVER_ADDITIONAL_ERL_ARGS, which cannot replace this variable. */
const NAME = 'SERVER_START_ARGS';
const OURS = { path: ENV, match: `^${NAME}=.* # ts-play` };

const start = brokerWriter<[options: object, isBoot: false]>('watchdog:start', { isPublic: true });
const stop = brokerWriter<[]>('watchdog:stop');
const callWith = (options: object) => callOf('watchdog:start', `hd(${argumentsOf([options]).list}), true`);

/** By options. The code is long, and each broker needs its version several times. */
const versions = new Map<string, string>();

/** The version changes with the code and with the options. */
function versioned(options: WatchdogOptions) {
  const key = JSON.stringify(options);
  const version =
    versions.get(key) ?? createHash('sha256').update(callWith(options)).digest('hex').slice(0, 12);
  versions.set(key, version);
  return { ...options, version };
}

/** The watchdog in a running broker, or none without `options`. A stopped broker starts it from its files. */
export const watchdogType: TaskType<{ readonly options?: WatchdogOptions }, Snapshot> = {
  name: 'rabbit-watchdog',
  title: ({ options }) => `broker runs ${options ? 'with' : 'without'} the watchdog`,
  logStyle: { isSelfExplanatory: true },
  resources: ({ options }) => [resource('rabbitmq watchdog', JSON.stringify(options ?? false))],
  fact: () => askBroker,
  diff({ live }, { options }, pending) {
    if (live === undefined || pending.some((each) => hasResource(each, FIRST_START))) return [];
    const from = live.watchdog ?? 'none';
    const to = options ? versioned(options).version : 'none';
    // On a side that was left out, it would discard messages that can still be moved.
    const isSplit = options?.partitions && live.partitions.length > 0;
    return from === to || isSplit ? [] : [{ what: 'watchdog', from, to }];
  },
  apply: ({ options }) => (options ? start(versioned(options), false) : stop()),
};

const watchdog = defineTask(watchdogType);

/** The proxies with their cluster addresses, if a broker has the watchdog. */
export function watchedProxies(context: StepContext<Vars>): Promise<readonly HostView[]> {
  const group = context.hosts.find(isWatchdogAllowed)?.vars.rabbit_config_proxy_group;
  return withClusterAddresses(context, group === undefined ? [] : context.group(group), 'ssh');
}

/**
 * The boot script, its line in rabbitmq-env.conf, and the running watchdog. The script is removed last, so that the next run finishes
 * an interrupted removal.
 * @param pauses whether the broker has `pause_minority` after this run; undefined if its partition handling is not managed
 * @param members further arguments for that line
 */
export function watchdogTasks(
  host: RoleHost<Vars>,
  files: PartitionFiles | undefined,
  pauses: boolean | undefined,
  proxies: readonly HostView[],
  members: InitialMembers = { args: '', tasks: [] },
): readonly Task[] {
  const [isAllowed, isFast, wasFast] = [
    isWatchdogAllowed(host),
    hasFastFailover(host),
    foundInDropIn(files) !== undefined,
  ];
  const hadPartitions = (files?.hasRejoin ?? files?.watchdog?.includes('partitions')) === true;
  const partitions = isAllowed && (isFast || (pauses ?? (hadPartitions && !wasFast)));
  const options: WatchdogOptions = {
    partitions,
    peers: proxies.map(({ address }) => address).sort(),
    exclusive: host.setting(joinSettings, 'rabbit_watchdog_exclusive_seconds'),
    silent: host.setting(joinSettings, 'rabbit_watchdog_silent_seconds'),
    model: vhostModel(host),
  };
  const running = watchdog(isAllowed ? { options } : {});
  const hasMembers = members.tasks.length > 0 || files?.members;
  if (!isAllowed && !hasMembers && !files?.watchdog && !isFast && !wasFast) {
    // A broker that does not read our rabbitmq-env.conf gets no files.
    if (files?.env !== undefined) return [running];
    if (!hadPartitions) return [];
  }
  const added = [
    isFast ? ` -kernel net_setuptime ${FAST.setupTime}` : '',
    members.args,
    isAllowed ? ` -run file eval ${WATCHDOG}` : '',
  ].join('');
  const header = [
    WATCHDOG_HEADER,
    partitions && 'partitions',
    `clients proxies exclusive=${options.exclusive} silent=${options.silent}`,
  ];
  const content = `${header.filter(Boolean).join(' ')}
%% Managed by ts-play. rabbitmq-env.conf makes the broker run this after its boot. rabbit_watchdog: false removes it.
${callWith(versioned(options))}\n`;
  // A value with the prefix would hide an operator's later line without it.
  const text = `${NAME}="\${RABBITMQ_${NAME}:-$${NAME}}${added}" RABBITMQ_${NAME}= # ts-play`;
  return [
    ...members.tasks,
    // Fast failover has made the directory for its other files.
    ...(added && !isFast ? [configFolder(host)] : []),
    // The script has Erlang's atom `undefined`: the engine would call the step many times to look for an unset variable.
    ...(isAllowed ? [{ ...file({ path: WATCHDOG, content, mode: '0644' }), given: () => [] }] : []),
    ...(added
      ? [line({ ...OURS, line: text, create: true }), keptLast(NAME, OURS.match)]
      : [line({ ...OURS, state: 'absent' })]),
    running,
    ...(isAllowed ? [] : [file({ path: WATCHDOG, state: 'absent' })]),
  ];
}
