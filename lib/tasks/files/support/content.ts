import { readFileSync } from 'node:fs';
import { type Upload, uploadedPath } from '../../../model/task.ts';
import { HASH_STDIN } from '../../../util/files/host-hash.ts';
import { orUndefined } from '../../../util/or-undefined.ts';
import type { Origin } from '../../../util/secrets/origin.ts';
import { hasPrivateKey } from '../../../util/secrets/private-key.ts';
import { reveal, Secret } from '../../../util/secrets/secret.ts';
import { type Script, sh } from '../../../util/sh.ts';
import { bytesOf, escapeBytes, printfWord, textOf } from '../../../util/text/bytes.ts';
import { DIFF_LIMIT } from '../../../util/text/diff.ts';
import { sha256Of } from './checksum.ts';
import { PRIVATE_KEY } from './secret-mode.ts';
import { type SourceFile, sourceFile, uploadOf } from './source-file.ts';

export { DIFF_LIMIT };

/** Larger local files (in bytes) are sent over their own channel. */
export const INLINE_LIMIT = 256 * 1024;
/** The same for binary files, whose bytes take up to five characters each. */
const BINARY_LIMIT = 32 * 1024;
const LARGE = 4_000_000;
export const CONTENT_LIMIT = 1024 * 1024;

/** The wanted content of a file, and how it is sent to the host. */
export interface Content {
  readonly sha256: string;
  /** Bytes. */
  readonly size: number;
  readonly secret: boolean;
  /** Set if the content has a private key, or comes from an encrypted source. */
  readonly secrecy?: Origin | undefined;
  /** The text, for a diff; undefined if it is secret, binary or large. */
  readonly text?: string | undefined;
  /** Sent as part of the script. */
  readonly inline?: string | Secret | undefined;
  /** Sent separately from the script. */
  readonly upload?: Upload | undefined;
}

/** Content given as a string. Throws if it is too large for a script. */
export function textContent(given: string | Secret, isSecret = false): Content {
  const text = reveal(given);
  const bytes = bytesOf(text);
  const size = bytes.length;
  if (size > CONTENT_LIMIT)
    throw new Error(`content of ${size} bytes is too large: put it in a file and set source`);
  const hidden = isSecret || given instanceof Secret;
  const inline = hidden && !(given instanceof Secret) ? new Secret(text) : given;
  const shown = hidden || size > DIFF_LIMIT || text.includes('\0') ? undefined : text;
  return {
    sha256: sha256Of(bytes),
    size,
    secret: hidden,
    text: shown,
    inline,
    ...(hasPrivateKey(text) && { secrecy: PRIVATE_KEY }),
  };
}

/** The content of a file on the controller. A small one is sent as part of the script, anything else separately. */
export function localContent(path: string, isSecret = false, decrypt = true): Content {
  const file = sourceFile(path, decrypt);
  return { ...contentOfFile(file, isSecret || file.decrypted !== undefined), secrecy: file.secrecy };
}

function contentOfFile(file: SourceFile, isSecret: boolean): Content {
  const bytes = file.size <= INLINE_LIMIT ? (file.decrypted?.bytes ?? readFileSync(file.path)) : undefined;
  const text = bytes && readableText(bytes);
  if (text !== undefined) return textContent(text, isSecret);
  if (bytes && file.size <= BINARY_LIMIT && !isSecret)
    return { ...textContent(textOf(bytes)), text: undefined };
  return { sha256: file.sha256, size: file.size, secret: isSecret, upload: uploadOf(file) };
}

/** Whether hashing takes so long that a change does it only once. A secret's checksum must not be part of a probe. */
export function isLarge({ size, secret }: Content): boolean {
  return size >= LARGE && !secret;
}

/** The bytes as a string; undefined if they are not valid UTF-8, or have a NUL. */
export function readableText(bytes: Uint8Array): string | undefined {
  if (bytes.includes(0)) return undefined;
  return orUndefined(() => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
}

/**
 * Writes the content to `target`, a quoted shell word, and verifies its checksum. Only shell builtins see the content,
 * because every user of the host can read the arguments of other programs.
 */
export function writeContent(content: Content, target: Script): Script {
  if (content.upload && isLarge(content))
    return sh`${copy(content, target)}
sync ${target} 2>/dev/null &
written=$(${HASH_STDIN} <${target}); wait
[ "\${written%% *}" = ${content.sha256} ] ||
  { printf 'the copy has another sha256: was %s changed during the run?\n' ${content.upload.from} >&2; exit 1; }`;
  // The checksum of a guessable secret would reveal it.
  const sum = content.secret ? new Secret(content.sha256) : content.sha256;
  return sh`${copy(content, target)}
written=$(sha256sum <${target})
[ "\${written%% *}" = ${sum} ] || { echo "the content was not written completely: is the disk full?" >&2; exit 1; }`;
}

function copy({ inline = '', upload }: Content, target: Script): Script {
  if (upload) return sh`cat <${uploadedPath(upload)} >${target}`;
  // Unlike the printf of dash, cat says why it can't write: no space is left, for example.
  const text = reveal(inline);
  if (!text.includes('\0') && escapeBytes(text) === text) return sh`printf %s ${inline} | cat >${target}`;
  const escaped = printfWord(text);
  return sh`printf %b ${inline instanceof Secret ? new Secret(escaped) : escaped} | cat >${target}`;
}
