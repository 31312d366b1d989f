// Before a handler with `oneAtATime` starts, its markers get the line `turn1:LOCK:HOST:ROLE:HANDLER`, where 1 is the version of this
// form. The line disappears with the markers when the handler succeeds. A host that is held gets a copy of the line, in case the
// failed host is unreachable in the next run. Earlier releases read the line as an unknown notifier, which has no effect.
import { decodedName, fileName, type Marker } from './handler-marker.ts';

const VERSION = 'turn1';

/** The run of a handler with `oneAtATime` on one host. */
export type Turn = Readonly<Record<'lock' | 'host' | 'role' | 'title', string>>;

/** The line that records a turn in a marker. */
export function turnLine({ lock, host, role, title }: Turn): string {
  return [VERSION, lock, host, role, title].map((name) => fileName(String(name))).join(':');
}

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
    for (const line of notifiers.filter((each) => each.startsWith(`${VERSION}:`))) {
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
