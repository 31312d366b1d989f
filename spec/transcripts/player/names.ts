import type { Answer, Channel } from './channel.ts';
import { isRandom } from './controller.ts';

/** Marks, ids, and the identities of changes, which are hashed with the id of their run. */
const HEX = /(?<![0-9a-f])(?:[0-9a-f]{32}|[0-9a-f]{18}|[0-9a-f]{12})(?![0-9a-f])/g;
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
      if (!isRandom(hex) && !text.includes(`echo ${hex}; mark end identity`))
        return this.#names.get(hex) ?? hex;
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
      ...(out !== '' && { out: short(out) }),
      ...(short(err) !== markersIn(short(out)) && { err: short(err) }),
      ...(exit !== undefined && { exit }),
    };
  }

  /** The reverse of {@link store}, with the values of the current run. */
  restore({ out = '', err = markersIn(out), ...rest }: Answer, { mark = '', payloadMark }: Channel): Answer {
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

function markersIn(out: string): string {
  return (out.match(/«.*?»|<\{\{channel\}\}>\d*\n/g) ?? []).join('').replace(/«over \d+»/, '«over»');
}
