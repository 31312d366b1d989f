import { createHash } from 'node:crypto';

export function armoured(...packets: readonly Buffer[]): string {
  return `-----BEGIN PGP PUBLIC KEY BLOCK-----\n\n${Buffer.concat(packets).toString('base64')}\n-----END PGP PUBLIC KEY BLOCK-----\n`;
}

/** Has the form of a public key, but can verify nothing. */
export function madeUpKey(name: string): { readonly text: string; readonly fingerprint: string } {
  const packet = Buffer.concat([Buffer.of(0x99, 0, name.length + 1, 4), Buffer.from(name)]);
  return {
    text: armoured(packet),
    fingerprint: createHash('sha1').update(packet).digest('hex').toUpperCase(),
  };
}
