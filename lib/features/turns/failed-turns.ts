import type { Marker } from '../../model/handler-marker.ts';
import { decodedName } from '../../model/handler-marker.ts';
import type { Turn } from '../../model/handler-turns.ts';
import { TURN_VERSION, turnLine } from '../../model/handler-turns.ts';

/** The turns that began in earlier runs and have not succeeded, according to the markers on the hosts. */
export class FailedTurns {
  /** By line. */
  readonly #turns = new Map<string, Turn>();
  readonly #onOwnHost = new Set<string>();
  readonly #repaired = new Set<string>();
  readonly #wasRead: (host: string) => boolean;

  /** @param wasRead whether the run has read the markers of a host, which take precedence over the copies */
  constructor(wasRead: (host: string) => boolean) {
    this.#wasRead = wasRead;
  }

  /** Adds the turns in a marker of the host `owner`. */
  add(owner: string, { notifiers }: Marker): void {
    for (const line of notifiers.filter((each) => each.startsWith(`${TURN_VERSION}:`))) {
      const [, lock = '', host = '', role = '', title = ''] = line.split(':').map(decodedName);
      this.#turns.getOrInsert(line, { lock, host, role, title });
      if (host === owner) this.#onOwnHost.add(line);
    }
  }

  /** Records that a turn has succeeded in this run. */
  repair(turn: Turn): void {
    this.#repaired.add(turnLine(turn));
  }

  /** The turns that still have to succeed: those of one lock, or all. */
  open(lock?: string): readonly Turn[] {
    return [...this.#turns].flatMap(([line, turn]) => {
      const isOpen = !this.#repaired.has(line) && (this.#onOwnHost.has(line) || !this.#wasRead(turn.host));
      return isOpen && turn.lock === String(lock ?? turn.lock) ? turn : [];
    });
  }
}
