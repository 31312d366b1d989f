import { existsSync } from 'node:fs';
import type { ConnectionDefaults, Route } from '../definition.ts';
import type { Wanted } from '../ssh/config/settings.ts';
import { ownFile, resolveHop } from '../ssh/hop.ts';
import type { SshRun } from '../ssh/run-context.ts';
import { prepareOpenssh } from '../types/openssh.ts';
import type { VarReader } from '../var-reader.ts';

/** The route with the system's `ssh`, with the same keys and known hosts as the built-in client would use. */
export async function equivalentRoute(
  wanted: Wanted,
  run: SshRun,
  vars: VarReader,
  defaults: ConnectionDefaults,
): Promise<Route> {
  const { privateKeyFiles, knownHostsFiles, user } = (await resolveHop(wanted, run)).target;
  const config = wanted.options.configFile === undefined ? ownFile() : undefined;
  const options = [
    ...(config !== undefined && existsSync(config) ? ['-F', config] : []),
    ...privateKeyFiles.flatMap((file) => ['-o', `IdentityFile=${quoted(file)}`]),
    ...['-o', `UserKnownHostsFile=${knownHostsFiles.map(quoted).join(' ')}`],
  ];
  const passphrase = privateKeyFiles.map((file) => run.passphrases.get(file)).find(Boolean);
  return prepareOpenssh(vars, { ...defaults, user }, { options, passphrase });
}

function quoted(path: string): string {
  return `"${path.replaceAll('%', '%%')}"`;
}
