import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { factsWork } from '../../lib/adhoc/facts.ts';
import { factsCache } from '../../lib/adhoc/facts-cache.ts';
import { connectLocal } from '../../lib/connection/local.ts';
import { parseInventory } from '../../lib/inventory/load.ts';
import type { HostFacts } from '../../lib/model/fact-types.ts';
import { runWork } from './site.ts';

describe('saved facts @ci', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'ts-play-facts-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  /** Reads the facts of one host. @returns how often it was contacted */
  async function contacts(address: string, maxAge: number): Promise<number> {
    let count = 0;
    const found = new Map<string, HostFacts>();
    const { result } = await runWork(factsWork(found, factsCache(folder, maxAge)), {
      inventory: parseInventory(`all: { hosts: { h1: { ansible_host: ${address} } } }`, 'hosts.yml'),
      connect: async () => {
        count += 1;
        return connectLocal();
      },
    });
    assert.equal(result.exitCode, 0);
    assert.ok((found.get('h1')?.memory.total ?? 0) > 0);
    return count;
  }

  it('are used if they are not too old', async () => {
    assert.equal(await contacts('192.0.2.1', 60), 1);
    assert.equal(await contacts('192.0.2.1', 60), 0);
    await sleep(5);
    assert.equal(await contacts('192.0.2.1', 0), 1);
  });

  it('belong to the address, not only to the name', async () => {
    assert.equal(await contacts('192.0.2.2', 60), 1);
  });

  it('are read again if the file is damaged', async () => {
    for (const name of readdirSync(join(folder, 'facts'))) writeFileSync(join(folder, 'facts', name), '{');
    assert.equal(await contacts('192.0.2.1', 60), 1);
  });
});
