import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import ssh2, { type ParsedKey } from 'ssh2';
import { orUndefined } from '../../../util/or-undefined.ts';
import { perRun } from '../../../util/run-scope.ts';
import type { Secret } from '../../../util/secrets/secret.ts';
import { Reader } from './wire.ts';

/** The result of reading a private key file: a usable key, or the problem with it. */
export interface KeyFile {
  readonly file: string;
  /** The public key in SSH's wire format, when it is known. */
  readonly publicKey: Buffer | undefined;
  readonly key?: ParsedKey;
  readonly problem?: string;
  /** Whether it is a private key whose type, format or cipher only OpenSSH's client may know. */
  readonly isForOpenSsh?: boolean;
  /** Whether it needs a passphrase that is not known. */
  readonly isLocked?: boolean;
}

/** The parsed keys, by a hash of their text and passphrase. To decrypt one blocks the process for up to a second. */
const parsed = perRun(() => new Map<string, ParsedKey | Error>());

/** Reads one private key. Never throws: a problem matters only when no other key works. */
export async function readKeyFile(file: string, passphrase: Secret | undefined): Promise<KeyFile> {
  let text: Buffer;
  try {
    text = await readFile(file);
  } catch (error) {
    return { file, publicKey: undefined, problem: readProblem(error as NodeJS.ErrnoException) };
  }
  const phrase = passphrase?.reveal();
  const key = parsed().getOrInsertComputed(
    hash('sha256', JSON.stringify([text.toString('latin1'), phrase])),
    () => ssh2.utils.parseKey(text, phrase),
  );
  if (key instanceof Error)
    return { file, publicKey: await publicKeyOf(file, text), ...parseProblem(key, text, Boolean(phrase)) };
  if (!key.isPrivateKey())
    return { file, publicKey: key.getPublicSSH(), problem: 'contains only a public key' };
  return { file, publicKey: key.getPublicSSH(), key };
}

/** Whether a passphrase opens a private key. */
export async function opens(file: string, passphrase: Secret): Promise<boolean> {
  const { key, isForOpenSsh } = await readKeyFile(file, passphrase);
  if (!isForOpenSsh) return key !== undefined;
  // Without a terminal and a display, ssh-keygen reads the passphrase from its standard input.
  const keygen = spawn('ssh-keygen', ['-y', '-f', file], {
    detached: true,
    env: { PATH: process.env['PATH'], LC_ALL: 'C' },
    stdio: ['pipe', 'ignore', 'pipe'],
  });
  keygen.stdin.on('error', () => {}).end(`${passphrase.reveal()}\n`);
  // The login reports any other problem.
  const [said] = await Promise.all([keygen.stderr.toArray(), once(keygen, 'close')]).catch(() => [[]]);
  return !said.join('').includes('incorrect passphrase');
}

/** An encrypted key may still be usable through the agent, which identifies keys by their public key. */
async function publicKeyOf(file: string, text: Buffer): Promise<Buffer | undefined> {
  const own = headerOf(text)?.publicKey;
  if (own) return own;
  const publicText = await readFile(`${file}.pub`).catch(() => undefined);
  if (!publicText) return undefined;
  const key = ssh2.utils.parseKey(publicText);
  return key instanceof Error ? undefined : key.getPublicSSH();
}

/** The part of a private key in OpenSSH's format that is never encrypted. */
function headerOf(text: Buffer): { readonly cipher: string; readonly publicKey: Buffer } | undefined {
  const [, body = ''] =
    /-----BEGIN OPENSSH PRIVATE KEY-----([\s\S]*?)-----END/.exec(text.toString('latin1')) ?? [];
  // After the word openssh-key-v1 and a zero byte: cipher, key derivation, its options, the number of keys, the public key.
  const reader = new Reader(Buffer.from(body, 'base64'), 15);
  return orUndefined(() => {
    const cipher = reader.string().toString();
    reader.string();
    reader.string();
    reader.uint32();
    return { cipher, publicKey: reader.string() };
  });
}

function readProblem(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return 'does not exist';
  if (error.code === 'EACCES') return "can't be read by the user who runs ts-play (permission denied)";
  return `can't be read: ${error.message}`;
}

function parseProblem({ message }: Error, text: Buffer, hasPassphrase: boolean): Partial<KeyFile> {
  const blamesPassphrase = /passphrase|decrypt|integrity|authenticate/i.test(message);
  const isEncrypted =
    blamesPassphrase || text.includes('ENCRYPTED') || (headerOf(text)?.cipher ?? 'none') !== 'none';
  if (isEncrypted && !hasPassphrase)
    return { problem: 'is encrypted, but no passphrase is set', isLocked: true };
  if (blamesPassphrase) return { problem: 'is encrypted with a different passphrase' };
  return text.includes('PRIVATE KEY-----')
    ? { problem: `is a key that the built-in client cannot use: ${message}`, isForOpenSsh: true }
    : { problem: `is not a usable private key: ${message}` };
}
