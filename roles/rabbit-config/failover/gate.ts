import type { Gate, HostView } from '../../../lib/index.ts';
import { askBroker } from '../../domain/rabbitmq/node/snapshot.ts';
import { hasFastFailover } from '../../domain/settings/failover.ts';
import { isGiven } from '../../domain/settings/given.ts';
import { keepsPartitionHandling } from '../../domain/settings/rabbitmq/config.ts';
import { askPartitionFiles, type PartitionFiles, TICK_KEY } from '../partition-files.ts';
import { DROP_INS } from '../paths.ts';
import { setByOthers, wantedInDropIn } from './wanted.ts';

/** Rejects variables that would give the members of a cluster different tick times. */
export const oneTickTime: Gate = {
  name: 'all brokers get the same tick time',
  at: ['preflight'],
  async check({ next, playHosts, query }) {
    if (!next.some(hasFastFailover)) return [];
    const files = await query(next, askPartitionFiles);
    if (new Set(playHosts.map(wantedInDropIn)).size > 1)
      return [
        `${TICK_KEY} in rabbit_config_settings differs between the brokers: set it once, for their group`,
      ];
    return next.flatMap((host) => conflicts(host, files.get(host.name)));
  },
};

/** Why a broker cannot get the tick time of fast failover. */
function conflicts(host: HostView, files: PartitionFiles | undefined): readonly string[] {
  const wanted = wantedInDropIn(host);
  if (wanted === undefined) return [];
  if (files?.elsewhere !== undefined)
    return [
      `${host.name}: rabbit_failover: fast needs a file in ${DROP_INS}, but the broker reads ${files.elsewhere}: remove RABBITMQ_CONFIG_FILES, or set rabbit_failover: standard`,
    ];
  // Another gate rejects the files of others.
  return setByOthers(host, files)
    .filter(({ path, seconds }) => seconds !== wanted && files?.written?.includes(path))
    .map(
      ({ path, seconds }) =>
        `${host.name}: ${path} sets ${TICK_KEY} to ${seconds}, and rabbit_failover: fast to ${wanted}: remove that setting, or set rabbit_failover: standard`,
    );
}

/** With the partition handling `ignore`, a stall of three seconds would split the cluster for good. */
export const recoversFromStalls: Gate = {
  name: 'the cluster recovers from a stalled broker',
  at: ['preflight'],
  async check({ next, playHosts, query }) {
    const keeping = next.filter(
      (host) => hasFastFailover(host) && !isGiven(host, 'rabbit_failover') && keepsPartitionHandling(host),
    );
    if (keeping.length === 0) return [];
    const [files, nodes] = await Promise.all([
      query(keeping, askPartitionFiles),
      query(playHosts, askBroker),
    ]);
    if (nodes.values().some(({ disk }) => disk.khepri)) return [];
    return [...files]
      .filter(([, found]) => (found.ours ?? found.files.at(-1)?.value ?? 'ignore') === 'ignore')
      .map(
        ([host]) =>
          `${host} keeps the partition handling ignore, with which fast failover would split the cluster: remove rabbit_config_partition_handling, or set rabbit_failover: standard`,
      );
  },
};
