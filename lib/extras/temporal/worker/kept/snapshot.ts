// The kept files of a run on disk, so that a worker that is restarted after an update of the checkout can continue the run.

import fs, { type Dirent, type Stats } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { defaultRunsFolder } from '../../../../journal/folder.ts';
import { messageOf } from '../../../../util/errors.ts';
import { orUndefined } from '../../../../util/or-undefined.ts';
import { digest } from '../../fingerprint.ts';
import { decrypt, encrypt, publicKeyOf, userKey } from '../../sealed.ts';
import type { Outputs } from '../inputs.ts';
import type { AttemptInfo } from '../process/messages.ts';
import type { StoredWriting } from './writing.ts';

/** No activity lasts longer, so an older snapshot belongs to a run whose end no worker has seen. */
const MAX_AGE_MS = 30 * 24 * 3600 * 1000;

/** A path as it was. */
export interface Kept {
  /** Undefined if there was nothing, or a link to nothing. */
  readonly stats: Stats | undefined;
  readonly link?: { readonly stats: Stats; readonly target: string } | undefined;
  readonly entries?: readonly Dirent[] | undefined;
  /** Where its content is. */
  readonly content: string;
}

interface Manifest {
  readonly began: number;
  readonly kept: ReadonlyMap<string, Kept>;
}

/** A path that the run has written, or a time in which its programs could write. */
type Write = string | StoredWriting;

/** The stored snapshot of one run in this checkout. */
export class Snapshot {
  readonly #folder: string;

  /** @param run any text that identifies the run */
  constructor(run: string) {
    this.#folder = join(dirname(defaultRunsFolder()), 'snapshots.v1', digest(`${process.cwd()}\n${run}`));
  }

  get exists(): boolean {
    return fs.existsSync(this.#folder);
  }

  /** Does nothing if another process of the run has stored it. */
  store(manifest: Manifest): void {
    if (this.exists) return;
    const [parent, draft] = [dirname(this.#folder), `${this.#folder}.${process.pid}`];
    try {
      fs.mkdirSync(draft, { recursive: true, mode: 0o700 });
      for (const [path, { stats, content }] of manifest.kept)
        if (stats && content !== path) linkOrCopy(content, join(draft, basename(content)));
      fs.writeFileSync(join(draft, 'manifest'), serialize(manifest));
      fs.writeFileSync(join(draft, 'writes'), '');
      fs.renameSync(draft, this.#folder);
      for (const path of fs.readdirSync(parent).map((name) => join(parent, name)))
        if (Date.now() - fs.statSync(path).mtimeMs > MAX_AGE_MS) remove(path);
    } catch (thrown) {
      remove(draft);
      if (!this.exists) warn(thrown);
    }
  }

  /** Without this record, a later process would deploy the old version of what the run has built. */
  addWrite(write: Write): void {
    try {
      if (this.exists) fs.appendFileSync(join(this.#folder, 'writes'), `${JSON.stringify(write)}\n`);
    } catch (thrown) {
      this.remove();
      warn(thrown);
    }
  }

  /** Stores the output of the programs that the playbook has started, such as a git revision, unless another process has. */
  storeOutputs(outputs: Outputs): void {
    const text = encrypt(outputs, publicKeyOf(userKey()));
    orUndefined(() => fs.writeFileSync(join(this.#folder, 'outputs'), text, { flag: 'wx' }));
  }

  /** Undefined if none are stored, or if they can't be decrypted. */
  readOutputs(): Outputs | undefined {
    return orUndefined(() =>
      decrypt<Outputs>(fs.readFileSync(join(this.#folder, 'outputs'), 'utf8'), userKey()),
    );
  }

  /** @throws if the snapshot is damaged */
  read(): Manifest & { readonly writes: readonly Write[] } {
    const { began, kept }: Manifest = deserialize(fs.readFileSync(join(this.#folder, 'manifest')));
    const prototype = Object.getPrototypeOf(fs.statSync(this.#folder));
    for (const [path, each] of kept) {
      for (const stats of [each.stats, each.link?.stats]) if (stats) Object.setPrototypeOf(stats, prototype);
      // An entry answers `isFile()` and the like with the stats of its path.
      for (const entry of each.entries ?? []) {
        const { link, stats = prototype } = kept.get(join(path, entry.name)) ?? {};
        Object.setPrototypeOf(entry, link?.stats ?? stats);
      }
      if (each.content === path) continue;
      Object.assign(each, { content: join(this.#folder, basename(each.content)) });
      if (each.stats && fs.statSync(each.content).size !== each.stats.size)
        throw new Error(`the copy of ${path} is incomplete`);
    }
    const lines = fs.readFileSync(join(this.#folder, 'writes'), 'utf8').split('\n').slice(0, -1);
    return { began, kept, writes: lines.map((line) => JSON.parse(line)) };
  }

  remove(): void {
    remove(this.#folder);
  }
}

/** The snapshot of `runPlaybook`, which has no ticket. */
export function snapshotOfActivity({ run, activityId }: AttemptInfo): Snapshot {
  return new Snapshot(`${run} ${activityId}`);
}

function linkOrCopy(from: string, to: string): void {
  try {
    fs.linkSync(from, to);
  } catch {
    fs.copyFileSync(from, to, fs.constants.COPYFILE_FICLONE);
  }
}

function remove(folder: string): void {
  // After a failure, a later run removes it when it is old.
  orUndefined(() => fs.rmSync(folder, { recursive: true, force: true }));
}

function warn(thrown: unknown): void {
  console.error(
    `warning: a restarted worker may not continue this run, because its snapshot was not stored: ${messageOf(thrown)}`,
  );
}
