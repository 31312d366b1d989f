import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { runAs, scriptCommand } from '../connection/become/become.ts';
import type { BecomeUser } from '../connection/become/become-user.ts';
import type { CommandOptions, Connection } from '../connection/connection.ts';
import { isLoss } from '../connection/renewable.ts';
import type { Transfer } from '../model/results/events.ts';
import type { Upload } from '../model/task.ts';
import { onAbort } from '../util/abort.ts';
import { failedError, type PlayError } from '../util/errors.ts';
import { type Script, sh } from '../util/sh.ts';
import { interrupted } from './shell.ts';
import { receiveScript } from './uploads.ts';

/** For how many seconds a command may make no progress. */
const IDLE_SECONDS = 120;
/** The fewest bytes that a host hashes in a second: it is silent meanwhile. */
const HASHED_PER_SECOND = 5_000_000;
/** The bytes that an upload reads at once. */
const CHUNK = 256 * 1024;
/** From which size on an upload reports its progress, and how often. */
const SHOWN_BYTES = 4_000_000;
const STEPS = 50;

/** How a command ended that read or wrote a file. */
interface FileResult {
  /** Null if a signal ended it. */
  readonly code: number | null;
  readonly stderr: string;
}

/** A script that holds something on a host. */
export interface Held {
  /** The first line of its stdout; its stderr if it has ended without one. */
  readonly line: string;
  /** Resolves when it has ended, with the error if its connection was lost. */
  readonly ended: Promise<unknown>;
  release(): void;
}

/** Single commands on a host, each on a channel of its own: for files, and for what must end with the connection. */
export class HostCommands {
  readonly #connection: Connection;
  readonly #become: BecomeUser | undefined;
  readonly #signal: AbortSignal | undefined;
  /** How many commands were started so far. */
  count = 0;

  /** @param become the play's user; undefined for the login user */
  constructor(connection: Connection, become: BecomeUser | undefined, signal: AbortSignal | undefined) {
    this.#connection = connection;
    this.#become = become;
    this.#signal = signal;
  }

  /**
   * Runs a script that prints one line and then holds something until its stdin ends, also when the connection is lost.
   * @throws PlayError `failed` if the script does not begin, or stays silent
   */
  async hold(script: Script): Promise<Held> {
    const stdin = new PassThrough();
    let output = '';
    let errors = '';
    let ended: Promise<unknown> = Promise.resolve();
    const hasLine = () => output.includes('\n');
    const error = await new Promise<unknown>((resolve) => {
      const onStdout = (chunk: Buffer) => {
        output += chunk.toString();
        if (hasLine()) resolve(undefined);
      };
      const onStderr = (chunk: Buffer) => {
        errors += chunk.toString();
      };
      ended = this.#run(script, { stdin: [stdin], onStdout, onStderr }, hasLine).then(
        () => undefined,
        (thrown: unknown) => thrown,
      );
      void ended.then(resolve);
    });
    if (error !== undefined && !isLoss(error)) throw error;
    return { line: output.split('\n')[0] || errors.trim(), ended, release: () => void stdin.end() };
  }

  /** Copies a file from the host to `to` on the controller, atomically: `to` exists only if the command succeeded. */
  async download(path: string, to: string): Promise<FileResult & { readonly sha256: string }> {
    await mkdir(dirname(to), { recursive: true });
    const part = `${to}.part-${process.pid}-${Date.now()}`;
    const hash = createHash('sha256');
    const file = createWriteStream(part, { mode: 0o600 });
    const errors: Buffer[] = [];
    // `finished` below reports a full disk; without this listener the error would end the process.
    file.on('error', () => {});
    try {
      let size = 0;
      const onStdout = (chunk: Buffer) => {
        size += chunk.length;
        hash.update(chunk);
        file.write(chunk);
      };
      const exit = await this.#run(
        sendScript(path),
        { onStdout, onStderr: (chunk) => errors.push(chunk) },
        grows(() => size),
      );
      file.end();
      await finished(file);
      const result = sentResult(exit, Buffer.concat(errors).toString(), size);
      if (result.code === 0) await rename(part, to);
      return { ...result, sha256: hash.digest('hex') };
    } finally {
      file.destroy();
      await rm(part, { force: true });
    }
  }

  /** Copies a file of the controller into a folder for uploads on the host, and verifies its checksum there. */
  async upload(
    upload: Upload,
    folder: string,
    onTransfer?: (transfer: Transfer) => void,
  ): Promise<FileResult> {
    const errors: Buffer[] = [];
    let sent = 0;
    const counted = async function* () {
      const total = upload.made?.size ?? (await stat(upload.from)).size;
      const step = () => Math.floor((STEPS * sent) / total);
      for await (const chunk of upload.made?.chunks() ??
        createReadStream(upload.from, { highWaterMark: CHUNK })) {
        yield chunk;
        const before = step();
        sent += chunk.length;
        if (total >= SHOWN_BYTES && step() > before) onTransfer?.({ sent, total });
      }
    };
    const file = Readable.from(counted(), { objectMode: false });
    const isSending = grows(() => sent);
    let silent = 0;
    const isHashing = () => {
      silent += IDLE_SECONDS;
      return silent < sent / HASHED_PER_SECOND;
    };
    const code = await this.#run(
      receiveScript(upload, folder),
      { stdin: [file], onStderr: (chunk) => errors.push(chunk) },
      () => isSending() || isHashing(),
    );
    return { code, stderr: Buffer.concat(errors).toString() };
  }

  /** @param isWell asked every {@link IDLE_SECONDS}; if not, the command is given up */
  async #run(script: Script, streams: CommandOptions, isWell: () => boolean): Promise<number | null> {
    this.count += 1;
    const signal = this.#signal;
    const stop = new AbortController();
    const release = onAbort([signal], (reason) => stop.abort(reason));
    const watch = setInterval(() => isWell() || stop.abort(stalled()), IDLE_SECONDS * 1000).unref();
    try {
      const options = { ...streams, signal: stop.signal };
      return (await runAs(this.#connection, this.#become, scriptCommand(script), options)).code;
    } catch (error) {
      throw signal?.aborted ? interrupted(signal) : error;
    } finally {
      clearInterval(watch);
      release();
    }
  }
}

/** A function that tells whether a count has grown since its last call. */
function grows(count: () => number): () => boolean {
  let last = 0;
  return () => {
    const before = last;
    last = count();
    return last > before;
  };
}

function stalled(): PlayError {
  return failedError(`the host has transferred nothing for ${IDLE_SECONDS} s`, {
    next: 'check whether the file is a pipe or a device, or whether its file system hangs',
  });
}

/** Prints a file. `dd` counts its bytes: a process that the login has left running can print between them. */
function sendScript(path: string): Script {
  return sh`exec 3>&1; code=$({ { cat -- ${path}; echo $? >&4; } | LC_ALL=C dd bs=65536 >&3; } 4>&1) && exit "$code"`;
}

/** The result of {@link sendScript}, without the report of `dd`. */
function sentResult(code: number | null, stderr: string, received: number): FileResult {
  const sent = Number(/records out\n(\d+) byte/.exec(stderr)?.[1] ?? received);
  if (code !== 0 || sent === received)
    return { code, stderr: stderr.replace(/^\d+\+\d+ records in.*/ms, '') };
  return {
    code: 1,
    stderr: `it has ${sent} bytes, but ${received} arrived: redirect the output of what the login starts in the background`,
  };
}
