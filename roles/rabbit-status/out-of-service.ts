import { defineFact, sh } from '../../lib/index.ts';
import { serverName } from '../domain/haproxy/names.ts';
import { isDrained } from '../domain/markers/drained.ts';
import { markOf } from '../domain/markers/out-of-service.ts';
import { backupDirectory } from '../domain/markers/proxy-backup.ts';
import { type Problem, withStep } from './causes.ts';
import { nodeOn } from './nodes.ts';
import type { OutOfService, Seen } from './seen.ts';

const REASONS = ['drained', 'restart', 'proxy'] as const;

export const askOutOfService = defineFact({
  name: 'records of drains and unfinished changes',
  script: sh`if ${isDrained}; then echo drained; fi
if [ -e ${markOf({ id: 'restarting' })} ] || [ -e ${markOf({ id: 'keepalived' })} ]; then echo restart; fi
if [ -d ${backupDirectory('haproxy')} ] || [ -d ${backupDirectory('keepalived')} ]; then echo proxy; fi`,
  parse: ({ stdout }) => REASONS.filter((reason) => stdout.split('\n').includes(reason)),
});

export function drainedHosts(records: OutOfService = new Map()): readonly string[] {
  return [...records].flatMap(([host, reasons]) => (reasons.includes('drained') ? host : []));
}

/** Adds the drained brokers whose own records can't be read, because their hosts are switched off. */
export function withUnreachable(
  records: OutOfService,
  seen: Pick<Seen, 'health' | 'brokers' | 'details'>,
): OutOfService {
  const drained = seen.brokers.filter((host) => seen.details?.drained.includes(nodeOn(host, seen) ?? ''));
  return new Map([...drained.map((host) => [host, ['drained']] as const), ...records]);
}

/** One problem for each record. @param isServing whether a host accepts clients or has a virtual IP */
export function outOfServiceProblems(seen: Seen, isServing: (host: string) => boolean): readonly Problem[] {
  return [...(seen.outOfService ?? [])].flatMap(([host, reasons]) => {
    const undrain = `ts-play undrain.ts --node ${host}`;
    const problems = {
      drained: isServing(host)
        ? withStep(`${host} is only partly drained`, `run ts-play drain.ts --node ${host}, or ${undrain}`)
        : withStep(`${host} is drained`, `${undrain} returns it to service`),
      restart: withStep(
        `${host} is out of service for an unfinished restart`,
        `if that run was interrupted, repeat it, or run ${undrain}`,
      ),
      proxy: withStep(
        `a change of the proxy ${host} is unfinished`,
        'if that run was interrupted, run ts-play site.ts',
      ),
    };
    const ofProxy = seen.proxies.includes(host)
      ? ([`proxy ${host}`, `haproxy ${host}`, 'proxies'] as const)
      : [];
    const ofBroker = seen.brokers.includes(host)
      ? ([`record ${host}`, `broker ${serverName(host)}`, `node ${nodeOn(host, seen)}`, 'brokers'] as const)
      : [];
    return reasons.map((reason) => ({
      ...problems[reason],
      explains: reason === 'proxy' ? ofProxy : [...ofProxy, ...ofBroker],
    }));
  });
}
