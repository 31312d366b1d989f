// A run has the version of the project that it began with. So its process keeps what it reads of it, whatever happens to the checkout.

import fs, { type Stats } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { defaultRunsFolder } from '../../../../journal/folder.ts';
import { defaultCacheDir } from '../../../../run/options.ts';
import { Cause } from '../../../../util/cause.ts';
import { failedError, PlayError } from '../../../../util/errors.ts';
import { orUndefined } from '../../../../util/or-undefined.ts';
import { runSources } from '../../../../util/run-sources.ts';
import type { Kept, Snapshot } from './snapshot.ts';
import { Writing } from './writing.ts';

/** The functions of Node.js, before reads are redirected. */
const { constants, copyFileSync, lstatSync, readdirSync, readlinkSync, statSync } = fs;
/** A larger file is not copied: it must stay as it is. In bytes. */
const MOST_COPY = 256 * 1024 * 1024;
/** Files that a project has in its version, and that no task builds, unless they are sources. */
const AUTHORED = /\.([cm]?[jt]s|ya?ml|ini)$|(^|\/)(group|host)_vars\//;

/** The files and folders of the project, as they were when this process began. What the run writes itself is read anew. */
export class KeptFiles {
  /** The files that were kept because they were read, by their paths from the project. */
  readonly read = new Set<string>();
  readonly #folder: string;
  readonly #project = process.cwd();
  #began = Date.now();
  /** ts-play's own folders, which may be in the project. */
  readonly #others: readonly string[];
  readonly #kept = new Map<string, Kept>();
  readonly #written = new Set<string>();
  readonly #times: Writing[] = [];
  #snapshot: Snapshot | undefined;
  #isRestored = false;

