import { defineFact, sh } from '../../lib/index.ts';
import { isDrained } from '../domain/markers/drained.ts';
import { markOf } from '../domain/markers/out-of-service.ts';
import { backupDirectory } from '../domain/markers/proxy-backup.ts';

const REASONS = ['drained', 'restart', 'proxy'] as const;

/** By host: whether drain.ts has taken it out of service, or a restart or a change of its proxy is unfinished. */
export type OutOfService = ReadonlyMap<string, readonly (typeof REASONS)[number][]>;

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

/** One problem for each record. @param isServing whether a host accepts clients or has a virtual IP */
export function outOfServiceProblems(
  records: OutOfService | undefined,
  isServing: (host: string) => boolean,
): readonly string[] {
  return [...(records ?? [])].flatMap(([host, reasons]) => {
    const undrain = `ts-play undrain.ts --node ${host}`;
    const texts = {
      drained: isServing(host)
        ? `${host} is only partly drained: run ts-play drain.ts --node ${host}, or ${undrain}`
        : `${host} is drained: ${undrain} returns it to service`,
      restart: `${host} is out of service for an unfinished restart: if that run was interrupted, repeat it, or run ${undrain}`,
      proxy: `a change of the proxy ${host} is unfinished: if that run was interrupted, run ts-play site.ts`,
    };
    return reasons.map((reason) => texts[reason]);
  });
}

/** The next step while a host is out of service, because that causes further problems. */
export function outOfServiceAdvice(records: OutOfService = new Map()): string | undefined {
  if ([...records.values()].flat().some((reason) => reason !== 'drained'))
    return 'wait for the unfinished run, or repeat it if it was interrupted';
  const [host] = drainedHosts(records);
  return host && `after the maintenance, run ts-play undrain.ts --node ${host}, then check the status again`;
}
