import {
  createCipheriv,
  createHash,
  createHmac,
  pbkdf2,
  pbkdf2Sync,
  randomBytes,
  timingSafeEqual,
} from 'node:crypto';
import { promisify } from 'node:util';
import type { Envelope } from './envelope.ts';

const ROUNDS = 10_000;
/** Bytes of each of the two keys, of the counter, and of a block. */
const KEY = 32;
const BLOCK = 16;
const DERIVED = 2 * KEY + BLOCK;

const derive = promisify(pbkdf2);
/** Derived keys by password and salt: deriving one takes milliseconds. */
const keys = new Map<string, Buffer>();
const deriving = new Map<string, Promise<Buffer>>();

/** Derives the keys of an envelope in a thread of its own; afterwards {@link decrypt} takes no time. */
export async function prepare(password: Buffer, { salt }: Pick<Envelope, 'salt'>): Promise<void> {
  const name = nameOf(password, salt);
  if (keys.has(name)) return;
  keys.set(
    name,
    await deriving.getOrInsertComputed(name, () => derive(password, salt, ROUNDS, DERIVED, 'sha256')),
  );
  deriving.delete(name);
}

/** The decrypted bytes; undefined if the password is wrong. */
export function decrypt(password: Buffer, { salt, hmac, bytes }: Envelope): Buffer | undefined {
  const { crypt, sign } = cipherOf(password, salt);
  const sum = sign(bytes);
  if (sum.length !== hmac.length || !timingSafeEqual(sum, hmac)) return undefined;
  const padded = crypt(bytes);
  return padded.subarray(0, padded.length - (padded.at(-1) ?? 0));
}

/** Encrypts with a new salt: two texts with the same salt would reveal each other. */
export function encrypt(password: Buffer, plain: Buffer, id: string | undefined): Envelope {
  const salt = randomBytes(KEY);
  const { crypt, sign } = cipherOf(password, salt, new Map());
  const padding = BLOCK - (plain.length % BLOCK);
  const bytes = crypt(Buffer.concat([plain, Buffer.alloc(padding, padding)]));
  return { id, salt, hmac: sign(bytes), bytes };
}

function cipherOf(password: Buffer, salt: Buffer, cache = keys) {
  const deriveNow = () => pbkdf2Sync(password, salt, ROUNDS, DERIVED, 'sha256');
  const derived = cache.getOrInsertComputed(nameOf(password, salt), deriveNow);
  const cipherKey = derived.subarray(0, KEY);
  const hmacKey = derived.subarray(KEY, 2 * KEY);
  const counter = derived.subarray(2 * KEY);
  return {
    /** In counter mode, one operation both encrypts and decrypts, and there is no final block. */
    crypt: (bytes: Buffer) => createCipheriv('aes-256-ctr', cipherKey, counter).update(bytes),
    sign: (bytes: Buffer) => createHmac('sha256', hmacKey).update(bytes).digest(),
  };
}

function nameOf(password: Buffer, salt: Buffer): string {
  return createHash('sha256').update(salt).update(password).digest('base64');
}
