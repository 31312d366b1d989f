// The kernel does not say who has written a file. So a change counts as the work of a task only if nothing speaks for an update.

import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { homeDirectory } from '../../../../util/files/home.ts';
import { orUndefined } from '../../../../util/or-undefined.ts';
import { randomHex } from '../../../../util/random-hex.ts';
import { withoutSecrets } from '../../../../util/secrets/redact.ts';

/** The clock of files is behind by up to so many milliseconds. */
const COARSE_MS = 20;

/** A {@link Writing} in a snapshot. It has no end while its program runs. */
export interface StoredWriting {
  readonly id: string;
  readonly from: number;
  readonly to: number | null;
  readonly hasMoved: boolean | undefined;
  readonly text: string;
  readonly folder: string;
}

/** A time in which a program of the run could write in the project. */
export class Writing {
  readonly #id = randomHex(6);
  #from = Date.now() - COARSE_MS;
  #to = Number.POSITIVE_INFINITY;
  readonly #project: string;
  readonly #text: () => string;
  readonly #folder: string;
  #paths: readonly string[] | undefined;
  #hasMoved: boolean | undefined;
  #hasUpdate: boolean | undefined;

  /** @param text the program @param folder its working directory */
  constructor(project: string, text: () => string, folder = homeDirectory()) {
    this.#project = project;
    this.#text = text;
    this.#folder = folder;
  }

  static restored(project: string, { from, to, hasMoved, text, folder }: StoredWriting): Writing {
    const time = new Writing(project, () => text, folder);
    [time.#from, time.#to, time.#hasMoved] = [from, to ?? time.#to, hasMoved];
    return time;
  }

  get stored(): StoredWriting {
    const to = Number.isFinite(this.#to) ? this.#to : null;
    const text = withoutSecrets(this.#text());
    return { id: this.#id, from: this.#from, to, hasMoved: this.#hasMoved, text, folder: this.#folder };
  }

  end(): void {
    this.#to = Date.now() + 1;
    this.#hasMoved = this.#isMoved();
  }

  covers(time: number): boolean {
    return this.#from <= time && time <= this.#to;
  }

  /** Whether the program has the path, a folder of the project that contains it, or a file directly in it. */
  names(path: string): boolean {
    const isAt = (own: string) => `${path}/`.startsWith(`${own}/`) || dirname(own) === path;
    return this.#inProject().some((own) => own !== this.#project && isAt(own));
  }

  /** Whether git has moved the checkout in this time, or `look` finds other signs of an update. */
  hasUpdate(look: () => boolean): boolean {
    const found = this.#hasUpdate ?? (this.#isMoved() || look());
    if (Number.isFinite(this.#to)) this.#hasUpdate = found;
    return found;
  }

  /** Whether the program runs in the project, or has one of its paths. */
  get reachesProject(): boolean {
    return this.#inProject().length > 0;
  }

  #isMoved(): boolean {
    return this.#hasMoved ?? lastMove(this.#project) >= this.#from;
  }

  #inProject(): readonly string[] {
    if (this.#paths) return this.#paths;
    // The path of the project may have any characters.
    const text = this.#text().replaceAll(this.#project, '\0');
    const words = new Set(text.replaceAll(/['"]/g, '').match(/[\0\p{L}\p{N}_.@+/-]+/gu));
    const paths = [...words].map((word) => real(resolve(this.#folder, word.replace('\0', this.#project))));
    // After `cd`, paths are relative to the project.
    const isInside = (path: string) => `${path}/`.startsWith(`${this.#project}/`);
    const reached = [this.#folder, ...paths].filter(isInside);
    const relative = reached.length > 0 ? [...words].map((word) => resolve(this.#project, word)) : [];
    this.#paths = [...reached, ...relative.filter(isInside)];
    return this.#paths;
  }
}

/** The project may be named through a link, such as `current`. */
function real(path: string): string {
  return orUndefined(() => fs.realpathSync.native(path)) ?? path;
}

/** The functions of Node.js, before reads are redirected. */
const { readFileSync, statSync } = fs;
/** What git writes for a pull, a checkout, a reset or a commit, but not for a status or a fetch. */
const MARKS = ['HEAD', 'ORIG_HEAD', 'logs/HEAD'];

/** When git has last moved the checkout that contains a folder, in milliseconds; 0 if that is not known. */
function lastMove(folder: string): number {
  try {
    const git = gitFolder(folder);
    const timeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0;
    return git === undefined ? 0 : Math.max(...MARKS.map((name) => timeOf(join(git, name))));
  } catch {
    // It may belong to another user.
    return 0;
  }
}

function gitFolder(folder: string): string | undefined {
  const path = join(folder, '.git');
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return folder === dirname(folder) ? undefined : gitFolder(dirname(folder));
  if (stats.isDirectory()) return path;
  // In a worktree or a submodule, a file names it. A path in bytes is not redirected.
  return resolve(folder, readFileSync(Buffer.from(path), 'utf8').replace('gitdir:', '').trim());
}
