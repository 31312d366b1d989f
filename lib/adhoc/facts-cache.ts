import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { InventoryHost } from '../inventory/inventory.ts';
import { withoutTemplates } from '../inventory/vars/templates.ts';
import type { HostFacts } from '../model/fact-types.ts';
import { storeInCache } from '../util/files/cache-files.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { sha256Of } from '../util/sha256.ts';

/** Increases when the facts change, so that older files are not used. */
const VERSION = 1;

/** The facts of hosts, on the controller. */
export interface FactsCache {
  /** Undefined if there are none, or if they are too old. */
  read(host: InventoryHost): Promise<HostFacts | undefined>;
  write(host: InventoryHost, facts: HostFacts): void;
}

/**
 * A cache with one file for each host.
 * @param maxAge in seconds
 */
export function factsCache(cacheDir: string, maxAge: number): FactsCache {
  const folder = join(cacheDir, 'facts');
  return {
    async read(host) {
      const text = await readFile(join(folder, fileOf(host)), 'utf8').catch(() => '');
      // A damaged file, or one of another version, counts as missing.
      const cached = orUndefined((): Cached | null => JSON.parse(text));
      return cached?.version === VERSION && Date.now() - cached.at <= maxAge * 1000
        ? cached.facts
        : undefined;
    },
    write(host, facts) {
      storeInCache(join(folder, fileOf(host)), JSON.stringify({ version: VERSION, at: Date.now(), facts }));
    },
  };
}

interface Cached {
  readonly version: number;
  /** When the facts were read, in milliseconds. */
  readonly at: number;
  readonly facts: HostFacts;
}

/** Two inventories may have the same name for different hosts, so the name alone is not enough. */
function fileOf(host: InventoryHost): string {
  const vars = withoutTemplates(host.vars);
  const names = ['ansible_connection', 'ansible_host', 'ansible_port', 'lab_name'];
  const key = JSON.stringify([host.name, ...names.map((name) => vars[name] ?? null)]);
  return `${sha256Of(key, 32)}.json`;
}
