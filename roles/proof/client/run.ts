import { createWriteStream } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startLoad } from './load.ts';
import type { ClientSpec } from './spec.ts';

/** Confirms that each publisher must get before the clients are ready. */
const READY_CONFIRMS = 20;

/** Runs all clients of a run until SIGTERM or their time limit, then writes `figures.json` to the folder. */
export async function runClients(folder: string, spec: ClientSpec): Promise<void> {
  const journal = createWriteStream(join(folder, 'journal.jsonl'));
  let end = Date.now() + spec.atMost * 1000;
  process.once('SIGTERM', () => {
    end = 0;
  });
  await writeFile(join(folder, 'pid'), String(process.pid));

  const load = await startLoad(
    spec,
    (event) => journal.writable && journal.write(`${JSON.stringify(event)}\n`),
  );
  while (Date.now() < end && !load.hasConfirms(READY_CONFIRMS)) await sleep(200);
  if (Date.now() < end) await writeFile(join(folder, 'ready'), '');
  while (Date.now() < end) await sleep(200);
  const figures = await load.finish();

  await new Promise<void>((resolve) => journal.end(resolve));
  await writeFile(join(folder, 'figures.part'), JSON.stringify(figures));
  await rename(join(folder, 'figures.part'), join(folder, 'figures.json'));
}
