// Which playbook a `pruned` block on a host belongs to.

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { BlockOrigin } from '../../../model/flow/pruning.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { sha256Of } from '../../../util/sha256.ts';
import { workingDirectory } from '../../../util/working-directory.ts';
import type { RunOptions } from '../../options.ts';

export interface Named {
  readonly options: RunOptions;
  readonly playbook: { readonly name?: string | undefined };
}

export function originOf({
  options: { playbookName = '' },
  playbook: { name },
}: Named): Omit<BlockOrigin, 'version' | 'host'> {
  // `run` gives this name to all playbooks that have none.
  const base = playbookName === 'playbook' && !name ? '' : playbookName.replace(/^.*\/|\.\w+$/g, '');
  const playbook = [base, name && `"${name}"`].filter(Boolean).join(' ');
  const { root, project, file } = packageOf(playbookName) ?? {};
  return { playbook, project, file, location: root && !project ? sha256Of(root, 16) : undefined };
}

/** Whether it names the run's playbook, or a playbook that was renamed or deleted in the same package. */
export function isOwnOrigin({ playbook, project, file, location }: BlockOrigin, run: Named): boolean {
  const own = originOf(run);
  if (playbook === '' || own.project !== project) return false;
  const isSameFile = playbook === own.playbook && file === own.file;
  // An origin from a saved plan has no location, so only the name of the file can decide.
  if (own.location !== location) return location === undefined && isSameFile;
  const root = packageOf(run.options.playbookName ?? '')?.root;
  return isSameFile || !!(root && file && !existsSync(join(root, file)));
}

/** A file outside any package has only its directory. */
function packageOf(playbook: string): { root: string; project?: string; file?: string } | undefined {
  const path = resolve(workingDirectory(), playbook);
  if (playbook === '' || !existsSync(path)) return undefined;
  for (let root = dirname(path); root !== dirname(root); root = dirname(root)) {
    const manifest = orUndefined(() => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')));
    if (manifest) return { root, project: String(manifest.name ?? ''), file: relative(root, path) };
  }
  return { root: dirname(path) };
}
