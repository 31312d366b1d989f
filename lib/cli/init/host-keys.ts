import { type Hop, resolveHop } from '../../connection/ssh/hop.ts';
import { fingerprint, keyType } from '../../connection/ssh/host-keys/known-hosts.ts';
import { firstNewKey, type NewKey } from '../../connection/ssh/host-keys/scan.ts';
import { sshRun } from '../../connection/ssh/run-context.ts';
import { endpoint } from '../../connection/ssh/target.ts';
import { givenOptions, readSshVars } from '../../connection/ssh/vars.ts';
import { VarReader } from '../../connection/var-reader.ts';
import type { Inventory } from '../../inventory/inventory.ts';
import { asPlayError, formatError } from '../../util/errors.ts';

/** The person, or the flag, that decides about keys. */
export interface Dialogue {
  /** Shows lines of text. */
  say(text: string): void;
  /** Whether the keys that were shown last are to be trusted. */
  isTrusted(): Promise<boolean>;
}

/**
 * Shows the keys of the inventory's hosts that are not known yet, and adds them to known_hosts if they are trusted. Hosts behind
 * a new jump host follow in a further round. A known key is never replaced.
 * @returns whether the keys of all hosts are known now
 */
export async function offerHostKeys(inventory: Inventory, { say, isTrusted }: Dialogue): Promise<boolean> {
  let isComplete = true;
  const warn = (thrown: unknown): undefined => {
    isComplete = false;
    say(`warning: ${formatError(asPlayError(thrown, 'unreachable', {}))}`);
  };
  const offered = new Set<string>();
  let hops = (await Promise.all(hopsOf(inventory).map((hop) => hop.catch(warn)))).filter((hop) => !!hop);
  while (hops.length > 0) {
    const found = await Promise.all(hops.map((hop) => firstNewKey(hop).catch(warn)));
    // Hosts may share a jump host, and a known_hosts file may keep nothing, as /dev/null does.
    const byLine = new Map(found.flatMap((each) => (each ? [[lineOf(each), each] as const] : [])));
    const keys = [...byLine].filter(([line]) => !offered.has(line));
    if (keys.length === 0) return isComplete && byLine.size === 0;
    for (const [line] of keys) offered.add(line);
    say(['New host keys:', ...keys.map(([line]) => line)].join('\n'));
    if (!(await isTrusted())) return false;
    for (const [, { target, trust }] of keys)
      await trust().then(() => say(`added ${target.host} to ${target.knownHostsFiles[0]}`), warn);
    hops = hops.filter((_, index) => found[index]?.target.isJump);
  }
  return isComplete;
}

/** How a run would reach each host. */
function hopsOf({ hosts }: Inventory): readonly Promise<Hop>[] {
  const run = sshRun({});
  return [...hosts.values()].map((host) => {
    const vars = readSshVars(new VarReader(host));
    return resolveHop(
      { host: host.name, name: vars.address ?? host.name, options: givenOptions(vars, {}) },
      run,
    );
  });
}

function lineOf({ target, key }: NewKey): string {
  return `  ${target.host} (${endpoint(target)})  ${keyType(key)} ${fingerprint(key)}`;
}
