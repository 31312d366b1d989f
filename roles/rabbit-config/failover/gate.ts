import type { Gate, HostView } from '../../../lib/index.ts';
import { hasFastFailover } from '../../domain/failover.ts';
import { few } from '../../domain/few.ts';
import { askBroker, knownMembers } from '../../domain/rabbitmq/facts/snapshot.ts';
import { askPartitionFiles, type PartitionFiles, TICK_KEY } from '../partition-files.ts';
import { DROP_INS } from '../paths.ts';
import { foundInDropIn, setByOthers, wantedInDropIn } from './wanted.ts';

/** Refuses a run after which members of a cluster would start with different tick times. */
export const oneTickTime: Gate = {
  name: 'all brokers get the same tick time',
  at: ['preflight'],
  async check({ next, playHosts, query }) {
    const others = playHosts.filter((host) => !next.some(({ name }) => name === host.name));
    if (others.length === 0 && !next.some(hasFastFailover)) return [];
    const [files, nodes] = await Promise.all([
      query(playHosts, askPartitionFiles),
      query(playHosts, askBroker),
    ]);
    const isOutdated = (host: HostView) => foundInDropIn(files.get(host.name)) !== wantedInDropIn(host);
    const isMember = ({ name }: HostView) => {
      const node = nodes.get(name);
      return node !== undefined && knownMembers(node).length > 1;
    };
    const left = next.some(isOutdated) ? others.filter(isMember).filter(isOutdated) : [];
    if (left.length > 0)
      return [
        `rabbit_failover changes the tick time, but the run leaves out ${few(left.map(({ name }) => name))}: run it without --limit`,
      ];
    if (new Set(playHosts.map(wantedInDropIn)).size > 1)
      return [
        `${TICK_KEY} in rabbit_config_settings differs between the brokers: set it once, for their group`,
      ];
    return next.flatMap((host) => conflicts(host, files.get(host.name)));
  },
};

function conflicts(host: HostView, files: PartitionFiles | undefined): readonly string[] {
  const wanted = wantedInDropIn(host);
  if (wanted === undefined) return [];
  if (files?.elsewhere !== undefined)
    return [
      `${host.name}: rabbit_failover: fast needs a file in ${DROP_INS}, but the broker reads ${files.elsewhere}: remove RABBITMQ_CONFIG_FILES, or rabbit_failover`,
    ];
  return setByOthers(host, files)
    .filter(({ seconds }) => seconds !== wanted)
    .map(
      ({ path, seconds }) =>
        `${host.name}: ${path} sets ${TICK_KEY} to ${seconds}, and rabbit_failover: fast to ${wanted}: remove one of them`,
    );
}
