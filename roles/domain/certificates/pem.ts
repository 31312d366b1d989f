import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { resolve } from 'node:path';
import {
  inputError,
  messageOf,
  PlayError,
  readControllerFile,
  type Secret,
  workingDirectory,
} from '../../../lib/index.ts';
import { attempt } from '../errors.ts';

/** Text in PEM format. It may contain a key, so no message quotes it. */
export interface Pem {
  /** For messages: the variable, and the path if it has one. */
  readonly origin: string;
  readonly text: string;
}

/** A certificate, followed by the others that come with it. */
export type Chain = readonly [X509Certificate, ...X509Certificate[]];

const CERTIFICATE = /-----BEGIN ((?:TRUSTED )?CERTIFICATE)-----[\s\S]*?(?:-----END \1-----|$)/g;
const KEY = /-----BEGIN ([A-Z ]*PRIVATE KEY)-----[\s\S]+?-----END \1-----/;

/** @throws PlayError `input` */
export function readPem(variable: string, path: string): Pem {
  try {
    return { origin: `${variable} ${path}`, text: readControllerFile(path).bytes.toString() };
  } catch (cause) {
    if (cause instanceof PlayError) throw cause;
    throw inputError(`can't read ${variable} on the controller: ${resolve(workingDirectory(), path)}`, {
      why: messageOf(cause),
    });
  }
}

/** All certificates, in their order. @throws PlayError `input` if there is none, or one is damaged */
export function certificatesIn({ origin, text }: Pem): Chain {
  if (text.includes('----------BEGIN '))
    throw inputError(`${origin} has two PEM blocks on one line`, {
      next: 'begin each block on a new line',
    });
  const [first, ...others] = (text.match(CERTIFICATE) ?? []).map((block, index) => {
    const certificate = attempt(() => new X509Certificate(block));
    if (certificate === undefined) throw inputError(`certificate ${index + 1} in ${origin} is damaged`);
    return certificate;
  });
  if (first === undefined)
    throw inputError(`${origin} contains no PEM certificate`, {
      next: 'use PEM text that contains "BEGIN CERTIFICATE"; openssl x509 -inform der converts a binary file',
    });
  return [first, ...others];
}

export function isEncrypted({ text }: Pem): boolean {
  return /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text);
}

/** The first private key. @throws PlayError `input` if there is none that can be read */
export function keyIn(pem: Pem, password?: Secret): KeyObject {
  const [block = ''] = KEY.exec(pem.text) ?? [];
  // Without a passphrase, OpenSSL would ask for one on the terminal.
  const key = attempt(() => createPrivateKey({ key: block, passphrase: password?.reveal() ?? '' }));
  if (key !== undefined) return key;
  if (!isEncrypted(pem)) throw inputError(`${pem.origin} contains no unencrypted PEM private key`);
  const what = password ? 'the password does not decrypt the key in' : 'no password is set for the key in';
  throw inputError(`${what} ${pem.origin}`, { next: 'decrypt it: openssl pkey -in KEY -out PLAIN_KEY' });
}

/** As in `CN=mq.example.com`. */
export function subjectOf({ subject, subjectAltName }: X509Certificate): string {
  // Node.js gives no subject if it is empty.
  return subject?.replaceAll('\n', ', ') ?? subjectAltName ?? 'no subject';
}

/** The certificates in a file on a host. Damaged certificates are skipped, because a run must be able to replace them. */
export function readableCertificates(text: string): readonly X509Certificate[] {
  return (text.match(CERTIFICATE) ?? []).flatMap((block) => attempt(() => new X509Certificate(block)) ?? []);
}

/** The certificates as one chain; none if the list is empty. */
export function asChains([own, ...others]: readonly X509Certificate[]): readonly Chain[] {
  return own ? [[own, ...others]] : [];
}

export function isSelfSigned(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

export function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

/** The first certificate, its issuer, and so on, as far as the others have them. Of two issuers it takes the one that ends later. */
export function pathOf([first, ...others]: Chain): Chain {
  const [issuer] = others
    .filter((each) => !isSelfSigned(first) && hasSigned(each, first))
    .sort((a, b) => Date.parse(b.validTo) - Date.parse(a.validTo));
  return issuer ? [first, ...pathOf([issuer, ...others.filter((each) => each !== issuer)])] : [first];
}
