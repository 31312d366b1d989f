import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashOf } from '../../model/change-identity.ts';
import type { RunStart } from '../../model/results/recorded-run.ts';
import type { RunOptions } from '../../run/options.ts';
import { packageRoot, refuseBundled } from '../../util/package.ts';
import { keyedHash, writtenValues } from './basis.ts';

/** Identifies the code of this ts-play. The number of its version does not: a clone keeps it over many commits. */
export function buildHash(): string {
  refuseBundled();
  const folder = join(packageRoot, 'dist/bundle');
  const hash = createHash('sha256');
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort())
    if (/\.c?js$/.test(name)) hash.update(readFileSync(join(folder, name)));
  return hash.digest('hex').slice(0, 16);
}

/** Hashes all variables as they are written. They may have passwords in plain text, so this needs the key. */
export function variablesHash({ inventory, extraVars, hashKey }: RunOptions): RunStart['variables'] {
  const key = hashKey?.();
  if (key === undefined) return undefined;
  const hosts = [...inventory.hosts.values()].map((host) =>
    hashOf([
      host.name,
      host.groups,
      Object.keys(host.vars)
        .sort()
        .flatMap((name) => host.definitions(name).map(({ value }) => [name, value])),
    ]),
  );
  const extra = writtenValues(extraVars?.vars ?? {});
  return { key: keyedHash(key, ''), hash: keyedHash(key, hashOf([hosts, extra])) };
}

/** Whether the variables are known to differ from the variables of a plan. */
export function hasOtherVariables({ variables: was }: RunStart, options: RunOptions): boolean {
  const is = was && variablesHash(options);
  return was?.key === is?.key && was?.hash !== is?.hash;
}
