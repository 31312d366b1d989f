import { Writable } from 'node:stream';
import type { CommandOptions, Connection, Exit } from '../../../connection/connection.ts';
import { feed } from '../../../connection/feed.ts';
import type { Vars } from '../../../inventory/inventory.ts';
import { orAborted } from '../../../util/abort.ts';
import { PlayError } from '../../../util/errors.ts';
import type { Frame, Link } from './link.ts';

interface Call extends CommandOptions {
  resolve(exit: Exit | undefined): void;
  reject(reason: unknown): void;
}

/** The connections that one relay holds for this process. */
export class RelayedConnections {
  readonly #link: Link;
  readonly #calls = new Map<number, Call>();
  #lastId = 0;
  #loss: PlayError | undefined;

  constructor(link: Link) {
    this.#link = link;
  }

  get isLost(): boolean {
    return this.#loss !== undefined;
  }

  /** @param vars override the host's connection variables */
  async open(host: string, vars: Vars, signal?: AbortSignal): Promise<Connection> {
    const id = ++this.#lastId;
    const closed = new AbortController();
    await this.#call({ type: 'connect', id, host, vars }, signal ? { signal } : {});
    return {
      run: (command, options = {}) => {
        const stop = AbortSignal.any([closed.signal, options.signal ?? closed.signal]);
        return this.#run(id, command, { ...options, signal: stop });
      },
      close: async () => {
        closed.abort(new PlayError({ kind: 'aborted', what: `the connection to ${host} is closed` }));
        this.#link.send({ type: 'close', id });
      },
    };
  }

  take(frame: Frame): void {
    const call = 'id' in frame ? this.#calls.get(frame.id) : undefined;
    try {
      if (frame.type === 'opened') call?.onOpen?.();
      else if (frame.type === 'stdout') call?.onStdout?.(Buffer.from(frame.data, 'base64'));
      else if (frame.type === 'stderr') call?.onStderr?.(Buffer.from(frame.data, 'base64'));
      else if (frame.type === 'done') call?.resolve(frame.exit);
      else if (frame.type === 'failed') call?.reject(new PlayError(frame.error));
    } catch (thrown) {
      call?.reject(thrown);
    }
  }

  /** Rejects all running and later commands. */
  fail(loss: PlayError): void {
    this.#loss = loss;
    for (const { reject } of this.#calls.values()) reject(loss);
  }

  async #run(connection: number, command: string, options: CommandOptions): Promise<Exit> {
    const id = ++this.#lastId;
    const ended = new AbortController();
    const running = this.#call({ type: 'run', id, connection, command }, options);
    const stdin = new Writable({
      write: (bytes: Buffer, _, done) => void this.#link.write('stdin', id, bytes).then(() => done()),
    }).on('finish', () => this.#link.send({ type: 'eof', id }));
    feed(stdin, options.stdin ?? [], ended.signal).catch((thrown: unknown) =>
      this.#calls.get(id)?.reject(thrown),
    );
    const { code = null, signal } = (await running.finally(() => ended.abort())) ?? {};
    return { code, signal };
  }

  async #call(frame: Frame & { readonly id: number }, options: CommandOptions): Promise<Exit | undefined> {
    const { id } = frame;
    options.signal?.throwIfAborted();
    if (this.#loss) throw this.#loss;
    const answer = new Promise<Exit | undefined>((resolve, reject) =>
      this.#calls.set(id, { ...options, resolve, reject }),
    );
    this.#link.send(frame);
    try {
      return await orAborted(answer, options.signal);
    } catch (thrown) {
      this.#link.send({ type: 'close', id });
      throw thrown;
    } finally {
      this.#calls.delete(id);
    }
  }
}