  /** @param folder private, for the copies */
  constructor(folder: string) {
    this.#folder = folder;
    this.#others = [folder, defaultCacheDir(), dirname(defaultRunsFolder())].map(
      (path) => `${resolve(path)}/`,
    );
  }

  /** Keeps files and whole folders as they are now, unless they are kept already. */
  keep(paths: readonly string[]): void {
    for (const path of paths) this.#keep(resolve(path), [], false);
  }

  /** Stores what is kept, and from now on what the run writes, for a later process of the run. */
  store(snapshot: Snapshot): void {
    if (this.#snapshot) return;
    this.#snapshot = snapshot;
    snapshot.store({ began: this.#began, kept: this.#kept });
    for (const path of this.#written) if (this.#isOfProject(path)) snapshot.addWrite(path);
    for (const time of this.#times) snapshot.addWrite(time.stored);
  }

  /** Continues with the files of an earlier process. @returns false if its snapshot is damaged */
  restore(snapshot: Snapshot): boolean {
    const stored = orUndefined(() => snapshot.read());
    if (stored === undefined) return false;
    const { began, kept, writes } = stored;
    for (const [path, each] of kept) this.#kept.set(path, each);
    for (const path of writes) if (typeof path === 'string') this.#written.add(path);
    // A time is stored at its start, and again at its end.
    const times = new Map(writes.flatMap((time) => (typeof time === 'string' ? [] : [[time.id, time]])));
    for (const time of times.values()) this.#times.push(Writing.restored(this.#project, time));
    this.#began = began;
    this.#snapshot = snapshot;
    this.#isRestored = true;
    return true;
  }

  /**
   * What a path was. Undefined if it must be read as it is now.
   * @param isWhole whether the file is read at once, as by a template or by the playbook's code
   * @throws PlayError if it has changed before it was kept
   */
  find(given: string, isWhole = false): Kept | undefined {
    const path = resolve(given);
    const kept = this.#kept.get(path) ?? this.#missing(path);
    if (kept === undefined && !this.#isOfProject(path)) return undefined;
    const writer = this.#writerOf(path);
    if (writer === 'run') return undefined;
    // The earlier process had read the code, the variables and the templates before an update.
    const isKnown = this.#isRestored && kept && (path.endsWith('.j2') || !isInSource(path));
    if (writer === 'unknown' && !isKnown && (kept || runSources().has(path))) throw this.#mixed(path);
    if (kept?.content === path && kept.stats?.isFile() && liveStats(path)?.ctimeMs !== kept.stats.ctimeMs)
      throw this.#changed(path);
    return kept ?? this.#keepLate(path, isWhole);
  }

  /** Notes that this process writes or removes a path. */
  write(given: string): void {
    const path = resolve(given);
    if (!this.#kept.has(path) && this.#kept.has(dirname(path))) this.#addWritten(`${dirname(path)}/`);
    this.#addWritten(path);
    this.read.delete(this.#inner(path));
  }

  /**
   * Until the returned function is called, a program of the run may write in the project.
   * @param text the program @param folder its working directory; default: that of local hosts
   */
  writing(text: () => string, folder?: string): () => void {
    const time = new Writing(this.#project, text, folder);
    this.#times.push(time);
    this.#snapshot?.addWrite(time.stored);
    return () => {
      time.end();
      this.#snapshot?.addWrite(time.stored);
    };
  }

  #addWritten(path: string): void {
    if (!this.#written.has(path) && this.#isOfProject(path)) this.#snapshot?.addWrite(path);
    this.#written.add(path);
  }

  /** A file that the fingerprint lacks: a source that depends on facts, or one that code or a template reads. */
  #keepLate(path: string, isWhole: boolean): Kept | undefined {
    const isSource = runSources().has(path);
    const stats = isSource || isWhole ? liveStats(path) : undefined;
    // A source that is missing may be made by the run.
    if (isSource && stats === undefined) this.#addWritten(path);
    // Keys, passwords and settings in hidden or private files are each machine's own.
    const isShared = stats?.isFile() && (stats.mode & 0o044) !== 0 && !/(^|\/)\./.test(this.#inner(path));
    if (stats === undefined || !(isSource || isShared)) return undefined;
    // The whole project, as the source of a tree, has files such as logs that workers don't share.
    const isPart = path !== this.#project;
    this.#keep(path, [], isPart);
    if (isPart) this.read.add(this.#inner(path));
    return this.#kept.get(path);
  }

  /** @param above the folders that contain it, which a link may lead back to */
  #keep(path: string, above: readonly string[], isLate: boolean): void {
    if (this.#kept.has(path)) return;
    const [own, stats] = [liveStats(path, lstatSync), liveStats(path)];
    if (isLate && stats?.isFile() && stats.ctimeMs > this.#began && this.#writerOf(path) !== 'run')
      throw this.#changed(path);
    const link = own?.isSymbolicLink() ? { stats: own, target: readlinkSync(path) } : undefined;
    const isCopied = stats?.isFile() && stats.size <= MOST_COPY;
    const content = isCopied || stats === undefined ? join(this.#folder, String(this.#kept.size)) : path;
    if (isCopied) copyFileSync(path, content, constants.COPYFILE_FICLONE);
    const id = `${stats?.dev} ${stats?.ino}`;
    const entries = stats?.isDirectory() ? readdirSync(path, { withFileTypes: true }) : undefined;
    const isOpened = entries !== undefined && !above.includes(id) && !this.#isOther(`${path}/`);
    this.#kept.set(path, { stats, link, content, entries: isOpened ? entries : undefined });
    for (const { name } of isOpened ? entries : []) this.#keep(join(path, name), [...above, id], isLate);
  }

  /** What a kept folder did not have, or what is below something that was missing. */
  #missing(path: string): Kept | undefined {
    for (let above = dirname(path); above !== dirname(above); above = dirname(above)) {
      const kept = this.#kept.get(above);
      if (kept === undefined) continue;
      const isKnown = kept.entries !== undefined || kept.stats === undefined;
      return isKnown ? { stats: undefined, content: join(this.#folder, 'missing') } : undefined;
    }
    return undefined;
  }

  /** Who has changed a path while the run could write. Undefined if nobody has. */
  #writerOf(path: string): 'run' | 'unknown' | undefined {
    if (this.#isWritten(path)) return 'run';
    if (this.#times.length === 0) return undefined;
    // The folder of a file that was removed has the time of that.
    const stats = liveStats(path) ?? (this.#kept.get(path)?.stats && liveStats(dirname(path)));
    const at = stats && stats.ctimeMs !== this.#kept.get(path)?.stats?.ctimeMs ? stats.ctimeMs : 0;
    const times = this.#times.filter((time) => time.covers(at));
    if (times.length === 0) return undefined;
    const isUpdated = (time: Writing) =>
      time.hasUpdate(() => [...this.#kept.keys()].some((each) => this.#isOfUpdate(each, time)));
    const writers = times.filter((time) => time.reachesProject);
    const isNamed = writers.some((time) => time.names(path));
    const isBuilt = isNamed || (writers.length > 0 && !writers.some((time) => this.#isOfUpdate(path, time)));
    return isBuilt && !writers.some(isUpdated) ? 'run' : 'unknown';
  }

  /** Whether a path that no program names has changed in this time, as it would by an update and not by a build. */
  #isOfUpdate(path: string, time: Writing): boolean {
    const [stats, before] = [liveStats(path), this.#kept.get(path)?.stats];
    if (!stats || !time.covers(stats.ctimeMs) || stats.ctimeMs === before?.ctimeMs) return false;
    if (this.#isWritten(path) || this.#times.some((each) => each.covers(stats.ctimeMs) && each.names(path)))
      return false;
    const isAuthored = path.endsWith('.j2') || (AUTHORED.test(this.#inner(path)) && !isInSource(path));
    // rsync and tar keep the times of what they copy.
    const isCopy =
      stats.mtimeMs !== before?.mtimeMs && !this.#times.some((each) => each.covers(stats.mtimeMs));
    return isCopy || (before !== undefined && stats.isFile() && isAuthored);
  }

  #isWritten(path: string): boolean {
    for (let each = path; each !== dirname(each); each = dirname(each))
      if (this.#written.has(each)) return true;
    return this.#written.has(`${path}/`);
  }

  #isOfProject(path: string): boolean {
    return `${path}/`.startsWith(`${this.#project}/`) && !this.#isOther(path);
  }

  #isOther(path: string): boolean {
    const isOwn = this.#others.some((folder) => path.startsWith(folder) && !this.#project.startsWith(folder));
    return isOwn || /\/(\.git|node_modules)\//.test(path.replace(this.#project, ''));
  }

  #inner(path: string): string {
    return relative(this.#project, path);
  }

  #mixed(path: string): PlayError {
    return new PlayError({
      ...this.#changed(path).toTrouble(),
      why: 'that was while the run worked on this machine, but it looks like an update of the checkout',
      next: 'run the playbook again; if one of its tasks writes this file, name the file or its directory in that task',
    });
  }

  #changed(path: string): PlayError {
    return failedError(`${this.#inner(path)} has changed on the worker since the run began`, {
      cause: new Cause('worker'),
      why: 'a run has one version of the project, and this file was not known or too large to be kept',
      next: 'run the playbook again',
    });
  }
}

function isInSource(path: string): boolean {
  return [...runSources()].some((source) => `${path}/`.startsWith(`${source}/`));
}

function liveStats(path: string, stat: (path: string) => Stats = statSync): Stats | undefined {
  return orUndefined(() => stat(path));
}
