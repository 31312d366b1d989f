// Which playbook a `pruned` block on a host belongs to.

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { BlockOrigin } from '../../../model/flow/pruning.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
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
  const playbook = [playbookName.replace(/^.*\/|\.\w+$/g, ''), name && `"${name}"`].filter(Boolean).join(' ');
  const { project, file } = packageOf(playbookName) ?? {};
  return { playbook, project, file };
}

/** Whether it names the run's playbook, or a playbook that was renamed or deleted in the same package. */
export function isOwnOrigin({ playbook, project, file = '' }: BlockOrigin, run: Named): boolean {
  const own = packageOf(run.options.playbookName ?? '');
  const isGone = own !== undefined && own.project === project && !existsSync(join(own.root, file));
  const isOtherProject = own !== undefined && project !== undefined && own.project !== project;
  return isGone || (!isOtherProject && playbook === originOf(run).playbook);
}

function packageOf(playbook: string): Readonly<Record<'root' | 'project' | 'file', string>> | undefined {
  const path = resolve(workingDirectory(), playbook);
  if (playbook === '' || !existsSync(path)) return undefined;
  for (let root = dirname(path); root !== dirname(root); root = dirname(root)) {
    const manifest = orUndefined(() => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')));
    if (manifest) return { root, project: String(manifest.name ?? ''), file: relative(root, path) };
  }
  return undefined;
}
