// A project is the working directory. A request names its files by relative paths, so that each checkout has them.

import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute, relative, sep } from 'node:path';
import { limitParts } from '../../inventory/patterns/patterns.ts';
import { isHostList } from '../../inventory/sources/host-list.ts';
import { shippedPlaybook } from '../../load/find-playbook.ts';
import type { RunRequest } from '../../model/results/run-request.ts';
import { Cause } from '../../util/cause.ts';
import { inputError } from '../../util/errors.ts';
import { packageRoot } from '../../util/package.ts';
import { absolutePath, workingDirectory } from '../../util/working-directory.ts';

/** The path from the project, after symbolic links; undefined if it is outside, or in an installed package. */
export function inProject(path: string): string | undefined {
  const absolute = absolutePath(path);
  const inner = relative(workingDirectory(), existsSync(absolute) ? realpathSync(absolute) : absolute);
  const parts = inner.split(sep);
  return parts[0] === '..' || parts.includes('node_modules') ? undefined : inner || '.';
}

/** The files of `-e @FILE`. */
export function varsFiles({ extraVars = [] }: RunRequest): readonly string[] {
  return extraVars.flatMap((text) => /^\s*@(.*?)\s*$/s.exec(text)?.[1] ?? []);
}

/** The request with paths that hold in every checkout. @throws PlayError `input` for a file outside the project */
export function confined(request: RunRequest): RunRequest {
  const { playbook, inventory, extraVars, limit = '' } = request;
  for (const term of limitParts(limit)) if (term.startsWith('@')) own('limit file', term.slice(1));
  return {
    ...request,
    playbook: shippedName(playbook) ?? own('playbook', playbook),
    ...(inventory && { inventory: [inventory].flat().map(ownInventory) }),
    ...(extraVars && {
      extraVars: extraVars.map((text) => {
        const [file] = varsFiles({ playbook, extraVars: [text] });
        return file === undefined ? text : `@${own('file of variables', file)}`;
      }),
    }),
  };
}

function shippedName(playbook: string): string | undefined {
  if (shippedPlaybook(playbook) !== undefined) return playbook;
  if (inProject(playbook) !== undefined || !existsSync(playbook)) return undefined;
  const name = relative(packageRoot, realpathSync(playbook));
  return shippedPlaybook(name) === undefined ? undefined : name;
}

function ownInventory(source: string): string {
  if (!isHostList(source)) return own('inventory', source);
  throw inputError('workers use only the inventories of their project, and no list of hosts', {
    next: 'write the hosts into a file of the project, and choose some with --limit',
    cause: new Cause('worker'),
  });
}

/** @throws PlayError `input` for a path outside the project */
export function own(what: string, path: string): string {
  const inner = inProject(path);
  if (inner !== undefined) return isAbsolute(path) ? inner : path;
  throw inputError(`the ${what} ${path} is outside the project`, {
    why: `workers use only the files of their checkout, which here is ${workingDirectory()}`,
    next: 'start ts-play in the root directory of the project, and keep the file in it',
  });
}
