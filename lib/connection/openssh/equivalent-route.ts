import { existsSync } from 'node:fs';
import type { ConnectionDefaults, Route } from '../definition.ts';
import type { Wanted } from '../ssh/config/settings.ts';
import { ownFile, resolveHop, targetsOf } from '../ssh/hop.ts';
import { lookup } from '../ssh/host-keys/known-hosts.ts';
import type { SshRun } from '../ssh/run-context.ts';
import { keyOwner, type SshTarget } from '../ssh/target.ts';
import { prepareOpenssh } from '../types/openssh.ts';
import type { VarReader } from '../var-reader.ts';

/** The route with the system's `ssh`, with the same keys and known hosts as the built-in client would use. */
export async function equivalentRoute(
  wanted: Wanted,
  run: SshRun,
  vars: VarReader,
  defaults: ConnectionDefaults,
): Promise<Route> {
  const hop = await resolveHop(wanted, run);
  const { privateKeyFiles, knownHostsFiles, user } = hop.target;
  const config = wanted.options.configFile === undefined ? ownFile() : undefined;
  const options = [
    ...(config !== undefined && existsSync(config) ? ['-F', config] : []),
    ...privateKeyFiles.flatMap((file) => ['-o', `IdentityFile=${quoted(file)}`]),
    ...['-o', `UserKnownHostsFile=${knownHostsFiles.map(quoted).join(' ')}`],
    ...['-o', `StrictHostKeyChecking=${await checkingOf(hop.target)}`],
  ];
  const files = targetsOf(hop)
    .toReversed()
    .flatMap((target) => target.privateKeyFiles);
  const passphrase = files.map((file) => run.passphrases.get(file)).find(Boolean);
  return prepareOpenssh(vars, { ...defaults, user }, { options, passphrase });
}

/** ssh skips the known keys of types that it lacks, and would then accept any key of their host as new. */
async function checkingOf(target: SshTarget): Promise<string> {
  if (target.hostKeyChecking !== 'accept-new') return target.hostKeyChecking === 'off' ? 'no' : 'yes';
  const { address, port } = keyOwner(target);
  const known = await lookup(target.knownHostsFiles, address, port).catch(() => undefined);
  return known?.every(({ revoked, isAuthority }) => revoked || isAuthority) ? 'accept-new' : 'yes';
}

function quoted(path: string): string {
  return `"${path.replaceAll('%', '%%')}"`;
}
