// A gate evaluates the hosts before a batch. The next attempt finds them as the run has changed them, so it must not evaluate again:
// it would stop the run in the middle of a batch, or begin a play that was refused, after the plays with `always`.
import { counted } from '../../../util/counted.ts';
import { digest } from '../fingerprint.ts';
import type { Checkpoint } from './attempt.ts';

const [HELD, REFUSED] = ['h', 'r'];
/** The reasons themselves are not stored: they may quote a host. */
const REASON = 'it did not hold earlier in this run, which another worker now continues';

/** Keeps the verdicts of gates. */
export class Verdicts {
  readonly #checkpoint: Checkpoint;
  readonly #onNote: () => void;
  readonly #counts = new Map<string, number>();
  readonly #pending: (readonly [key: string, verdict: string])[] = [];

  /** @param onNote called when the checkpoint has changed */
  constructor(checkpoint: Checkpoint, onNote: () => void) {
    this.#checkpoint = checkpoint;
    this.#onNote = onNote;
  }

  /** @param name tells the gate, its play and its moment from others @returns the reasons that count */
  async of(name: string, check: (waits: boolean) => Promise<readonly string[]>): Promise<readonly string[]> {
    const key = digest(name).slice(0, 10);
    const count = counted(this.#counts, key);
    const earlier = this.#checkpoint.gates?.[key]?.[count - 1];
    // Its function is called in any case, because it may hand off values.
    const reasons = await check(earlier === undefined);
    if (earlier !== undefined) return earlier === HELD ? [] : [REASON];
    this.#pending.push([key, reasons.length === 0 ? HELD : REFUSED]);
    if (reasons.length > 0) this.settle();
    return reasons;
  }

  /** Makes the verdicts so far final. A gate that has held is checked again, unless a change has followed. */
  settle(): void {
    for (const [key, verdict] of this.#pending.splice(0)) {
      this.#checkpoint.gates ??= {};
      this.#checkpoint.gates[key] = (this.#checkpoint.gates[key] ?? '') + verdict;
      this.#onNote();
    }
  }
}
