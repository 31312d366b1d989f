import {
  createHash,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIPv4 } from 'node:net';

export interface Issued {
  readonly name: string;
  readonly privateKey: KeyObject;
  /** As PEM. */
  readonly certificate: string;
  readonly key: string;
  /** As DER in base64. */
  readonly raw: string;
}

interface Wanted {
  /** Default: itself. */
  readonly by?: Issued;
  /** Its first and last day, counted from now. */
  readonly days?: readonly [number, number];
  /** Host names and IPv4 addresses. Without them it is an authority. */
  readonly names?: readonly string[];
  readonly purpose?: 'serverAuth' | 'clientAuth';
  /** Of its key. An RSA key signs nothing. Default: P-256. */
  readonly kind?: 'rsa1024' | 'secp256k1' | 'P-384';
  readonly hash?: keyof typeof ECDSA;
  /** Whether it has an authority key identifier. */
  readonly namesIssuerKey?: boolean;
  /** A certificate whose key it shares. */
  readonly keyOf?: Issued;
}

function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const { length } = body;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...size]), body]);
}

const hex = (digits: string) => Buffer.from(digits, 'hex');
const sequence = (...parts: readonly Buffer[]) => der(0x30, ...parts);
const oid = (digits: string) => der(6, hex(digits));
const commonName = (name: string) => sequence(der(0x31, sequence(oid('550403'), der(12, Buffer.from(name)))));
const extension = (id: string, ...parts: readonly Buffer[]) => sequence(oid(id), der(4, sequence(...parts)));
const alternative = (name: string) =>
  isIPv4(name) ? der(0x87, Buffer.from(name.split('.').map(Number))) : der(0x82, Buffer.from(name));
const ECDSA = { sha1: sequence(oid('2a8648ce3d0401')), sha256: sequence(oid('2a8648ce3d040302')) };

function time(days: number): Buffer {
  const digits = new Date(Date.now() + days * 86_400_000).toISOString().replaceAll(/\D/g, '');
  return der(0x17, Buffer.from(`${digits.slice(2, 14)}Z`));
}

/** Makes a certificate with any dates, which `openssl req` can't. */
export function issue(name: string, wanted: Wanted = {}): Issued {
  const { by, days = [-1, 365], names, purpose, kind = 'P-256', hash = 'sha256' } = wanted;
  const { privateKey } =
    wanted.keyOf ??
    (kind === 'rsa1024'
      ? generateKeyPairSync('rsa', { modulusLength: 1024 })
      : generateKeyPairSync('ec', { namedCurve: kind }));
  const issuerKey = createHash('sha1')
    .update(by?.key ?? '')
    .digest();
  const extensions = [
    names ? extension('551d11', ...names.map(alternative)) : extension('551d13', der(1, hex('ff'))),
    ...(wanted.namesIssuerKey ? [extension('551d23', der(0x80, issuerKey))] : []),
    ...(purpose ? [extension('551d25', oid(`2b060105050703${purpose === 'serverAuth' ? '01' : '02'}`))] : []),
  ];
  const signed = sequence(
    der(0xa0, der(2, hex('02'))),
    der(2, hex('01'), randomBytes(8)),
    ECDSA[hash],
    commonName(by?.name ?? name),
    sequence(...days.map(time)),
    commonName(name),
    createPublicKey(privateKey).export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions)),
  );
  const signature = sign(hash, signed, by?.privateKey ?? privateKey);
  const raw = sequence(signed, ECDSA[hash], der(3, hex('00'), signature));
  return {
    name,
    privateKey,
    certificate: new X509Certificate(raw).toString(),
    key: String(privateKey.export({ type: 'pkcs8', format: 'pem' })),
    raw: raw.toString('base64'),
  };
}
