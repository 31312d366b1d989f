import { file, type RoleHost, type Task } from '../../../lib/index.ts';
import { FAST, hasFastFailover } from '../../domain/settings/failover.ts';
import type { Vars } from '../../domain/settings/rabbitmq/config.ts';
import { advancedConfig, isAdvancedManaged } from '../advanced.ts';
import { DETECTOR_HEADER, type PartitionFiles } from '../partition-files.ts';
import { ADVANCED } from '../paths.ts';

/** The interval of the failure detector of quorum queues and Khepri. In 3.10, only advanced.config can set it. */
const TERM = `{aten, [{poll_interval, ${FAST.pollInterval}}]}`;

function isWanted(host: RoleHost<Vars>): boolean {
  return (
    hasFastFailover(host) &&
    !('raft.adaptive_failure_detector.poll_interval' in host.vars.rabbit_config_settings)
  );
}

/** Whether advanced.config has, or gets, other settings. */
function isTaken({ vars }: RoleHost<Vars>, files: PartitionFiles | undefined): boolean {
  return isAdvancedManaged(vars) || files?.advanced !== undefined || (files?.detector ?? 'ours') !== 'ours';
}

/** Writes or removes an advanced.config with only this setting. */
export function detectorTasks(host: RoleHost<Vars>, files: PartitionFiles | undefined): readonly Task[] {
  if (isTaken(host, files)) return [];
  const ours = { path: ADVANCED, backup: true };
  if (isWanted(host)) return [file({ ...ours, content: `${DETECTOR_HEADER}\n[${TERM}].\n`, mode: '0644' })];
  return files?.detector === 'ours' ? [file({ ...ours, state: 'absent' })] : [];
}

/** What the operator has to add to an advanced.config with other settings; undefined if nothing. */
export function detectorAdvice(host: RoleHost<Vars>, files: PartitionFiles | undefined): string | undefined {
  if (!isWanted(host) || !isTaken(host, files)) return undefined;
  const managed = advancedConfig(host.vars)?.reveal();
  if (managed?.includes('poll_interval') ?? files?.detector === 'set') return undefined;
  const where =
    managed === undefined
      ? `${files?.advanced ?? ADVANCED} on ${host.name}, and run restart-rolling.ts`
      : 'rabbit_config_advanced or its file';
  return `despite rabbit_failover: fast, quorum queues need up to 5 s longer to replace a leader: add ${TERM} to ${where}`;
}
