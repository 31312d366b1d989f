// The name of a folder has the process id and the start time of its run's lease. So a later run can tell that it is unused, and remove
// it.

import { randomBytes } from 'node:crypto';
import { type Upload, uploadedPath } from '../model/task.ts';
import { checkingPipes } from '../model/user-pipes.ts';
import { lines, type Script, sh } from '../util/sh.ts';
import type { ChangeOptions, HostChanges } from './changes.ts';
import type { Part } from './payload.ts';
import { claimScript, offerScript, pathIn, sweepScript, takeScript } from './uploads.ts';

/** Time limit for the removal of files, in seconds; it may run after an interrupt. */
const TIDY_SECONDS = 5;

/** The files of one apply, and the user of its script if that is not the play's. */
export interface Delivery {
  readonly uploads: readonly Upload[];
  readonly as: string | undefined;
}

/** The private folder that receives the uploads of one apply. */
export interface UploadFolder {
  readonly path: string;
  /** What must run before the apply, so that its user has the files. */
  readonly handOver: readonly Part[];
  /** What removes the files after the apply. If it has not run, `tidy` must. */
  readonly removal: readonly Part[];
  /** The script with the real paths of the files. */
  resolve(script: Script): Script;
  /** Removes the files, also after a failure or an interrupt. If that fails, a later run removes them. */
  tidy(): Promise<void>;
}

/** @throws PlayError `failed`, before a file is sent, when another run is changing the host */
export async function claimFolder(
  changes: HostChanges,
  { uploads, as }: Delivery,
  options: ChangeOptions,
  seconds: number,
): Promise<UploadFolder> {
  const { run } = options.record;
  const part = { id: 'claim', script: claimScript(run, as !== undefined), apply: true };
  const reply = (await changes.make([part], seconds, options)).frames.reply(part.id);
  if (reply?.code !== 0)
    throw changes.failed(
      "can't create a directory for uploads in /var/tmp or /tmp",
      reply?.stderr || 'no answer',
    );
  const [path = '', inner] = reply.stdout.split('\n');
  const used = inner === undefined ? path : `${path.slice(0, -6)}${randomBytes(4).toString('base64url')}`;
  const remove = { id: 'tidy', script: sh`rm -rf -- ${path}` };
  const removeCopy = inner === undefined ? [] : [{ id: 'tidy-copy', script: sh`rm -rf -- ${used}`, as }];
  return {
    path,
    handOver:
      inner === undefined
        ? []
        : [
            { id: 'offer', script: offerScript(inner), apply: true },
            {
              id: 'take',
              script: lines(sweepScript(run), takeScript(uploads, inner, used)),
              as,
              apply: true,
            },
            { ...remove, apply: true },
          ],
    removal: inner === undefined ? [remove] : removeCopy,
    // An in-memory host has no folders.
    resolve: (script) =>
      path === ''
        ? script
        : uploads.reduce(
            (all, each) => all.withPath(uploadedPath(each), pathIn(used, each)),
            sh`${checkingPipes(script)}`,
          ),
    async tidy() {
      const signal = AbortSignal.timeout(TIDY_SECONDS * 1000);
      await changes.make([remove, ...removeCopy], TIDY_SECONDS, { ...options, signal }).catch(() => {});
    },
  };
}
