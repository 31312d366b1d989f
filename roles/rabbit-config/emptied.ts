import type { GateContext, RoleHost } from '../../lib/index.ts';
import { configSettings, type Vars } from '../domain/settings/rabbitmq/config.ts';
import { varsOf } from '../domain/vars-of.ts';
import { isAdvancedManaged } from './advanced.ts';
import { isConfManaged } from './conf.ts';
import { askPartitionFiles, type PartitionFiles } from './partition-files.ts';
import { ADVANCED, CONF } from './paths.ts';

/**
 * The files that ts-play wrote, and that no variable needs any more. They lose their settings, but stay: their change time tells
 * the next step, or the next run, that the broker has to restart.
 */
export function emptiedFiles(own: Vars, files: PartitionFiles | undefined): readonly string[] {
  const kept: readonly string[] = own.rabbit_config_keep;
  const unneeded = [...(isConfManaged(own) ? [] : [CONF]), ...(isAdvancedManaged(own) ? [] : [ADVANCED])];
  return unneeded.filter((path) => files?.written?.includes(path) && !kept.includes(path));
}

/** Whether the role writes rabbitmq.conf on a host, with or without settings. */
export function isConfWritten(own: Vars, files: PartitionFiles | undefined): boolean {
  return isConfManaged(own) || emptiedFiles(own, files).includes(CONF);
}

/** The hosts of a gate on which the role writes rabbitmq.conf. If the variables decide that, the gate saves a round trip. */
export async function hostsWithConf({ next, query }: GateContext): Promise<readonly RoleHost<Vars>[]> {
  const hosts = next.map((host) => ({ ...host, vars: varsOf<Vars>(host, configSettings) }));
  if (hosts.every(({ vars }) => isConfManaged(vars))) return hosts;
  const files = await query(next, askPartitionFiles);
  return hosts.filter(({ name, vars }) => isConfWritten(vars, files.get(name)));
}
