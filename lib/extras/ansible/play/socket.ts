import { AsyncResource } from 'node:async_hooks';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { allEnded } from '../../../util/all-ended.ts';
import { asPlayError } from '../../../util/errors.ts';
import type { Message } from './messages.ts';

/** @param gone aborts when the asking process does not wait any more */
export type Answer = (message: Message, gone: AbortSignal) => Promise<object>;

/**
 * Answers one line of JSON on each connection to a Unix socket. An error becomes `{ error }`.
 * @returns a function that ends all questions, and waits until their work has ended
 */
export async function serve(path: string, answer: Answer): Promise<() => Promise<void>> {
  const open = new Set<Socket>();
  const working = new Set<Promise<void>>();
  // Secrets belong to the run of the caller.
  const respond = AsyncResource.bind(async (socket: Socket, line: string, gone: AbortSignal) => {
    const reply = await Promise.try(() => answer(JSON.parse(line) as Message, gone)).catch(
      (thrown: unknown) => {
        const { what, why, next } = asPlayError(thrown, 'failed');
        return { error: [what, why, next].filter(Boolean).join('; ') };
      },
    );
    socket.end(`${JSON.stringify(reply)}\n`);
  });
  const server = createServer((socket) => {
    const gone = new AbortController();
    let line = '';
    open.add(socket);
    socket.on('error', () => {});
    socket.on('close', () => {
      open.delete(socket);
      gone.abort();
    });
    socket.setEncoding('latin1').on('data', (chunk: string) => {
      line += chunk;
      if (!chunk.endsWith('\n')) return;
      const work: Promise<void> = respond(socket, line, gone.signal).then(() => void working.delete(work));
      working.add(work);
    });
  });
  await once(server.listen(path), 'listening');
  return async () => {
    server.close();
    for (const socket of open) socket.destroy();
    await allEnded([...working]);
  };
}
