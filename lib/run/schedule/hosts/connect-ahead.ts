import type { InventoryHost } from '../../../inventory/inventory.ts';

/** Milliseconds without a new connection, after which the hosts that are being connected count as silent. */
const SILENT_MS = 2000;
/** How many further hosts are connected for each silent one. */
const GROWTH = 4;
/** The most connections that are being opened at the same time. Each needs a file descriptor, or a process. */
const MAX_CONNECTING = 500;

/** What opens the connections. */
interface Connecting {
  readonly attempts: { readonly pending: number; readonly succeeded: number };
  isContacted(host: InventoryHost): boolean;
  connectEarly(host: InventoryHost): void;
}

/**
 * Waits for work that connects to these hosts, some at a time. A host that does not answer blocks its turn until its time limit,
 * so many of them would take minutes. While no host answers, further ones are connected before their turn. As long as hosts
 * answer, nothing is added, so that a slow bastion or controller gets no more load.
 * @param forks with 1, hosts are never connected at the same time: a login may wait for the user
 */
export async function connectingAhead<T>(
  hosts: readonly InventoryHost[],
  pool: Connecting,
  forks: number,
  work: Promise<T>,
): Promise<T> {
  if (forks === 1) return work;
  let before = pool.attempts.succeeded;
  const timer = setInterval(() => {
    const { pending, succeeded } = pool.attempts;
    const more = succeeded > before ? 0 : Math.min(pending * GROWTH, MAX_CONNECTING - pending);
    before = succeeded;
    if (more <= 0) return;
    for (const host of hosts.filter((each) => !pool.isContacted(each)).slice(0, more))
      pool.connectEarly(host);
  }, SILENT_MS).unref();
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}
