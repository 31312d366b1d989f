import { Readable } from 'node:stream';
import type { Connection } from '../connection/connection.ts';
import { orAborted } from '../util/abort.ts';
import { asPlayError, PlayError } from '../util/errors.ts';

/** A command that the in-memory host received. */
export interface MemoryRequest {
  readonly command: string;
  readonly stdin: Buffer;
}

/** What a command prints on a connection in memory, and its exit code. */
export interface MemoryAnswer {
  /** Null if a signal ended the command. */
  readonly code: number | null;
  readonly signal?: string | undefined;
  readonly stdout?: string | Uint8Array | undefined;
  readonly stderr?: string | Uint8Array | undefined;
}

/** A connection without a host: a function answers its commands. */
export interface MemoryConnection extends Connection {
  /** All commands so far, in order. */
  readonly requests: readonly MemoryRequest[];
}

/**
 * A mock connection that passes commands to your function. The function gets each command with its whole stdin, and
 * returns the answer. If it throws, the command fails with that error (`unreachable` unless it is a PlayError). The
 * engine sends payloads of scripts to an open shell: to answer those, use {@link ScriptedHost}.
 *
 * @example connectMemory(({ command }) => ({ code: command === 'true' ? 0 : 127 }))
 */
export function connectMemory(
  handler: (request: MemoryRequest) => Promise<MemoryAnswer> | MemoryAnswer,
): MemoryConnection {
  const requests: MemoryRequest[] = [];
  const closing = new AbortController();

  async function answer(command: string, parts: readonly (Uint8Array | Readable)[]): Promise<MemoryAnswer> {
    const request = { command, stdin: await collect(parts) };
    requests.push(request);
    try {
      return await handler(request);
    } catch (error) {
      throw asPlayError(error, 'unreachable');
    }
  }

  return {
    requests,
    async run(command, { stdin = [], onOpen, onStdout, onStderr, signal } = {}) {
      closing.signal.throwIfAborted();
      signal?.throwIfAborted();
      onOpen?.();
      const {
        code,
        signal: killedBy,
        stdout,
        stderr,
      } = await orAborted(answer(command, stdin), signal, closing.signal);
      if (stdout?.length) onStdout?.(Buffer.from(stdout));
      if (stderr?.length) onStderr?.(Buffer.from(stderr));
      return { code, signal: killedBy };
    },
    async close() {
      closing.abort(new PlayError({ kind: 'aborted', what: 'the in-memory connection is closed' }));
    },
  };
}

async function collect(parts: readonly (Uint8Array | Readable)[]): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for (const part of parts) {
    if (part instanceof Readable) for await (const chunk of part) chunks.push(Buffer.from(chunk));
    else chunks.push(part);
  }
  return Buffer.concat(chunks);
}
