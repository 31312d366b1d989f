import { PassThrough } from 'node:stream';
import type { Connection, Exit } from '../../../connection/connection.ts';
import type { Vars } from '../../../inventory/inventory.ts';
import { onAbort } from '../../../util/abort.ts';
import { asPlayError, PlayError } from '../../../util/errors.ts';
import { type Frame, Link } from './link.ts';
import type { MailServices, RelayRequest } from './messages.ts';

interface Serving {
  readonly mail: MailServices;
  readonly signal: AbortSignal;
  /** Aborts when the worker shuts down. The caller then finishes its running changes, and closes the mailbox. */
  readonly leaving: AbortSignal;
  /** @param vars override the host's connection variables */
  connect(host: string, vars: Vars, signal: AbortSignal): Promise<Connection>;
}

/** Opens connections and runs commands for a worker of another zone, until the mailbox is closed. */
export async function serveRelay(
  { mailbox, key }: Pick<RelayRequest, 'mailbox' | 'key'>,
  { mail, signal, leaving, connect }: Serving,
): Promise<void> {
  const link = new Link(mail, 'relay', key);
  const connections = new Map<number, Promise<Connection>>();
  const pending = new Map<number, { readonly stop: AbortController; readonly stdin: PassThrough }>();
  const answer = async (
    id: number,
    work: (signal: AbortSignal, stdin: PassThrough) => Promise<Exit | undefined>,
  ) => {
    const [stop, stdin] = [new AbortController(), new PassThrough({ objectMode: true })];
    pending.set(id, { stop, stdin });
    try {
      link.send({ type: 'done', id, exit: await work(stop.signal, stdin) });
    } catch (thrown) {
      const { kind, code, what, why, next } = asPlayError(thrown, 'unreachable');
      link.send({ type: 'failed', id, error: { kind, code, what, why, next } });
    }
    pending.delete(id);
  };
  const close = async (id: number) => {
    const opening = connections.get(id);
    connections.delete(id);
    pending.get(id)?.stop.abort();
    await opening?.then((connection) => connection.close()).catch(() => {});
  };
  const take = (frame: Frame) => {
    if (!('id' in frame)) return;
    const { id } = frame;
    if (frame.type === 'stdin') pending.get(id)?.stdin.write(Buffer.from(frame.data, 'base64'));
    else if (frame.type === 'eof') pending.get(id)?.stdin.end();
    else if (frame.type === 'close') void close(id);
    else if (frame.type === 'connect')
      void answer(id, (stop) => {
        const opening = connect(frame.host, frame.vars, stop);
        connections.set(id, opening);
        return opening.then(() => undefined);
      });
    else if (frame.type === 'run')
      void answer(id, async (stop, stdin) => {
        const connection = await connections.get(frame.connection);
        if (!connection) throw new PlayError({ kind: 'aborted', what: 'the connection is closed' });
        return connection.run(frame.command, {
          stdin: [stdin],
          signal: stop,
          onOpen: () => link.send({ type: 'opened', id }),
          onStdout: (bytes) => void link.write('stdout', id, bytes),
          onStderr: (bytes) => void link.write('stderr', id, bytes),
        });
      });
  };
  const listening = link.listen(mailbox, signal, take);
  link.send({ type: 'ready', key: link.key });
  await listening.finally(onAbort([leaving], () => link.send({ type: 'leaving' })));
  await Promise.all([...connections.keys()].map(close));
}
