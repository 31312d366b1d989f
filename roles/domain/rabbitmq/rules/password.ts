import { createHash, hash as hashOnce, timingSafeEqual } from 'node:crypto';
import type { Secret } from '../../../../lib/index.ts';
import type { BrokerUser, Snapshot } from '../facts/snapshot.ts';

const DIGESTS: Readonly<Record<string, string>> = {
  rabbit_password_hashing_sha256: 'sha256',
  rabbit_password_hashing_sha512: 'sha512',
  rabbit_password_hashing_md5: 'md5',
};

/** Whether ts-play has set the current password of a user. @param nodes the states of all nodes that answered */
export function isSetByUs({ hash }: BrokerUser, nodes: Iterable<Pick<Snapshot, 'passwordsSet'>>): boolean {
  const digest = createHash('sha256').update(Buffer.from(hash, 'base64')).digest('hex');
  return [...nodes].some(({ passwordsSet = [] }) => passwordsSet.includes(digest));
}

/** Whether a user has this password. It is compared on the controller with the broker's salted hash, and never sent. */
export function hasPassword({ hash, algorithm }: BrokerUser, password: Secret | string): boolean {
  const digest = DIGESTS[algorithm];
  if (digest === undefined) return false;
  const stored = Buffer.from(hash, 'base64');
  const salt = stored.subarray(0, 4);
  const text = typeof password === 'string' ? password : password.reveal();
  const computed = hashOnce(digest, Buffer.concat([salt, Buffer.from(text)]), 'buffer');
  return stored.length === computed.length + 4 && timingSafeEqual(stored.subarray(4), computed);
}
