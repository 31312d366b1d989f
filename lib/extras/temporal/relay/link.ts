import { generateKeyPairSync } from 'node:crypto';
import { setImmediate as turn } from 'node:timers/promises';
import type { Exit } from '../../../connection/connection.ts';
import type { Vars } from '../../../inventory/inventory.ts';
import { orAborted } from '../../../util/abort.ts';
import type { PlayError } from '../../../util/errors.ts';
import { decrypt, encrypt, publicKeyOf } from '../sealed.ts';
import type { Closing, MailServices, Side } from './messages.ts';

/** The characters of the frames in one message, and the bytes of one frame. */
const MESSAGE_SIZE = 300_000;
const FRAME_BYTES = 128 * 1024;
const PING_MS = 5000;
/** After this many pings without any message from the other side, that side counts as lost. */
const MAX_SILENT_PINGS = 8;

type Stream = 'stdin' | 'stdout' | 'stderr';

/** `id` identifies a connection or a command. The relay answers `connect` and `run` with `done` or `failed`. */
export type Frame =
  | { readonly type: 'ready'; readonly key: string }
  | { readonly type: 'ping' | 'leaving' }
  | { readonly type: 'connect'; readonly id: number; readonly host: string; readonly vars: Vars }
  | { readonly type: 'run'; readonly id: number; readonly connection: number; readonly command: string }
  | { readonly type: Stream; readonly id: number; readonly data: string }
  | { readonly type: 'opened' | 'eof' | 'close'; readonly id: number }
  | { readonly type: 'done'; readonly id: number; readonly exit?: Exit | undefined }
  | {
      readonly type: 'failed';
      readonly id: number;
      readonly error: Pick<PlayError, 'kind' | 'code' | 'what' | 'why' | 'next'>;
    };

/** One end of an ordered, encrypted stream of frames. Its key is never stored, so the history cannot be decrypted later. */
export class Link {
  readonly #privateKey = generateKeyPairSync('x25519').privateKey;
  readonly key = publicKeyOf(this.#privateKey);
  readonly #mail: MailServices;
  readonly #side: Side;
  readonly #lost = new AbortController();
  readonly #queue: Frame[] = [];
  #mailbox = '';
  #peerKey: string | undefined;
  #sequence = 0;
  #sending: Promise<void> | undefined;

  constructor(mail: MailServices, side: Side, peerKey?: string) {
    this.#mail = mail;
    this.#side = side;
    this.#peerKey = peerKey;
  }

  /** Passes on the frames of the other side until the link ends. */
  async listen(mailbox: string, signal: AbortSignal, onFrame: (frame: Frame) => void): Promise<Closing> {
    this.#mailbox = mailbox;
    const ended = AbortSignal.any([signal, this.#lost.signal]);
    let [received, silentPings] = [0, 0];
    const timer = setInterval(() => {
      if (this.#peerKey === undefined) return;
      if (++silentPings > MAX_SILENT_PINGS) this.#lost.abort();
      else this.send({ type: 'ping' });
    }, PING_MS);
    try {
      for (;;) {
        const message = await orAborted(this.#mail.receive(mailbox, this.#side), ended).catch(
          () => undefined,
        );
        if (!message || !('text' in message)) return message || {};
        // A signal can arrive twice.
        if (message.sequence <= received) continue;
        const frames = decrypt<readonly Frame[]>(message.text, this.#privateKey);
        if (frames === undefined || message.sequence !== ++received) return {};
        silentPings = 0;
        for (const frame of frames) {
          if (frame.type === 'ready') this.#peerKey = frame.key;
          onFrame(frame);
        }
      }
    } finally {
      clearInterval(timer);
      this.#lost.abort();
    }
  }

  send(frame: Frame): void {
    if (this.#lost.signal.aborted) return;
    this.#queue.push(frame);
    this.#sending ??= this.#flush();
  }

  /** Sends bytes. @returns a promise to await before sending more */
  async write(type: Stream, id: number, bytes: Buffer): Promise<void> {
    for (let at = 0; at < bytes.length; at += FRAME_BYTES)
      this.send({ type, id, data: bytes.toString('base64', at, at + FRAME_BYTES) });
    if (this.#fitting() < this.#queue.length) await this.#sending;
  }

  /** How many of the queued frames fit into the next message. */
  #fitting(): number {
    let size = 0;
    const last = this.#queue.findIndex((frame) => {
      size += ('data' in frame ? frame.data : JSON.stringify(frame)).length;
      return size > MESSAGE_SIZE;
    });
    return last < 0 ? this.#queue.length : last + 1;
  }

  async #flush(): Promise<void> {
    await turn();
    while (this.#queue.length > 0 && this.#peerKey !== undefined && !this.#lost.signal.aborted) {
      const text = encrypt(this.#queue.splice(0, this.#fitting()), this.#peerKey);
      const message = { from: this.#side, sequence: ++this.#sequence, text };
      if (!(await this.#mail.post(this.#mailbox, message))) this.#lost.abort();
    }
    this.#sending = undefined;
  }
}
