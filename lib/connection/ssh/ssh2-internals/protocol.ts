import type { Client, ParsedKey } from 'ssh2';

type Sign = (data: Buffer, done: (signature: Buffer) => void) => void;
type OfferKey = (user: string, key: ParsedKey, algorithm: string | undefined, sign?: Sign) => void;
type OnRequest = (protocol: unknown, name: string, wantsReply: boolean, data: unknown) => void;

export interface KeyExchange {
  readonly negotiated: { serverHostKey: string };
  _hostKey?: Buffer;
}

interface AlgorithmList {
  readonly array: readonly string[];
}

export interface Directions {
  readonly cipher: AlgorithmList;
  readonly mac: AlgorithmList;
  readonly compress: AlgorithmList;
  readonly lang: AlgorithmList;
}

export interface Offer {
  readonly lists: {
    readonly kex: AlgorithmList;
    readonly serverHostKey: AlgorithmList;
    readonly cs: Directions;
    readonly sc: Directions;
  };
}

/** Private fields of ssh2, which only this folder uses. package.json pins its version, and specs log in to a real sshd. */
export interface Protocol {
  _onWrite: (data: Buffer) => void;
  readonly _handlers: { GLOBAL_REQUEST: OnRequest };
  authPK: OfferKey;
  _offer: Offer;
  _kex: KeyExchange | undefined;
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
