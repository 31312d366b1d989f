import { createHash } from 'node:crypto';
import { inputError, type PlayError } from '../../util/errors.ts';

const WORDS = 624;

/** Python's `random.Random(seed)`: the same seed gives the same numbers as in Ansible. Every number has 32 bits. */
export class PythonRandom {
  readonly #state = new Uint32Array(WORDS);
  #next = WORDS;

  /** @throws PlayError `input` for a seed that is neither a string nor a whole number */
  constructor(seed: unknown) {
    const key = keyOf(seed);
    const state = this.#state;
    state[0] = 19650218;
    for (let i = 1; i < WORDS; i += 1) state[i] = Math.imul(1812433253, mixed(state, i - 1)) + i;
    let at = 1;
    const step = (change: (old: number) => number) => {
      state[at] = change(wordAt(state, at));
      at += 1;
      if (at < WORDS) return;
      state[0] = wordAt(state, WORDS - 1);
      at = 1;
    };
    for (let i = 0; i < Math.max(WORDS, key.length); i += 1) {
      const j = i % key.length;
      step((old) => (old ^ Math.imul(mixed(state, at - 1), 1664525)) + wordAt(key, j) + j);
    }
    for (let i = 1; i < WORDS; i += 1) {
      step((old) => (old ^ Math.imul(mixed(state, at - 1), 1566083941)) - at);
    }
    state[0] = 0x80000000;
  }

  /** A whole number from 0 to `limit`, exclusive. */
  below(limit: number): number {
    const bits = 32 - Math.clz32(limit);
    if (limit < 1 || limit > 0xffffffff) throw inputError('"random" needs a limit from 1 to 4294967295');
    for (;;) {
      const number = this.#number() >>> (32 - bits);
      if (number < limit) return number;
    }
  }

  /** The items in another order, as `shuffle` gives them. */
  shuffled(items: readonly unknown[]): readonly unknown[] {
    const result = [...items];
    for (let last = result.length - 1; last > 0; last -= 1) {
      const other = this.below(last + 1);
      [result[last], result[other]] = [result[other], result[last]];
    }
    return result;
  }

  #number(): number {
    if (this.#next === WORDS) this.#refill();
    let value = wordAt(this.#state, this.#next);
    this.#next += 1;
    value ^= value >>> 11;
    value ^= (value << 7) & 0x9d2c5680;
    value ^= (value << 15) & 0xefc60000;
    return (value ^ (value >>> 18)) >>> 0;
  }

  #refill(): void {
    const state = this.#state;
    const at = (i: number) => wordAt(state, i % WORDS);
    for (let i = 0; i < WORDS; i += 1) {
      const joined = (at(i) & 0x80000000) | (at(i + 1) & 0x7fffffff);
      state[i] = at(i + 397) ^ (joined >>> 1) ^ (joined & 1 ? 0x9908b0df : 0);
    }
    this.#next = 0;
  }
}

function mixed(state: Uint32Array, i: number): number {
  const word = wordAt(state, i);
  return word ^ (word >>> 30);
}

function wordAt(words: ArrayLike<number>, i: number): number {
  return words[i] ?? 0;
}

/** The seed as one large number, in parts of 32 bits, the lowest first. */
function keyOf(seed: unknown): readonly number[] {
  if (typeof seed === 'number' && Number.isSafeInteger(seed)) {
    const size = Math.abs(seed);
    return size > 0xffffffff ? [size >>> 0, Math.floor(size / 2 ** 32)] : [size];
  }
  if (typeof seed !== 'string') throw inputError('the seed of "random" must be a string or a whole number');
  const text = Buffer.from(seed);
  const bytes = Buffer.concat([text, createHash('sha512').update(text).digest()]);
  const padded = Buffer.concat([Buffer.alloc((4 - (bytes.length % 4)) % 4), bytes]);
  const words = Array.from({ length: padded.length / 4 }, (_, i) => padded.readUInt32BE(i * 4)).reverse();
  return words.slice(0, words.findLastIndex((word) => word !== 0) + 1);
}

/** The error of a filter whose result would differ between runs. */
export function withoutSeed(filter: string, example: string): PlayError {
  return inputError(`"${filter}" without a seed is not supported`, {
    why: 'each run would get a different value, and change the host again',
    next: `give it a seed, as in ${example}`,
  });
}
