import { readFile } from 'node:fs/promises';
import ssh2, { type ParsedKey } from 'ssh2';
import type { Secret } from '../../../util/secrets/secret.ts';
import { Reader } from './wire.ts';

/** The result of reading a private key file: a usable key, or the problem with it. */
export type KeyFile = {
  readonly file: string;
  /** The public key in SSH's wire format, when it is known. */
  readonly publicKey: Buffer | undefined;
} & (
  | { readonly key: ParsedKey; readonly problem?: undefined }
  | {
      readonly key?: undefined;
      readonly problem: string;
      /** Whether OpenSSH's client could use the key. */
      readonly isForOpenSsh?: boolean;
      /** Whether it needs a passphrase that is not known. */
      readonly isLocked?: boolean;
    }
);

/** Reads one private key. Never throws: a problem matters only when no other key works. */
export async function readKeyFile(file: string, passphrase: Secret | undefined): Promise<KeyFile> {
  let text: Buffer;
  try {
    text = await readFile(file);
  } catch (error) {
    return { file, publicKey: undefined, problem: readProblem(error as NodeJS.ErrnoException) };
  }
  const key = ssh2.utils.parseKey(text, passphrase?.reveal());
  if (key instanceof Error) {
    return {
      file,
      publicKey: await publicKeyOf(file, text),
      problem: parseProblem(key, passphrase !== undefined),
      isForOpenSsh: isSecurityKey(key.message),
      isLocked: needsPassphrase(key),
    };
  }
  if (!key.isPrivateKey())
    return { file, publicKey: key.getPublicSSH(), problem: 'contains only a public key' };
  return { file, publicKey: key.getPublicSSH(), key };
}

/** Whether a passphrase opens a private key. */
export async function opens(file: string, passphrase: Secret): Promise<boolean> {
  return (await readKeyFile(file, passphrase)).key !== undefined;
}

/** An encrypted key may still be usable through the agent, which identifies keys by their public key. */
async function publicKeyOf(file: string, text: Buffer): Promise<Buffer | undefined> {
  const [, body] =
    /-----BEGIN OPENSSH PRIVATE KEY-----([\s\S]*?)-----END/.exec(text.toString('latin1')) ?? [];
  const own = body === undefined ? undefined : publicPart(Buffer.from(body, 'base64'));
  if (own) return own;
  const publicText = await readFile(`${file}.pub`).catch(() => undefined);
  if (!publicText) return undefined;
  const key = ssh2.utils.parseKey(publicText);
  return key instanceof Error ? undefined : key.getPublicSSH();
}

/** The public key in OpenSSH's format, where only the private one is encrypted. */
function publicPart(bytes: Buffer): Buffer | undefined {
  // After the word openssh-key-v1 and a zero byte: cipher, key derivation, its options, the number of keys, the public key.
  const reader = new Reader(bytes, 15);
  try {
    for (let part = 0; part < 3; part++) reader.string();
    reader.uint32();
    return reader.string();
  } catch {
    return undefined;
  }
}

function readProblem(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return 'does not exist';
  if (error.code === 'EACCES') return "can't be read by the user who runs ts-play (permission denied)";
  return `can't be read: ${error.message}`;
}

function parseProblem(error: Error, hadPassphrase: boolean): string {
  if (needsPassphrase(error)) return 'is encrypted, but no passphrase is set';
  if (hadPassphrase && /passphrase|decrypt|integrity/i.test(error.message)) {
    return 'is encrypted with a different passphrase';
  }
  if (isSecurityKey(error.message)) return "is a security key (FIDO), which only OpenSSH's client can use";
  return `is not a usable private key: ${error.message}`;
}

function needsPassphrase(error: Error): boolean {
  return /no passphrase given/i.test(error.message);
}

function isSecurityKey(message: string): boolean {
  return /key type: sk-/.test(message);
}
