import { isUtf8 } from 'node:buffer';

/** A byte that is not part of a UTF-8 character is kept as a lone surrogate, U+DC80 to U+DCFF. No valid text has one. */
const RAW = /([\udc80-\udcff])/gu;
const BASE = 0xdc00;
/** What may be one UTF-8 character in bytes that were read as Latin-1, or else one byte. */
const SEQUENCE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;

/** Reads bytes in any encoding as UTF-8, so that {@link bytesOf} returns the same bytes. */
export function textOf(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return bytes.toString('latin1').replace(SEQUENCE, (found) => {
    const part = Buffer.from(found, 'latin1');
    return isUtf8(part) ? part.toString() : String.fromCharCode(...[...part].map((byte) => BASE + byte));
  });
}

/** The reverse of {@link textOf}. */
export function bytesOf(text: string): Buffer {
  return Buffer.concat(
    text
      .split(RAW)
      .map((part, i) => (i % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - BASE))),
  );
}

/** Replaces the bytes that are not UTF-8; by default for people, as in `\xe9`. */
export function escapeBytes(text: string, spell = (byte: number) => `\\x${byte.toString(16)}`): string {
  return text.replace(RAW, (raw) => spell(raw.charCodeAt(0) - BASE));
}

/** The argument for which `printf %b` prints the bytes of the text. */
export function printfWord(text: string): string {
  return escapeBytes(
    text.replaceAll('\\', '\\\\').replaceAll('\0', '\\0000'),
    (byte) => `\\0${byte.toString(8)}`,
  );
}
