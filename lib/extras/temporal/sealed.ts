// Titles, diffs, output and errors can quote files. So the texts of events are encrypted for the user who has started the run.
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
  randomBytes,
} from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { hashKey } from '../../journal/key.ts';
import type { RunEvent } from '../../model/results/events.ts';
import type { Chunk } from './protocol.ts';

/** Fields with fixed words, and names from the playbook and the inventory. All other texts are encrypted. */
const PLAIN = new Set(
  'type id playbook play plays role host hosts unfinished unstarted status stream kind code moment'.split(
    ' ',
  ),
);
/** What a reader without the key sees in place of a text. */
const HIDDEN = '(encrypted)';
/** The beginning of an X25519 key in PKCS #8, and the length of a public one in SPKI. */
const PKCS8 = Buffer.from('302e020100300506032b656e04220420', 'hex');
const PUBLIC_BYTES = 44;
const RAW_KEY_BYTES = 32;
const TAG_BYTES = 16;

/** Plain data as a compressed text. */
export function pack(value: unknown): string {
  return deflateRawSync(JSON.stringify(value)).toString('base64');
}

export function unpack<T>(packed: string): T {
  return JSON.parse(inflateRawSync(Buffer.from(packed, 'base64')).toString());
}

/** The private key of this user. It is derived from the key for hashes, or else lasts as long as this process. */
export function userKey(): KeyObject {
  const seed = hkdfSync('sha256', hashKey() ?? ofProcess, '', 'ts-play temporal 1', 32);
  return createPrivateKey({ key: Buffer.concat([PKCS8, Buffer.from(seed)]), format: 'der', type: 'pkcs8' });
}

const ofProcess = randomBytes(32);

export function publicKeyOf(key: KeyObject): string {
  return createPublicKey(key).export({ format: 'der', type: 'spki' }).toString('base64');
}

/** Packs events, and encrypts their texts for a public key. */
export function seal(events: readonly RunEvent[], key: string): Pick<Chunk, 'events' | 'texts'> {
  const texts = new Map<unknown, number>();
  const numbered = (value: unknown, name: string): unknown => {
    if (PLAIN.has(name) || value === undefined) return value;
    if (typeof value !== 'string' && name !== 'data') return mapped(value, numbered);
    if (!texts.has(value)) texts.set(value, texts.size);
    return String(texts.get(value));
  };
  const packed = pack(events.map((event) => mapped(event, numbered)));
  return { events: packed, texts: encrypt([...texts.keys()], key) };
}

/** Plain data as a text that only the owner of a public key can read. */
export function encrypt(value: unknown, key: string): string {
  const own = generateKeyPairSync('x25519');
  const cipher = createCipheriv('aes-256-gcm', ...secretOf(own.privateKey, Buffer.from(key, 'base64')));
  const body = Buffer.concat([cipher.update(deflateRawSync(JSON.stringify(value))), cipher.final()]);
  const sender = own.publicKey.export({ format: 'der', type: 'spki' });
  return Buffer.concat([sender, cipher.getAuthTag(), body]).toString('base64');
}

/** The events of a chunk. With another key than that of the run, they have no texts. */
export function unseal(chunk: Chunk, key: KeyObject): { events: readonly RunEvent[]; hasTexts: boolean } {
  const texts = decrypt<readonly unknown[]>(chunk.texts, key);
  const restored = (value: unknown, name: string): unknown => {
    if (PLAIN.has(name)) return value;
    if (typeof value !== 'string') return mapped(value, restored);
    return texts === undefined ? HIDDEN : texts[Number(value)];
  };
  const events = unpack<readonly object[]>(chunk.events).map((event) => mapped(event, restored) as RunEvent);
  return { events, hasTexts: texts !== undefined };
}

function mapped(value: unknown, change: (item: unknown, name: string) => unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => change(item, ''));
  if (typeof value !== 'object' || value === null) return value;
  const changed: Record<string, unknown> = {};
  for (const [name, item] of Object.entries(value)) changed[name] = change(item, name);
  return changed;
}

/** Undefined if the text was encrypted for another key. */
export function decrypt<T>(text: string, key: KeyObject): T | undefined {
  const bytes = Buffer.from(text, 'base64');
  try {
    const decipher = createDecipheriv('aes-256-gcm', ...secretOf(key, bytes.subarray(0, PUBLIC_BYTES)));
    decipher.setAuthTag(bytes.subarray(PUBLIC_BYTES, PUBLIC_BYTES + TAG_BYTES));
    const body = Buffer.concat([decipher.update(bytes.subarray(PUBLIC_BYTES + TAG_BYTES)), decipher.final()]);
    return JSON.parse(inflateRawSync(body).toString());
  } catch {
    return undefined;
  }
}

/** The key and the nonce for one chunk. Each chunk has a key pair of its own, so the nonce can be fixed. */
function secretOf(privateKey: KeyObject, other: Buffer): [Buffer, Buffer] {
  // OpenSSL's DER decoder takes longer than the key exchange.
  const x = other.subarray(-RAW_KEY_BYTES).toString('base64url');
  const publicKey = createPublicKey({ key: { kty: 'OKP', crv: 'X25519', x }, format: 'jwk' });
  return [createHash('sha256').update(diffieHellman({ privateKey, publicKey })).digest(), Buffer.alloc(12)];
}
