import type { HostView } from '../../lib/index.ts';

/** Computes a value for all hosts concurrently, by host name. Hosts without a value are missing. */
export async function byHost<H extends Pick<HostView, 'name'>, T>(
  hosts: readonly H[],
  compute: (host: H) => Promise<T | undefined> | T | undefined,
): Promise<ReadonlyMap<string, T>> {
  const entries = await Promise.all(hosts.map(async (host) => [host.name, await compute(host)] as const));
  return new Map(entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}
