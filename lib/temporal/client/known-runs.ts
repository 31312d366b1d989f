// The server of each run that this user has started, so that its id is enough to attach.
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { defaultRunsFolder } from '../../journal/folder.ts';
import type { TemporalOptions } from '../options.ts';

const VERSION = 1;
const KEPT_MS = 90 * 24 * 3600 * 1000;

const folder = () => join(dirname(defaultRunsFolder()), 'temporal');
const fileOf = (id: string) => join(folder(), `${encodeURIComponent(id)}.json`);

export function remember(
  id: string,
  { address, namespace }: TemporalOptions,
  args?: readonly string[],
): void {
  try {
    mkdirSync(folder(), { recursive: true, mode: 0o700 });
    writeFileSync(
      fileOf(id),
      `${JSON.stringify({ version: VERSION, address, namespace, args, cwd: process.cwd() })}\n`,
      { mode: 0o600 },
    );
    for (const file of readdirSync(folder()).map((name) => join(folder(), name)))
      if (Date.now() - statSync(file).mtimeMs > KEPT_MS) rmSync(file);
  } catch {
    // With a read-only home, attach needs the address.
  }
}

export function serverFor(id: string): TemporalOptions {
  const { address, namespace } = recordOf(id);
  return { address, namespace };
}

/** The command line of a detached run of this folder. The journal of who attaches needs it to resume the run. */
export function argsFor(id: string): readonly string[] | undefined {
  const { args, cwd } = recordOf(id);
  return cwd === process.cwd() ? args : undefined;
}

function recordOf(
  id: string,
): TemporalOptions & { readonly args?: readonly string[]; readonly cwd?: string } {
  try {
    const record = JSON.parse(readFileSync(fileOf(id), 'utf8'));
    return record.version === VERSION ? record : {};
  } catch {
    return {};
  }
}
