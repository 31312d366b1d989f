import { setTimeout as sleep } from 'node:timers/promises';
import {
  defineFact,
  type Fact,
  type HostView,
  lines,
  type PlayError,
  type StepContext,
  sh,
} from '../../../lib/index.ts';
import { failedError } from '../errors.ts';
import { keepalivedSettings } from '../settings/keepalived.ts';
import { type Address, parseAddresses } from './addresses.ts';

/** How long to wait until each virtual address is on one host. Seconds. */
const TIMEOUT = 20;
/** Milliseconds between two samples. */
const INTERVAL = 500;
/** For how many milliseconds a host takes samples in one round trip. */
const MAX_SPAN = 10_000;

/** Addresses by host. Hosts that did not answer are missing. */
export type Seen = ReadonlyMap<string, readonly Address[]>;

type Context = Pick<StepContext<unknown>, 'query' | 'playHosts' | 'warn'>;

/** Seconds after which a backup takes over from a master that it does not hear. */
export function electionSeconds(proxies: readonly HostView[]): number {
  return Math.max(
    0,
    ...proxies.map(({ setting }) => 3 * setting(keepalivedSettings, 'keepalived_advert_int') + 1),
  );
}

/** Seconds in which Keepalived notices a new result of its check, and another proxy takes over. */
export function failoverSeconds(proxies: readonly HostView[]): number {
  const checks = proxies.map(
    ({ setting }) =>
      setting(keepalivedSettings, 'keepalived_check_interval') *
      Math.max(
        setting(keepalivedSettings, 'keepalived_check_fall'),
        setting(keepalivedSettings, 'keepalived_check_rise'),
      ),
  );
  return Math.max(0, ...checks) + electionSeconds(proxies);
}

/**
 * Waits until each virtual address is on exactly one of the play's hosts, including those outside a limit.
 * @param stableFor seconds for which that must stay true: Keepalived reacts to a change with a delay
 * @throws PlayError `failed` with the holders and Keepalived's state
 */
export async function awaitVips(context: Context, vips: readonly string[], stableFor = 0): Promise<void> {
  const within = TIMEOUT + Math.ceil(stableFor);
  const { wrong, unreachable } = await watchVips(context, vips, { within, stableFor });
  if (wrong.length === 0) return;
  // The host that does not answer may have the address.
  if (unreachable.length === 0 || wrong.some(({ holders }) => holders.length > 0))
    throw await vipError(context, wrong, within);
  context.warn(
    `the holder of ${wrong.map(({ vip }) => vip).join(', ')} is unknown: no answer from ${unreachable.map(({ name }) => name).join(', ')}`,
  );
}

/** Samples the addresses until they have been right for `stableFor` seconds, or are wrong after `within`. Returns the last sample. */
export async function watchVips(
  { query, playHosts }: Context,
  vips: readonly string[],
  { within, stableFor = 0 }: { readonly within: number; readonly stableFor?: number },
): Promise<{ readonly wrong: readonly Misplaced[]; readonly unreachable: readonly HostView[] }> {
  if (vips.length === 0) return { wrong: [], unreachable: [] };
  const deadline = performance.now() + within * 1000;
  let rightSince: number | undefined;
  for (let fresh = stableFor > 0; ; fresh = true) {
    const start = performance.now();
    // No sample can end the watch during this time, so the hosts take these samples in one round trip.
    const span = Math.min(stableFor * 1000 - (start - (rightSince ?? start)), deadline - start, MAX_SPAN);
    const seen = await query(playHosts, { ...addressSamples(Math.ceil(span / INTERVAL)), fresh });
    const count = Math.max(1, ...[...seen.values()].map(({ length }) => length));
    const now = start + (count - 1) * INTERVAL;
    let wrong: readonly Misplaced[] = [];
    for (let at = 0; at < count; at += 1) {
      wrong = misplaced(vips, new Map([...seen].map(([host, samples]) => [host, samples[at] ?? []])));
      rightSince = wrong.length === 0 ? (rightSince ?? start + at * INTERVAL) : undefined;
    }
    // The samples themselves take time, which must not count as stable.
    if (count > 1 && rightSince !== undefined && rightSince > start) rightSince += performance.now() - now;
    if (now >= (rightSince === undefined ? deadline : rightSince + stableFor * 1000))
      return { wrong, unreachable: playHosts.filter(({ name }) => !seen.has(name)) };
    await sleep(INTERVAL);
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

/** The addresses now, and after each of a number of pauses. */
function addressSamples(pauses: number): Fact<readonly (readonly Address[])[]> {
  const { name, script } = addressFact;
  const next = sh`sleep ${INTERVAL / 1000}; echo ---; ${script}`;
  return defineFact({
    name,
    script: lines(script, ...Array.from({ length: pauses }, () => next)),
    parse: ({ stdout }) => stdout.split(/^---$/m).map((text) => parseAddresses(text)),
  });
}

const stateFact = defineFact<string>({
  name: 'state of Keepalived',
  fresh: true,
  script: sh`systemctl is-active keepalived
journalctl --unit=keepalived --no-pager --output=cat --lines=200 2>/dev/null |
  grep -E 'STATE|FAULT|failed|rror' | tail -n 3`,
  parse: ({ stdout }) => stdout,
});

async function vipError(context: Context, wrong: readonly Misplaced[], seconds: number): Promise<PlayError> {
  const states = await context.query(context.playHosts, stateFact);
  const [{ vip, holders } = { vip: '', holders: [] }] = wrong;
  return failedError(
    holders.length === 0
      ? `no host took the virtual IP ${vip} within ${seconds} s`
      : `the virtual IP ${vip} is on ${holders.join(' and ')} at the same time`,
    {
      why: [...states].map(([host, text]) => `${host}: ${text.replaceAll('\n', '; ')}`).join('\n'),
      next:
        holders.length === 0
          ? 'check that HAProxy is healthy: a host in state FAULT releases its virtual IPs. See journalctl -u keepalived'
          : splitBrainAdvice(context.playHosts),
    },
  );
}

/** The remedy for proxies that do not hear each other. */
export function splitBrainAdvice(proxies: readonly HostView[]): string {
  const isUnicast = proxies.every(({ setting }) => setting(keepalivedSettings, 'keepalived_unicast'));
  return `allow VRRP (IP protocol 112) between the proxies${isUnicast ? '' : '; if the network drops multicast, set keepalived_unicast: true and run ts-play site.ts'}`;
}
