import type { Client } from 'ssh2';
import { plainAlgorithm } from '../auth/certificate.ts';
import { type Directions, type KeyExchange, type Offer, protocolOf } from './protocol.ts';

// ssh2 has no host certificates. Its key exchange works with them when it sees the plain key and its algorithm in the two
// places where it verifies the host's signature, and the certificate everywhere else. This file depends on the inside of
// ssh2; its spec connects to a real sshd with a certificate.

/** Lets a client accept host certificates. */
export function certificateExchange() {
  let current: KeyExchange | undefined;
  /** What was negotiated, such as `rsa-sha2-512-cert-v01@openssh.com`. */
  let negotiated = '';
  return {
    /** Adds the algorithms to the client's offer, before all others. Call it in the same tick as the client's `connect`. */
    offer(client: Client, algorithms: readonly string[]): void {
      const protocol = protocolOf(client);
      protocol._offer = withHostKeys(protocol._offer, algorithms);
      Object.defineProperty(protocol, '_kex', {
        get: () => current,
        set(exchange: KeyExchange) {
          current = exchange;
          negotiated = exchange.negotiated.serverHostKey;
          expectCertificate(exchange);
        },
      });
    },
    /** Call it when the host's certificate is accepted, with the key in it, before `hostVerifier` returns. */
    accept(key: Buffer): void {
      const certificate = current?._hostKey;
      if (current === undefined || certificate === undefined) return;
      current.negotiated.serverHostKey = plainAlgorithm(negotiated) ?? negotiated;
      current._hostKey = disguised(certificate, key);
    },
  };
}

/** The same offer with more algorithms for host keys. */
function withHostKeys(offer: Offer, algorithms: readonly string[]): Offer {
  const { kex, serverHostKey, cs, sc } = offer.lists;
  const plain = ({ cipher, mac, compress, lang }: Directions) => ({
    cipher: cipher.array,
    mac: mac.array,
    compress: compress.array,
    lang: lang.array,
  });
  const KexInit = offer.constructor as new (lists: unknown) => Offer;
  return new KexInit({
    kex: kex.array,
    serverHostKey: [...algorithms, ...serverHostKey.array],
    cs: plain(cs),
    sc: plain(sc),
  });
}

/**
 * ssh2 compares the type of the key with the algorithm. For RSA they differ, and ssh2 makes an exception only for plain
 * keys. So the algorithm has the name of the key's type until the key is accepted.
 */
function expectCertificate({ negotiated }: KeyExchange): void {
  if (/^rsa-.*-cert-/.test(negotiated.serverHostKey))
    negotiated.serverHostKey = 'ssh-rsa-cert-v01@openssh.com';
}

/** The certificate, whose bytes are part of what the host signs. ssh2 reads the plain key from it. */
function disguised(certificate: Buffer, key: Buffer): Buffer {
  const typeEnd = 4 + key.readUInt32BE(0);
  const type = key.toString('latin1', 4, typeEnd);
  return Object.defineProperties(Buffer.from(certificate), {
    utf8Slice: { value: () => type },
    slice: { value: () => Buffer.from(key.subarray(typeEnd)) },
  });
}
