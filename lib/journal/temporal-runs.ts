// The runs that this user has started on Temporal. Their ids are enough to attach, and `undo` knows if their journals are missing.
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { RunRequest } from '../model/results/run-request.ts';
import { orUndefined } from '../util/or-undefined.ts';
import { workingDirectory } from '../util/working-directory.ts';
import { defaultRunsFolder } from './folder.ts';

const VERSION = 1;
const KEPT_MS = 90 * 24 * 3600 * 1000;

/** Precedes the attach command in the last warning of a client that stops following a run. `undo` looks for it in journals. */
export const FOLLOW_ADVICE = 'follow it with: ';

interface KnownRun {
  readonly address?: string | undefined;
  readonly namespace?: string | undefined;
  readonly args?: readonly string[] | undefined;
  readonly cwd?: string;
  /** Set for a run that may change hosts, until a client in its directory has seen its end. */
  readonly unrecorded?: { readonly started: string; readonly inventory: RunRequest['inventory'] } | undefined;
}

const folder = () => join(dirname(defaultRunsFolder()), 'temporal');
const fileOf = (id: string) => join(folder(), `${encodeURIComponent(id)}.json`);

export function remember(
  id: string,
  { address, namespace }: KnownRun,
  { check, drift, inventory }: RunRequest,
  args?: readonly string[],
): void {
  const unrecorded = check || drift ? undefined : { started: new Date().toISOString(), inventory };
  store(id, { address, namespace, args, cwd: process.cwd(), unrecorded });
}

/** Notes that this client has received all events of a run. */
export function markRecorded(id: string): void {
  const { unrecorded, ...rest } = recordOf(id);
  if (unrecorded && rest.cwd === process.cwd()) store(id, rest);
}

/**
 * The id of the newest run of this directory whose end no client has seen.
 * @param since ignore runs that started earlier (ISO 8601)
 * @param inventory ignore runs with another inventory
 */
export function lastUnrecorded(since: string, inventory: RunRequest['inventory']): string | undefined {
  const runs = knownIds().flatMap((id) => {
    const { unrecorded, cwd } = recordOf(id);
    if (!unrecorded || cwd !== workingDirectory() || unrecorded.started < since) return [];
    const isOther = inventory !== undefined && String(inventory) !== String(unrecorded.inventory);
    return isOther ? [] : { id, started: unrecorded.started };
  });
  return runs.sort((a, b) => (a.started < b.started ? 1 : -1))[0]?.id;
}

export function serverFor(id: string): Pick<KnownRun, 'address' | 'namespace'> {
  const { address, namespace } = recordOf(id);
  return { address, namespace };
}

/** The command line of a detached run of this folder. The journal of who attaches needs it to resume the run. */
export function argsFor(id: string): readonly string[] | undefined {
  const { args, cwd } = recordOf(id);
  return cwd === process.cwd() ? args : undefined;
}

function store(id: string, run: KnownRun): void {
  try {
    mkdirSync(folder(), { recursive: true, mode: 0o700 });
    writeFileSync(fileOf(id), `${JSON.stringify({ version: VERSION, ...run })}\n`, { mode: 0o600 });
    for (const file of readdirSync(folder()).map((name) => join(folder(), name)))
      if (Date.now() - statSync(file).mtimeMs > KEPT_MS) rmSync(file);
  } catch {
    // With a read-only home, attach needs the address.
  }
}

function knownIds(): readonly string[] {
  return (
    orUndefined(() => readdirSync(folder()).map((name) => decodeURIComponent(basename(name, '.json')))) ?? []
  );
}

function recordOf(id: string): KnownRun {
  const record = orUndefined(() => JSON.parse(readFileSync(fileOf(id), 'utf8')));
  return record?.version === VERSION ? record : {};
}
