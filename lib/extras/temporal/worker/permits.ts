import { randomUUID } from 'node:crypto';
import { hostsByName } from '../../../run/schedule/hosts/shells.ts';
import type { Admission } from '../../../run/schedule/leases/admission.ts';
import { MOST_STAMPS, type Permit, type Stamps } from '../claims.ts';
import type { Part, PartResult } from '../protocol.ts';
import { queueOf } from '../zones.ts';
import { type Attempt, handedOver } from './attempt.ts';
import { claimAuthor, claimId, isClaimable, stampsText } from './claim-terms.ts';
import { ageOf, type Moment, now } from './moment.ts';
import type { Loaded } from './project.ts';

/** Time limit for the claims at the end of a part, in milliseconds. */
const HANDOVER_MS = 10_000;

/** With the time of its request. */
type Dated = Permit & Moment;

/** All parts of a run in this process share the latest permit. */
const latest = new WeakMap<Loaded, Dated>();

/** Lets a part change hosts only while the workflow has the claims of all hosts of the run. */
export class Permits {
  readonly #loaded: Loaded;
  readonly #part: Part;
  readonly #attempt: Attempt;
  /** Whether it may have read a host before its claim. */
  #isUnverified: boolean;
  #asking: Promise<void> | undefined;
  #hasAsked = false;
  #hasPermitted = false;

  constructor(loaded: Loaded, part: Part, attempt: Attempt) {
    this.#loaded = loaded;
    this.#part = part;
    this.#attempt = attempt;
    // A part that fails this test runs again, which it must not after an earlier attempt's changes.
    this.#isUnverified = part.claims === 'none' && attempt.number === 1;
  }

  /** Whether this attempt may have begun a change. */
  get hasPermitted(): boolean {
    return this.#hasPermitted;
  }

  /** @throws PlayError `aborted` if the attempt ends first */
  readonly awaitClaims = async (admission: Admission): Promise<void> => {
    while (this.#isUnverified || !isValid(latest.get(this.#loaded))) {
      this.#asking ??= this.#ask(admission).finally(() => {
        this.#asking = undefined;
      });
      await this.#asking;
    }
    this.#hasPermitted = true;
  };

  /** Before the leases end, claims their hosts: a reboot ends a claim, and a delegate or an absent host may have had none. */
  async handOver(admission: Admission): Promise<Pick<PartResult, 'stamps' | 'delegates'>> {
    const { prepared, ticket } = this.#loaded;
    const permit = latest.get(this.#loaded);
    if (!this.#hasPermitted || !permit) return this.#isUnverified ? { stamps: this.#seen(admission) } : {};
    const author = claimAuthor(this.#loaded, this.#attempt);
    const hosts = (admission.holdings.isTakenOver ? [] : admission.leased).filter((host) =>
      isClaimable(host, prepared),
    );
    await admission.handOver(hosts, {
      lasting: { id: claimId(this.#loaded, this.#attempt), seconds: permit.seconds },
      authorOn: () => author,
      signal: AbortSignal.timeout(HANDOVER_MS),
    });
    const others = hosts.filter(({ name }) => !prepared.plays.some((play) => hostsByName(play).has(name)));
    return { delegates: Object.fromEntries(others.map((host) => [host.name, queueOf(host, ticket.queue)])) };
  }

  async #ask(admission: Admission): Promise<void> {
    const asked = now();
    const seen = this.#isUnverified ? this.#seen(admission) : {};
    const permit = await this.#attempt.worker.permit({ id: randomUUID(), part: this.#part.number, seen });
    if (!permit) throw handedOver();
    // More hosts may have been read meanwhile. Those after the second answer are read with their claims.
    this.#isUnverified &&=
      !this.#hasAsked && Object.keys(this.#seen(admission)).length > Object.keys(seen).length;
    this.#hasAsked = true;
    latest.set(this.#loaded, { ...permit, ...asked });
  }

  #seen({ stamps }: Admission): Stamps {
    const { prepared } = this.#loaded;
    const { run } = claimAuthor(this.#loaded, this.#attempt);
    const entries = stamps.entries().flatMap(([name, all]) => {
      const host = prepared.options.inventory.hosts.get(name);
      // With a stamp of this run, the host was read after its claim.
      const isEarly = !all.some((stamp) => stamp.startsWith(`${run}.`));
      return host && isEarly && isClaimable(host, prepared) ? [[name, stampsText(host, all, run)]] : [];
    });
    return Object.fromEntries(entries.take(MOST_STAMPS));
  }
}

function isValid(permit: Dated | undefined): boolean {
  return permit !== undefined && ageOf(permit) < permit.ms;
}
