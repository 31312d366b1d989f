import type { HostView, Task } from '../../lib/index.ts';

/** Computes a value for all hosts concurrently, by host name. Hosts without a value are missing. */
export async function byHost<H extends Pick<HostView, 'name'>, T>(
  hosts: readonly H[],
  compute: (host: H) => Promise<T | undefined> | T | undefined,
): Promise<ReadonlyMap<string, T>> {
  const entries = await Promise.all(hosts.map(async (host) => [host.name, await compute(host)] as const));
  return new Map(entries.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

/** The layout of a step that queries each host to find its tasks. */
export async function layoutByHost<H extends Pick<HostView, 'name'>>(
  hosts: readonly H[],
  tasksOf: (host: H) => Promise<readonly Task[]> | readonly Task[],
): Promise<(host: Pick<HostView, 'name'>) => readonly Task[]> {
  const tasks = await byHost(hosts, tasksOf);
  return ({ name }) => tasks.get(name) ?? [];
}

/** One line for each text, with the hosts that it is about. */
export function withHosts(texts: Iterable<readonly [host: string, text: string]>): readonly string[] {
  const found = new Map<string, string[]>();
  for (const [host, text] of texts) found.getOrInsert(text, []).push(host);
  return [...found].map(([text, hosts]) => `${hosts.join(', ')}: ${text}`);
}

/** Each host once, in the order of its first occurrence. */
export function uniqueHosts(hosts: readonly HostView[]): readonly HostView[] {
  return [...new Map(hosts.map((host) => [host.name, host])).values()];
}
