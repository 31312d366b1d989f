// Which playbook a `pruned` block on a host belongs to.

import { existsSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Play } from '../../../model/play.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import { packageAt } from '../../../util/package-at.ts';
import { sha256Of } from '../../../util/sha256.ts';
import { workingDirectory } from '../../../util/working-directory.ts';
import type { RunOptions } from '../../options.ts';
import { playbookSource } from './playbook-source.ts';

export interface Named {
  readonly options: RunOptions;
  readonly playbook: {
    readonly name?: string | undefined;
    readonly plays?: readonly Pick<Play, 'name' | 'hosts'>[];
  };
}

type Identity = Omit<BlockOrigin, 'version' | 'host'>;

export function originOf(run: Named): Identity {
  const { name, plays = [] } = run.playbook;
  const source = playbookSource(isFile);
  const origin = originIn(source?.file ?? run.options.playbookName ?? '', name);
  if (source?.part === undefined || name) return origin;
  const names = plays.map((play) => sha256Of(String(play.name || play.hosts), 8));
  return { ...origin, part: sha256Of(source.part, 16), plays: names };
}

function originIn(path: string, name: string | undefined): Identity {
  // `run` gives this name to all playbooks that have none.
  const base = path === 'playbook' && !name ? '' : path.replace(/^.*\/|\.\w+$/g, '');
  const playbook = [base, name && `"${name}"`].filter(Boolean).join(' ');
  const { root, project, file } = packageOf(path) ?? {};
  return { playbook, project, file, location: root && !project ? sha256Of(root, 16) : undefined };
}

/** Whether it names the run's playbook, or a playbook that was renamed or deleted in the same package. */
export function isOwnOrigin(origin: BlockOrigin, run: Named): boolean {
  const { playbookName = '' } = run.options;
  const path = playbookSource(isFile)?.file ?? playbookName;
  return (
    matches(origin, originOf(run), path) ||
    (origin.version === 1 && matches(origin, originIn(playbookName, run.playbook.name), playbookName))
  );
}

function matches(origin: BlockOrigin, own: Identity, path: string): boolean {
  const { playbook, project, file, location, part, plays } = origin;
  if (playbook === '' || own.project !== project) return false;
  // One line of a program can make several playbooks.
  const sharesPlay = !Array.isArray(plays) || plays.some((play) => own.plays?.includes(play));
  const isSame = playbook === own.playbook && file === own.file && part === own.part && sharesPlay;
  // An origin from a saved plan has no location, so only the name of the file can decide.
  if (own.location !== location) return location === undefined && isSame;
  const root = packageOf(path)?.root;
  return isSame || !!(root && file && !existsSync(join(root, file)));
}

function isFile(path: string): boolean {
  return orUndefined(() => statSync(resolve(workingDirectory(), path)).isFile()) === true;
}

/** A file outside any package has only its directory. */
function packageOf(playbook: string): { root: string; project?: string; file?: string } | undefined {
  const path = resolve(workingDirectory(), playbook);
  if (playbook === '' || !existsSync(path)) return undefined;
  const found = packageAt(dirname(path));
  if (!found) return { root: dirname(path) };
  return { root: found.root, project: found.name, file: relative(found.root, path) };
}

/** The playbook that has last run a block for an inventory host. */
export interface BlockOrigin {
  /** Version 1 has no `part`, `plays` and `role`, and no file if `run` has written it. */
  readonly version: 1 | 2;
  readonly host: string;
  /** Its file name and its `name`, which are the same in every checkout. Empty if it has no identity. */
  readonly playbook: string;
  /** The name of its package, and its path in that package. */
  readonly project?: string | undefined;
  readonly file?: string | undefined;
  /** If there is no package name: a hash of the directory on the controller. */
  readonly location?: string | undefined;
  /** For a playbook that has no `name` and is not the default export: hashes of its place in the file, and of its plays' names. */
  readonly part?: string | undefined;
  readonly plays?: readonly string[] | undefined;
  /** The role that has the block. */
  readonly role?: string | undefined;
  /** For a block that `withResult` returns: the title of these follow-up tasks. */
  readonly follows?: string | undefined;
  /** For a block with lists on servers: its play, and each server's instance by the `serverKey` of its records. */
  readonly lists?:
    | { readonly play: string; readonly instances: Readonly<Record<string, string>> }
    | undefined;
}
