/** Texts or bytes as one string in SSH's wire format: its length, then its bytes. */
export function wireString(...parts: readonly (string | Buffer)[]): Buffer {
  const bytes = Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Reads SSH's wire format. Its methods throw a RangeError at the end of the bytes. */
export class Reader {
  readonly #bytes: Buffer;
  /** The position of the next byte. */
  at: number;

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes;
    this.at = at;
  }

  uint32(): number {
    this.at += 4;
    return this.#bytes.readUInt32BE(this.at - 4);
  }

  uint64(): bigint {
    this.at += 8;
    return this.#bytes.readBigUInt64BE(this.at - 8);
  }

  string(): Buffer {
    const end = this.uint32() + this.at;
    if (end > this.#bytes.length) throw new RangeError('the data is truncated');
    const value = this.#bytes.subarray(this.at, end);
    this.at = end;
    return value;
  }
}
