import { createHash } from 'node:crypto';

const [BEGIN, END] = ['-----BEGIN PGP PUBLIC KEY BLOCK-----', '-----END PGP PUBLIC KEY BLOCK-----'];
const BLOCK = new RegExp(
  `${BEGIN}\n(?:\\w+: .*\n)*\n([A-Za-z0-9+/\n]+={0,2}\n)(=[A-Za-z0-9+/]{4}\n)?${END}`,
  'g',
);

/** The tag of a primary key's packet. The others are signatures, names, photos and subkeys (RFC 4880, 4.3). */
const PRIMARY = 6;
const OTHERS = [2, 13, 14, 17];

/** OpenPGP public keys. */
export interface Keys {
  /** Armoured, without any text around or in the blocks. So a program finds only these keys in it. */
  readonly text: string;
  /** Of the primary keys, in upper case. */
  readonly fingerprints: readonly string[];
}

/** The armoured public keys in a text. A block that is damaged, or has anything but keys of version 4, is left out. */
export function keysIn(text: string): Keys {
  const blocks = [...text.replaceAll('\r', '').matchAll(BLOCK)]
    .map(([, data = '', checksum = '']) => ({
      text: `${BEGIN}\n\n${data}${checksum}${END}\n`,
      fingerprints: fingerprintsOf(Buffer.from(data, 'base64')),
    }))
    .filter(({ fingerprints }) => fingerprints.length > 0);
  return {
    text: blocks.map((block) => block.text).join(''),
    fingerprints: blocks.flatMap(({ fingerprints }) => fingerprints),
  };
}

function fingerprintsOf(bytes: Buffer): readonly string[] {
  const found: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const { tag, start, length } = headerAt(bytes, at);
    at = start + length;
    if (!(at <= bytes.length)) return [];
    if (OTHERS.includes(tag)) continue;
    if (tag !== PRIMARY || bytes[start] !== 4) return [];
    const hash = createHash('sha1').update(Buffer.of(0x99, length >> 8, length & 0xff));
    found.push(hash.update(bytes.subarray(start, at)).digest('hex').toUpperCase());
  }
  return found;
}

/** A packet's header in the old or the new format. The length is NaN if it is not given. */
function headerAt(bytes: Buffer, at: number): { tag: number; start: number; length: number } {
  const number = (offset: number, size: number) =>
    size <= 4 && at + offset + size <= bytes.length ? bytes.readUIntBE(at + offset, size) : Number.NaN;
  const [first, second] = [number(0, 1), number(1, 1)];
  if (first < 0xc0) {
    const size = 2 ** (first & 3);
    return { tag: (first ^ 0x80) >> 2, start: at + 1 + size, length: number(1, size) };
  }
  const tag = first & 0x3f;
  if (second < 192) return { tag, start: at + 2, length: second };
  if (second < 224) return { tag, start: at + 3, length: number(1, 2) - 0xc000 + 192 };
  return { tag, start: at + 6, length: second === 255 ? number(2, 4) : Number.NaN };
}
