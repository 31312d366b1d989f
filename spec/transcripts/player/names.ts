import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import type { Answer, Channel } from './channel.ts';
import { isRandom } from './controller.ts';

/** Marks and ids. Two kinds are derived: the identity of a change from the id of its run, and the id of a project from its path. */
const HEX = /(?<![0-9a-f])(?:[0-9a-f]{32}|[0-9a-f]{18}|[0-9a-f]{12})(?![0-9a-f])/g;
const MAX_READABLE = 8000;
const KINDS: Readonly<Record<number, string>> = { 12: 'id', 18: 'log', 32: 'change' };

/** Replaces random values and paths of this machine with names, and back. */
export class Names {
  readonly #names: Map<string, string>;
  readonly #paths: readonly (readonly [path: string, name: string])[];
  readonly #counts = new Map<string, number>();

  constructor(paths: Readonly<Record<string, string>>) {
    this.#paths = Object.entries(paths).map(([name, path]) => [path, `{{${name}}}`]);
    this.#names = new Map(this.#paths);
  }

  /** A text of the engine. Each new random value gets the next number of its kind. */
  hide(text: string, channel?: Channel): string {
    return this.#withoutPaths(text).replaceAll(HEX, (hex) => {
      if (hex === channel?.mark) return '{{channel}}';
      if (hex === channel?.payloadMark) return '{{payload}}';
      const isDerived = [`echo ${hex}; mark end identity`, `"project":"${hex}`].some((use) =>
        text.includes(use),
      );
      if (!isRandom(hex) && !isDerived) return this.#names.get(hex) ?? hex;
      return this.#names.getOrInsertComputed(hex, () => this.#next(KINDS[hex.length] ?? ''));
    });
  }

  /** An answer as it is stored. Marker lines become `«…»`, and a stderr that only repeats them is omitted. */
  store({ out = '', err = '', exit }: Answer, { mark, payloadMark }: Channel): Answer {
    const short = (text: string) =>
      this.#withoutPaths(text)
        .replaceAll(/[«»]/g, (byte) => `{{${byte.charCodeAt(0)}}}`)
        .replaceAll(new RegExp(`\n${payloadMark} (.*)\n`, 'g'), '«$1»')
        .replaceAll(HEX, (hex) => (hex === mark ? '{{channel}}' : (this.#names.get(hex) ?? hex)));
    return {
      ...(out !== '' && packedIfLong(short(out))),
      ...(short(err) !== markersIn(short(out)) && { err: short(err) }),
      ...(exit !== undefined && { exit }),
    };
  }

  /** The reverse of {@link store}, with the values of the current run. */
  restore({ packed, ...stored }: Answer, { mark = '', payloadMark }: Channel): Answer {
    const unpacked =
      packed === undefined ? '' : brotliDecompressSync(Buffer.from(packed, 'base64')).toString();
    const { out = unpacked, err = markersIn(out), ...rest } = stored;
    const values = new Map([...this.#names].map(([value, name]) => [name, value])).set('{{channel}}', mark);
    values.set('{{171}}', '«').set('{{187}}', '»');
    const long = (text: string) =>
      text
        .replaceAll(/«(.*?)»/g, `\n${payloadMark} $1\n`)
        .replaceAll(/\{\{\w+\}\}/g, (name) => values.get(name) ?? name);
    return { out: long(out), err: long(err), ...rest };
  }

  #withoutPaths(text: string): string {
    return this.#paths.reduce((result, [path, name]) => result.replaceAll(path, name), text);
  }

  #next(kind: string): string {
    const count = (this.#counts.get(kind) ?? 0) + 1;
    this.#counts.set(kind, count);
    return `{{${kind}${count}}}`;
  }
}

function packedIfLong(out: string): Answer {
  return out.length > MAX_READABLE ? { packed: brotliCompressSync(out).toString('base64') } : { out };
}

function markersIn(out: string): string {
  return (out.match(/«.*?»|<\{\{channel\}\}>\d*\n/g) ?? []).join('').replace(/«over \d+»/, '«over»');
}
