import { defineFact, type HostView, PlayError, type StepContext, sh } from '../../../lib/index.ts';
import { type Address, parseAddresses } from './addresses.ts';

/** How long to wait until each virtual address is on one host. Milliseconds. */
const TIMEOUT = 20_000;
const INTERVAL = 500;

/** Addresses by host. Hosts that did not answer are missing. */
export type Seen = ReadonlyMap<string, readonly Address[]>;

/**
 * Waits until each virtual address is on exactly one of the play's hosts, including those outside a limit.
 * @throws PlayError `failed` with the holders and Keepalived's state
 */
export async function awaitVips<V>(context: StepContext<V>, vips: readonly string[]): Promise<void> {
  const until = Date.now() + TIMEOUT;
  // Keepalived moves the addresses by itself, so ask again for a fresh answer.
  for (let fresh = false; ; fresh = true) {
    const seen = await context.query(context.playHosts, { ...addressFact, fresh });
    const wrong = misplaced(vips, seen);
    if (wrong.length === 0) return;
    if (Date.now() > until) {
      const unreachable = context.playHosts.filter(({ name }) => !seen.has(name));
      // The host that does not answer may have the address.
      if (unreachable.length > 0 && wrong.every(({ holders }) => holders.length === 0)) {
        context.warn(
          `the holder of ${wrong.map(({ vip }) => vip).join(', ')} is unknown: no answer from ${list(unreachable)}`,
        );
        return;
      }
      throw await vipError(context, wrong);
    }
    await new Promise((resolve) => setTimeout(resolve, INTERVAL));
  }
}

/** A virtual address that is not on exactly one host. */
export interface Misplaced {
  readonly vip: string;
  readonly holders: readonly string[];
}

/** The virtual addresses that no host has, or more than one. */
export function misplaced(vips: readonly string[], seen: Seen): readonly Misplaced[] {
  return vips
    .map((vip) => vip.replace(/\/.*/, ''))
    .map((vip) => ({
      vip,
      holders: [...seen].flatMap(([host, addresses]) =>
        addresses.some(({ address }) => address === vip) ? [host] : [],
      ),
    }))
    .filter(({ holders }) => holders.length !== 1);
}

/** The addresses of a host's interfaces. */
export const addressFact = defineFact<readonly Address[]>({
  name: 'IPv4 addresses',
  script: sh`ip -o -4 addr show`,
  parse: ({ stdout }) => parseAddresses(stdout),
});

const stateFact = defineFact<string>({
  name: 'state of Keepalived',
  fresh: true,
  script: sh`systemctl is-active keepalived
journalctl --unit=keepalived --no-pager --output=cat --lines=200 2>/dev/null |
  grep -E 'STATE|FAULT|failed|rror' | tail -n 3`,
  parse: ({ stdout }) => stdout,
});

async function vipError<V>(context: StepContext<V>, wrong: readonly Misplaced[]): Promise<PlayError> {
  const states = await context.query(context.playHosts, stateFact);
  const [{ vip, holders } = { vip: '', holders: [] }] = wrong;
  return new PlayError({
    kind: 'failed',
    what:
      holders.length === 0
        ? `no host took the virtual address ${vip} within ${TIMEOUT / 1000} s`
        : `the virtual address ${vip} is on ${holders.join(' and ')} at the same time`,
    why: [...states].map(([host, text]) => `${host}: ${text.replaceAll('\n', '; ')}`).join('\n'),
    next:
      holders.length === 0
        ? 'check that HAProxy is healthy: a host in state FAULT gives up its addresses. See journalctl -u keepalived'
        : 'allow VRRP (IP protocol 112, multicast) between these hosts, or set keepalived_unicast',
  });
}

function list(hosts: readonly HostView[]): string {
  return hosts.map(({ name }) => name).join(', ');
}
