import { Readable } from 'node:stream';
import type { CommandOptions, Exit } from '../../../lib/index.ts';

/** What the engine has sent on a channel while it waited for no answer. */
export interface Request {
  readonly channel: Channel;
  /** The host, the number of the channel, and the number of the request, as in `web1 2.3`. */
  readonly key: string;
  /** Only the first request of a channel has its command line. */
  readonly command: string | undefined;
  readonly stdin: Buffer;
  readonly end: 'end of input' | 'abort' | undefined;
}

/** What a host has printed after a request, and the exit code if the command has ended. */
export interface Answer {
  readonly out?: string;
  /** Replaces a long `out` in a transcript: Brotli in Base64. */
  readonly packed?: string;
  readonly err?: string;
  readonly exit?: number | null;
}

/** The mark that frames the output of a payload. */
export const payloadMarkIn = (text: string): string | undefined => /over %s\\n' (\w+) "\$\?"/.exec(text)?.[1];

/** One command on a host. It collects what the engine sends, and passes answers back. */
export class Channel {
  readonly host: string;
  /** The mark that frames the output of the command. */
  readonly mark: string | undefined;
  /** The mark of the last payload. */
  payloadMark: string | undefined;
  readonly #name: string;
  readonly #options: CommandOptions;
  readonly #exit = Promise.withResolvers<Exit>();
  #command: string | undefined;
  #chunks: Uint8Array[] = [];
  #end: Request['end'];
  #count = 0;
  #isOpen = false;
  #isOver = false;

  constructor(host: string, number: number, command: string, options: CommandOptions) {
    this.host = host;
    this.mark = /\b[0-9a-f]{18}\b/.exec(command)?.[0];
    this.#name = `${host} ${number}`;
    this.#command = command;
    this.#options = options;
    const { signal } = options;
    signal?.addEventListener('abort', () => this.abort(signal.reason), { once: true });
    this.#read().catch((error: unknown) => this.abort(error));
  }

  get exit(): Promise<Exit> {
    return this.#exit.promise;
  }

  /** Everything that was sent since the last call. */
  take(): Request | undefined {
    const [command, stdin, end] = [this.#command, Buffer.concat(this.#chunks), this.#end];
    if (command === undefined && stdin.length === 0 && end === undefined) return undefined;
    [this.#command, this.#chunks, this.#end] = [undefined, [], undefined];
    this.payloadMark = payloadMarkIn(stdin.toString()) ?? this.payloadMark;
    this.#count += 1;
    return { channel: this, key: `${this.#name}.${this.#count}`, command, stdin, end };
  }

  answer({ out, err, exit }: Answer): void {
    if (this.#isOver) return;
    if (!this.#isOpen) this.#options.onOpen?.();
    this.#isOpen = true;
    if (out) this.#options.onStdout?.(Buffer.from(out, 'latin1'));
    if (err) this.#options.onStderr?.(Buffer.from(err, 'latin1'));
    if (exit === undefined) return;
    this.#isOver = true;
    this.#exit.resolve({ code: exit, signal: exit === null ? 'SIGKILL' : undefined });
  }

  abort(reason: unknown): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#end = 'abort';
    this.#exit.reject(reason);
  }

  async #read(): Promise<void> {
    for (const part of this.#options.stdin ?? []) {
      if (part instanceof Readable) for await (const chunk of part) this.#chunks.push(Buffer.from(chunk));
      else this.#chunks.push(part);
    }
    if (!this.#isOver) this.#end = 'end of input';
  }
}
