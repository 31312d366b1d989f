import type { Client, ParsedKey } from 'ssh2';

type Sign = (data: Buffer, done: (signature: Buffer) => void) => void;
type Offer = (user: string, key: ParsedKey, algorithm: string | undefined, sign?: Sign) => void;
type OnRequest = (protocol: unknown, name: string, wantsReply: boolean, data: unknown) => void;

/** Parts of the inside of ssh2. Its version is fixed by the bundle, and specs log in to a real sshd. */
export interface Protocol {
  _onWrite: (data: Buffer) => void;
  readonly _handlers: { GLOBAL_REQUEST: OnRequest };
  authPK: Offer;
  readonly _authsQueue: string[];
  readonly _cipher: { encrypt(packet: Buffer): void };
  readonly _packetRW: {
    readonly write: {
      readonly allocStart: number;
      alloc(size: number): Buffer;
      finalize(packet: Buffer): Buffer;
    };
  };
}

/** It exists from the client's `connect` on. */
export function protocolOf(client: Client): Protocol {
  return (client as unknown as { readonly _protocol: Protocol })._protocol;
}

/** Sends a message of the SSH protocol. */
export function send(protocol: Protocol, message: Buffer): void {
  const { write } = protocol._packetRW;
  const start = write.allocStart;
  const packet = write.alloc(message.length);
  packet.set(message, start);
  protocol._cipher.encrypt(write.finalize(packet));
}
