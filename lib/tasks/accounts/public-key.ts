import { createHash } from 'node:crypto';

/** A line of `authorized_keys`, as sshd(8) describes it. */
export interface PublicKey {
  readonly options: string;
  readonly type: string;
  /** In base64. It identifies the key. */
  readonly data: string;
  readonly comment: string;
}

const LINE =
  /^(?!#)(?:((?:[^\s"]|"(?:\\"|\\(?!")|[^"\\])*")+)\s+)??((?:ssh|ecdsa|sk|rsa)-\S+)\s+([A-Za-z0-9+/]+=*)(?:\s+(.*))?$/;

/** Undefined for a comment, and for any other line that has no key. */
export function parseKey(line: string): PublicKey | undefined {
  const [, options = '', type, data, comment = ''] = LINE.exec(line.trim()) ?? [];
  return type && data ? { options, type, data, comment } : undefined;
}

export function formatKey({ options, type, data, comment }: PublicKey): string {
  return [options, type, data, comment].filter(Boolean).join(' ');
}

/** The fingerprint as `ssh-keygen -l` prints it, and the comment. */
export function describeKey({ data, comment }: PublicKey): string {
  return `SHA256:${createHash('sha256').update(data, 'base64').digest('base64').replace(/=$/, '')} ${comment}`.trim();
}

/** False for a key that was cut off: its data are fields with a length, of which the first is the type. */
export function isComplete({ type, data }: PublicKey): boolean {
  const bytes = Buffer.from(data, 'base64');
  let [at, fields] = [0, 0];
  for (; at + 4 <= bytes.length; fields += 1) at += 4 + bytes.readUInt32BE(at);
  return at === bytes.length && fields > 1 && bytes.toString('latin1', 4, 4 + type.length) === type;
}
