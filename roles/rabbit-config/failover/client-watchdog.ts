import { createHash } from 'node:crypto';
import { defineTask, file, type RoleHost, type Task, type TaskType } from '../../../lib/index.ts';
import { callOf, definitionsOf } from '../../domain/rabbitmq/erlang/program.ts';
import { brokerWriter } from '../../domain/rabbitmq/erlang/writer.ts';
import { askBroker, type Snapshot } from '../../domain/rabbitmq/facts/snapshot.ts';
import { configFolder } from '../../domain/rabbitmq/install/tarball.ts';
import { FIRST_START } from '../../domain/rabbitmq/tasks/restarted.ts';
import { CLIENT_WATCHDOG, hasClientFailover, hasFastFailover } from '../../domain/settings/failover.ts';
import type { Vars } from '../../domain/settings/rabbitmq/config.ts';
import type { PartitionFiles } from '../partition-files.ts';
import { bootLineRemoved, runAtBoot } from './boot-script.ts';

const START = 'client_watchdog:start';
const start = brokerWriter<[version: string]>(START);
const stop = brokerWriter<[]>('client_watchdog:stop');

/** Distinguishes a running watchdog from the watchdog of another release. */
function version(): string {
  return createHash('sha256')
    .update(definitionsOf([START]))
    .digest('hex')
    .slice(0, 12);
}

/** The watchdog in a running broker. A stopped broker starts it from its files. */
export const clientWatchdogType: TaskType<{ readonly runs: boolean }, Snapshot> = {
  name: 'rabbit-client-watchdog',
  title: ({ runs }) => `broker runs ${runs ? 'with' : 'without'} the client watchdog`,
  logStyle: { isSelfExplanatory: true },
  claims: ({ runs }) => ({ 'rabbitmq client watchdog': String(runs) }),
  fact: () => askBroker,
  diff({ live }, { runs }, pending) {
    if (live === undefined || pending.some(({ claims }) => FIRST_START in claims)) return [];
    const [from, to] = [live.clientWatchdog ?? 'none', runs ? version() : 'none'];
    return from === to ? [] : [{ what: 'client watchdog', from, to }];
  },
  apply: ({ runs }) => (runs ? start(version()) : stop()),
};

const clientWatchdog = defineTask(clientWatchdogType);

/** The tasks for `rabbit_client_failover`. The script is removed last, so that the next run finishes an interrupted removal. */
export function clientWatchdogTasks(
  host: RoleHost<Vars>,
  files: PartitionFiles | undefined,
): readonly Task[] {
  if (!hasClientFailover(host))
    return files?.hasClientWatchdog
      ? [
          bootLineRemoved(CLIENT_WATCHDOG),
          clientWatchdog({ runs: false }),
          file({ path: CLIENT_WATCHDOG, state: 'absent' }),
        ]
      : [];
  const content = `%% Managed by ts-play for rabbit_client_failover. rabbitmq-env.conf makes the broker run this after its boot.
${callOf(START, `<<"${version()}">>`)}
`;
  return [
    // Fast failover has made the directory for its other files.
    ...(hasFastFailover(host) ? [] : [configFolder(host)]),
    ...runAtBoot(CLIENT_WATCHDOG, content),
    clientWatchdog({ runs: true }),
  ];
}

/** A warning if the broker would not start the watchdog; otherwise undefined. */
export function clientWatchdogAdvice(
  host: RoleHost<Vars>,
  files: PartitionFiles | undefined,
): string | undefined {
  if (!hasClientFailover(host) || files?.env === undefined) return undefined;
  return `${host.name} reads ${files.env}, which ts-play does not edit: its client watchdog ends with each restart, so run this again after a restart`;
}
