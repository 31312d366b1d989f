import { createHash, hash as hashOnce, pbkdf2Sync, timingSafeEqual } from 'node:crypto';
import type { Secret } from '../../../../lib/index.ts';
import type { BrokerUser, Snapshot } from '../node/snapshot.ts';

interface Hashing {
  /** A stored hash begins with its salt. */
  readonly saltLength: number;
  digest(salt: Buffer, password: string): Buffer;
}

const plain = (algorithm: string): Hashing => ({
  saltLength: 4,
  digest: (salt, password) => hashOnce(algorithm, Buffer.concat([salt, Buffer.from(password)]), 'buffer'),
});

/** PBKDF2 is slow by design, and a run compares each password many times. */
const derived = new Map<string, Buffer>();

const HASHINGS: Readonly<Record<string, Hashing>> = {
  rabbit_password_hashing_sha256: plain('sha256'),
  rabbit_password_hashing_sha512: plain('sha512'),
  rabbit_password_hashing_md5: plain('md5'),
  rabbit_password_hashing_pbkdf2_sha256: {
    saltLength: 16,
    digest: (salt, password) =>
      derived.getOrInsertComputed(plain('sha256').digest(salt, password).toString('hex'), () =>
        pbkdf2Sync(password, salt, 600_000, 32, 'sha256'),
      ),
  },
};

/** Whether ts-play has set the current password of a user. @param nodes the states of all nodes that answered */
export function isSetByUs({ hash }: BrokerUser, nodes: Iterable<Pick<Snapshot, 'passwordsSet'>>): boolean {
  const digest = createHash('sha256').update(Buffer.from(hash, 'base64')).digest('hex');
  return [...nodes].some(({ passwordsSet = [] }) => passwordsSet.includes(digest));
}

/** Whether a user has this password. It is compared on the controller with the broker's salted hash, and never sent. */
export function hasPassword({ hash, algorithm }: BrokerUser, password: Secret | string): boolean {
  const hashing = HASHINGS[algorithm];
  if (hashing === undefined) return false;
  const stored = Buffer.from(hash, 'base64');
  const [salt, digest] = [stored.subarray(0, hashing.saltLength), stored.subarray(hashing.saltLength)];
  const computed = hashing.digest(salt, typeof password === 'string' ? password : password.reveal());
  return digest.length === computed.length && timingSafeEqual(digest, computed);
}
