// The activity `runPlaybook` takes its hosts as a local run does. These further claims keep them for its next attempt.

import { stopOf } from '../../../run/stop.ts';
import { asPlayError } from '../../../util/errors.ts';
import { CLAIMS_VERSION, type ClaimOrder, claimSeconds, MOST_STAMPS, SAFE } from '../claims.ts';
import type { Attempt } from './attempt.ts';
import type { ClaimingRun } from './claim-terms.ts';
import { ZoneClaims } from './claims.ts';
import { ageOf, type Moment, now } from './moment.ts';

/** The claims of an activity that has no workflow of ts-play. Its checkpoint has their stamps. */
export class OwnClaims {
  readonly #run: ClaimingRun;
  readonly #attempt: Attempt;
  readonly #hosts: readonly string[];
  #seconds: number;
  #renewed: Moment | undefined;
  #renewing: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(run: ClaimingRun, attempt: Attempt) {
    this.#run = run;
    this.#attempt = attempt;
    this.#hosts = [...new Set(run.prepared.plays.flatMap(({ hosts }) => hosts.map(({ name }) => name)))];
    this.#seconds = claimSeconds(this.#hosts.length);
    if (attempt.checkpoint.stamps) this.#renewSoon(0);
  }

  /** A lease removes the stamps of other runs, so they are compared first. */
  readonly beforeLease = async (): Promise<void> => {
    if (this.#attempt.checkpoint.stamps) await this.beforeChange();
  };

  /** @throws PlayError `aborted` if the attempt must not change a host */
  readonly beforeChange = async (): Promise<void> => {
    while (!this.#renewed || ageOf(this.#renewed) > this.#seconds * 1000 * SAFE) {
      await this.#renew();
      await this.#attempt.fence();
    }
  };

  /** Releases the claims, unless another attempt follows. */
  async close(): Promise<void> {
    await this.#renewing;
    clearTimeout(this.#timer);
    const { checkpoint, handover, signal, isReplaced } = this.#attempt;
    const isContinued = (handover.aborted && !stopOf(signal)) || isReplaced;
    if (checkpoint.stamps && !isContinued) await this.#order('release');
  }

  #renew(): Promise<void> {
    const { checkpoint } = this.#attempt;
    const renew = async () => {
      const began = now();
      checkpoint.stamps ??= {};
      const { stamps = {}, durationMs = 0 } = await this.#order('renew');
      checkpoint.stamps = Object.fromEntries(
        Object.entries({ ...checkpoint.stamps, ...stamps }).slice(0, MOST_STAMPS),
      );
      await this.#attempt.save();
      this.#renewed = began;
      this.#renewSoon((this.#seconds * 1000) / 3 - durationMs);
      if (3 * durationMs <= this.#seconds * 1000) return;
      this.#seconds = Math.ceil((3 * durationMs) / 1000);
      this.#renewed = undefined;
    };
    this.#renewing ??= renew()
      .catch((thrown: unknown) => {
        const error = asPlayError(thrown, 'failed');
        if (error.kind !== 'aborted') this.#attempt.stop(error);
      })
      .finally(() => {
        this.#renewing = undefined;
      });
    return this.#renewing;
  }

  #renewSoon(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#renew(), Math.max(0, ms)).unref();
  }

  #order(kind: ClaimOrder['kind']): ReturnType<ZoneClaims['run']> {
    const { stamps: seen = {} } = this.#attempt.checkpoint;
    const order = {
      version: CLAIMS_VERSION,
      kind,
      hosts: this.#hosts,
      seen,
      seconds: this.#seconds,
      number: 0,
    };
    return new ZoneClaims(this.#run, order, this.#attempt).run();
  }
}
