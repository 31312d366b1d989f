import { statSync } from 'node:fs';
import type { RunDocument } from '../report/documents.ts';
import { inputError } from '../util/errors.ts';
import { runSources } from '../util/run-sources.ts';
import { absolutePath, processPath } from '../util/working-directory.ts';
import { ownFiles } from '../validation/mistakes/odd-texts.ts';
import type { Job } from './job.ts';

/** Rejects a plan or a report that would overwrite an input or another output of the run. @throws PlayError `input` */
export function rejectOverwrites(documents: readonly RunDocument[], job: Job): void {
  if (documents.length === 0) return;
  const used = new Set(inputsOf(job).map(identityOf));
  for (const { path } of documents) {
    const identity = identityOf(path);
    if (identity !== undefined && used.has(identity))
      throw inputError(`can't write ${path}, because the run already uses this file`, {
        next: 'name another output file',
      });
    used.add(identity);
  }
}

function inputsOf({ request, options, planFile }: Job): readonly string[] {
  const {
    playbook,
    inventory,
    privateKey,
    vaultPasswordFile,
    vaultId = [],
    extraVars = [],
    limit = '',
  } = request;
  const afterAt = [vaultId, extraVars, limit].flat().map((text) => /@(.*)/.exec(text)?.[1]);
  const ofHosts = [...options.inventory.hosts.values()].flatMap((host) =>
    ['', ...Object.keys(host.vars)].map((name) => host.place(name).file),
  );
  const named = [playbook, inventory, privateKey, vaultPasswordFile, planFile, afterAt, ofHosts].flat();
  return [...new Set([...named, ...ownFiles, ...runSources()])].filter((path) => typeof path === 'string');
}

/** The same for all paths of a file. Undefined for a device such as /dev/null. */
function identityOf(path: string): string | undefined {
  try {
    const stats = statSync(processPath(path), { bigint: true });
    return stats.isFile() ? `${stats.dev}:${stats.ino}` : undefined;
  } catch {
    return absolutePath(path);
  }
}
