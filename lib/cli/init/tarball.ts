// The `tar` command cannot do this job: it cannot read a package that Yarn keeps in a zip file, and it preserves pnpm's
// hard links, which npm does not unpack.
import { posix } from 'node:path';
import { gzipSync } from 'node:zlib';

const BLOCK = 512;
/** The modification time that npm gives to all packed files, in seconds. */
const MODIFIED = 499_162_500;

/** A regular file in an archive. */
export interface PackedFile {
  readonly path: string;
  readonly mode: number;
  readonly content: Buffer;
}

/** Creates a compressed archive in the ustar format. @throws Error if a path does not fit into the format */
export function tarball(files: readonly PackedFile[]): Buffer {
  const blocks = files.flatMap((file) => {
    const padding = (BLOCK - (file.content.length % BLOCK)) % BLOCK;
    return [header(file), file.content, Buffer.alloc(padding)];
  });
  return gzipSync(Buffer.concat([...blocks, Buffer.alloc(2 * BLOCK)]));
}

function header({ path, mode, content }: PackedFile): Buffer {
  const { dir, base } = posix.parse(path);
  if (Buffer.byteLength(base) > 100 || Buffer.byteLength(dir) > 155)
    throw new Error(`the path is too long for a tar archive: ${path}`);
  const block = Buffer.alloc(BLOCK);
  const root = octal(0, 8);
  block.write(base, 0);
  block.write(octal(mode, 8) + root + root + octal(content.length, 12) + octal(MODIFIED, 12), 100);
  // The checksum counts its own field as spaces. The type 0 is a regular file.
  block.write(`${' '.repeat(8)}0`, 148);
  block.write('ustar\x0000', 257);
  block.write(dir, 345);
  const checksum = block.reduce((sum, byte) => sum + byte);
  block.write(octal(checksum, 7), 148);
  return block;
}

function octal(value: number, width: number): string {
  return `${value.toString(8).padStart(width - 1, '0')}\0`;
}
