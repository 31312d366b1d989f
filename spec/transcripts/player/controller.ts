// Gives the process a fixed identity, a simulated clock and no network, and notes its random bytes. Import it before the library.
import crypto from 'node:crypto';
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import os from 'node:os';
import timers from 'node:timers/promises';

const START = Date.parse('2027-01-01T00:00:00Z');
/** Linux has no process with this id. */
const PID = 5_000_000;
/** The sizes of keys and salts. They are constant, because only hashes of them appear. */
const KEY_SIZES = [16, 32];

/** The clock of this machine. */
export const realTime = { setTimeout, clearTimeout, now: performance.now.bind(performance) };

let elapsed = 0;
let generated = '';
const waiting = new Set<Timer>();

class Timer {
  due = 0;
  readonly callback: () => void;
  readonly #delay: number;

  constructor(callback: () => void, delay: number) {
    this.callback = callback;
    this.#delay = Math.max(1, delay);
    this.refresh();
  }

  refresh(): this {
    this.due = elapsed + this.#delay;
    waiting.add(this);
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

const { randomBytes } = crypto;
const clear = (timer: Timer) => waiting.delete(timer);
Object.assign(crypto, {
  randomBytes(size: number): Buffer {
    if (KEY_SIZES.includes(size)) return Buffer.alloc(size, 7);
    const bytes = randomBytes(size);
    generated += `${bytes.toString('hex')} `;
    return bytes;
  },
});
Object.assign(Math, { random: () => 0.5 });
Object.assign(os, {
  hostname: () => 'desk',
  userInfo: () => ({ username: 'ann', uid: 1000, gid: 1000, shell: '/bin/sh', homedir: os.homedir() }),
});
const kill = process.kill.bind(process);
Object.defineProperty(process, 'pid', { value: PID });
Object.assign(process, { kill: (pid: number, signal?: string | number) => pid === PID || kill(pid, signal) });
Object.assign(performance, { now: () => elapsed });
Object.assign(globalThis, {
  Date: new Proxy(Object.assign(Date, { now: () => START + elapsed }), {
    construct: (target, values) => Reflect.construct(target, values.length > 0 ? values : [Date.now()]),
  }),
  setTimeout: (callback: (...values: unknown[]) => void, delay = 0, ...values: unknown[]) =>
    new Timer(() => callback(...values), delay),
  setInterval(callback: () => void, delay = 0): Timer {
    const timer: Timer = new Timer(() => timer.refresh() && callback(), delay);
    return timer;
  },
  clearTimeout: clear,
  clearInterval: clear,
});
Object.assign(timers, {
  setTimeout: (delay: number, value: unknown, { signal }: { signal?: AbortSignal } = {}) =>
    new Promise((resolve, reject) => {
      const abort = () => {
        clear(timer);
        reject(new DOMException('The operation was aborted', { name: 'AbortError', cause: signal?.reason }));
      };
      const timer = new Timer(() => {
        signal?.removeEventListener('abort', abort);
        resolve(value);
      }, delay);
      if (signal?.aborted) abort();
      else signal?.addEventListener('abort', abort, { once: true });
    }),
});
Object.assign(Socket.prototype, {
  connect() {
    throw new Error('a transcript has no network');
  },
});
syncBuiltinESMExports();

/** Whether this process has generated the hexadecimal text. */
export const isRandom = (hex: string): boolean => generated.includes(hex);

/** Sets the clock to its start, without timers. */
export function resetClock(): void {
  elapsed = 0;
  waiting.clear();
}

/** Advances the clock to the next timer, and runs it. @returns false if there is none */
export function runNextTimer(): boolean {
  const [timer] = [...waiting].sort((one, other) => one.due - other.due);
  if (timer === undefined) return false;
  elapsed = timer.due;
  clear(timer);
  timer.callback();
  return true;
}

/** Resolves when the process can only continue after an answer or a timer. */
export async function idle(): Promise<void> {
  // The event follows only if the event loop has had work since the last one.
  setImmediate(() => {});
  await once(process, 'beforeExit');
}
