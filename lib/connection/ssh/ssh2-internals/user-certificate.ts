import type { Client, ParsedKey } from 'ssh2';
import { certificateAlgorithm, plainAlgorithm } from '../auth/certificate.ts';
import { wireString } from '../auth/wire.ts';
import { keyType } from '../host-keys/known-hosts.ts';
import { protocolOf, send } from './protocol.ts';

// ssh2 has no user certificates. It offers a key whose type and public part are those of the certificate, but then names the
// signature after the certificate, which sshd refuses. So this file writes that one message. It depends on the inside of
// ssh2; its spec logs in to a real sshd.

/** The hash for signatures with RSA keys; other keys have their own. */
export const RSA_HASH = 'sha512';
const DER_SEQUENCE = 0x30;
const RSA_ALGORITHM = 'rsa-sha2-512';

/** A key that is offered with its certificate. */
export function certifiedKey(key: ParsedKey, certificate: Buffer): ParsedKey {
  const isRsa = key.type === 'ssh-rsa';
  return Object.create(key, {
    type: { value: isRsa ? certificateAlgorithm(RSA_ALGORITHM) : keyType(certificate) },
    getPublicSSH: { value: () => certificate },
    sign: { value: (data: Buffer) => key.sign(data, isRsa ? RSA_HASH : undefined) },
  }) as ParsedKey;
}

/** Lets a client log in with keys of {@link certifiedKey}. Call it in the same tick as the client's `connect`. */
export function allowCertificates(client: Client): void {
  const protocol = protocolOf(client);
  const offer = protocol.authPK.bind(protocol);
  protocol.authPK = (user, key, algorithm, sign) => {
    const plain = plainAlgorithm(key.type);
    if (plain === undefined || sign === undefined) return offer(user, key, algorithm, sign);
    // What is signed is the id of the session, then the message without the signature.
    offer(user, key, algorithm, (signed) =>
      sign(signed, (signature) => {
        const message = signed.subarray(4 + signed.readUInt32BE(0));
        const value = plain.startsWith('ecdsa-') ? numbersOf(signature) : signature;
        protocol._authsQueue.push('publickey');
        send(protocol, Buffer.concat([message, wireString(wireString(plain), wireString(value))]));
      }),
    );
  };
}

/**
 * The two numbers of an ECDSA signature in SSH's wire format. Node.js signs in DER, which writes numbers in the same way; an
 * ssh-agent returns the right format.
 */
function numbersOf(der: Buffer): Buffer {
  if (der.readUInt8(0) !== DER_SEQUENCE) return der;
  const numbers: Buffer[] = [];
  // A sequence, whose length has a second byte from 128 on.
  let at = der.readUInt8(1) < 128 ? 2 : 3;
  while (at < der.length) {
    const end = at + 2 + der.readUInt8(at + 1);
    numbers.push(wireString(der.subarray(at + 2, end)));
    at = end;
  }
  return Buffer.concat(numbers);
}
