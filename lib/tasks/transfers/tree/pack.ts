// Many files as one stream, in the format of GNU tar. It has only regular files, and its offsets are known in advance.

import { readSync } from 'node:fs';
import { type Upload, uploadedPath } from '../../../model/task.ts';
import { openFile } from '../../../util/files/open-file.ts';
import { Secret } from '../../../util/secrets/secret.ts';
import { lines, type Script, sh } from '../../../util/sh.ts';
import { sha256Of } from '../../files/support/checksum.ts';
import { portions } from '../../files/support/joint-paths.ts';
import type { Decrypted } from '../../files/support/source-file.ts';

const BLOCK = 512;
const CHUNK = 256 * 1024;
/** The bytes that a header has for a name, and the first size that its octal digits can't hold. */
const NAME = 100;
const LARGE = 8 ** 11;

/** A file of the controller, and its relative path on the host. */
export interface Packed {
  readonly from: string;
  readonly to: string;
  readonly size: number;
  readonly sha256: string;
  readonly decrypted?: Decrypted | undefined;
}

/** The upload of these files, and the script that writes and verifies them. Their directories must exist. */
export function pack(
  root: string,
  files: readonly Packed[],
  hasTar: boolean,
): { readonly upload: Upload; readonly unpack: Script } {
  let size = 0;
  const placed = files.map((file) => {
    const name = Buffer.byteLength(file.to);
    const at = size + BLOCK + (name < NAME ? 0 : BLOCK + padded(name + 1));
    size = at + padded(file.size);
    return { file, at };
  });
  const sha256 = sha256Of(files.map((file) => `${file.to}\0${file.decrypted?.id ?? file.sha256}`).join('\0'));
  const upload: Upload = {
    from: root,
    sha256,
    isVerifiedByScript: true,
    made: { size: size + 2 * BLOCK, chunks: () => joined(pieces(files)) },
  };
  const sums = sha256Of(files.map((file) => `${file.sha256}\n`).join(''));
  const packed = uploadedPath(upload);
  const unpack = lines(
    ...(hasTar
      ? [sh`tar -x -o -m -f ${packed}`]
      : placed.map(
          ({ file, at }) => sh`tail -c +${at + 1} ${packed} 2>/dev/null | head -c ${file.size} >${file.to}`,
        )),
    sh`written=$({
${lines(...portions(files).map((some) => sh`sha256sum ${some.map(({ to }) => to)}`))}
} | grep -F '  ./' | tr -d '\\' | cut -c 1-64 | sha256sum)
[ "\${written%% *}" = ${files.some((file) => file.decrypted) ? new Secret(sums) : sums} ] ||
  { printf 'the files have other checksums: was %s changed during the run?\n' ${root} >&2; exit 1; }`,
  );
  return { upload, unpack };
}

function padded(size: number): number {
  return Math.ceil(size / BLOCK) * BLOCK;
}

function* pieces(files: readonly Packed[]): Generator<Buffer> {
  for (const { from, to, size, decrypted } of files) {
    const name = Buffer.from(`${to}\0`);
    if (name.length > NAME)
      yield Buffer.concat([header('././@LongLink', name.length, 'L'), name], BLOCK + padded(name.length));
    yield header(to, size, '0');
    if (decrypted) {
      yield Buffer.concat([decrypted.bytes], padded(size));
      continue;
    }
    using file = openFile(from);
    for (let left = size; left > 0; left -= CHUNK) {
      const chunk = Buffer.alloc(Math.min(CHUNK, padded(left)));
      readSync(file.fd, chunk);
      yield chunk;
    }
  }
  yield Buffer.alloc(2 * BLOCK);
}

/** Each write to a connection is a packet of its own. */
function* joined(small: Iterable<Buffer>): Generator<Buffer> {
  const held: Buffer[] = [];
  let size = 0;
  for (const piece of small) {
    held.push(piece);
    size += piece.length;
    if (size < CHUNK) continue;
    yield Buffer.concat(held.splice(0));
    size = 0;
  }
  yield Buffer.concat(held);
}

function header(name: string, size: number, type: string): Buffer {
  const block = Buffer.alloc(BLOCK);
  const digits = (value: number, count: number) => `${value.toString(8).padStart(count, '0')}\0`;
  block.write(name, 0, NAME);
  // Mode, uid, gid, size, time, the place of the checksum, type.
  block.write(
    [
      digits(0o600, 7),
      digits(0, 7),
      digits(0, 7),
      digits(size % LARGE, 11),
      digits(0, 11),
      ' '.repeat(8),
      type,
    ].join(''),
    NAME,
  );
  if (size >= LARGE) block.write(`80${size.toString(16).padStart(22, '0')}`, 124, 'hex');
  block.write('ustar  ', 257);
  let sum = 0;
  for (let at = 0; at < BLOCK; at += 1) sum += block[at] ?? 0;
  block.write(digits(sum, 6), 148);
  return block;
}
