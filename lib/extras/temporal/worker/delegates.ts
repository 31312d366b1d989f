// In a local run, the tasks that hosts delegate to one host share a shell, and so run one after the other.
// Slices take turns through a mutex on that host. Otherwise, two edits of one file could overwrite each other.

import type { Held } from '../../../host/commands.ts';
import { defineAlive } from '../../../host/lease/apply-record.ts';
import type { HostSession } from '../../../host/session.ts';
import { failedError } from '../../../util/errors.ts';
import { type Script, sh } from '../../../util/sh.ts';
import { digest } from '../fingerprint.ts';
import type { Identity } from './attempt.ts';

/** How often one script tries to take the mutex, at intervals of 50 ms. */
const TRIES = 200;

/** Sets `$mutex` to the path of a symbolic link. Its target names the process, the part and the attempt that hold it. */
function mutexPath({ run }: Identity, host: string): Script {
  return sh`mutex=/dev/shm; [ -w $mutex ] || mutex=/tmp
mutex=$mutex/${`ts-play-mutex-${digest(`${run} ${host}`)}`}`;
}

function holdScript(owner: Identity, host: string): Script {
  return sh`${defineAlive}
${mutexPath(owner, host)}
[ -w "\${mutex%/*}" ] || { echo "/dev/shm and /tmp are not writable"; exit 1; }
tries=0
until ln -s "$$:"${`${owner.part}:${owner.attempt}`} "$mutex" 2>/dev/null; do
  if holder=$(readlink "$mutex") && ! alive "\${holder%%:*}" && ! kill -0 "\${holder%%:*}" 2>/dev/null; then
    [ "$(readlink "$mutex")" != "$holder" ] || rm -f "$mutex" || exit
  fi
  tries=$((tries + 1)); [ $tries -lt ${TRIES} ] || { echo busy; exit 0; }
  sleep 0.05
done
trap 'rm -f "$mutex"' EXIT; trap exit HUP INT PIPE TERM
echo held; read -r _ || :`;
}

/** Releases the mutex if an earlier attempt of the part holds it. A frozen worker would hold it forever. */
export function releaseEarlier(owner: Identity, host: string): Script {
  return sh`${mutexPath(owner, host)}
holder=$(readlink "$mutex") || exit 0
case $holder in *:${owner.attempt}) ;; *:${String(owner.part)}:*) kill "\${holder%%:*}" ;; esac`;
}

/** The mutexes of one part. Its own tasks share them. */
export class Delegates {
  readonly #owner: Identity;
  readonly #onTaken: (host: string) => void;
  readonly #held = new Map<string, { users: number; readonly taking: Promise<Held> }>();

  /** @param onTaken called when other parts may have changed the host */
  constructor(owner: Identity, onTaken: (host: string) => void) {
    this.#owner = owner;
    this.#onTaken = onTaken;
  }

  /** Calls `work` while no other part runs a task on the host. */
  async inTurn<T>(host: string, session: HostSession, work: () => Promise<T>): Promise<T> {
    const entry = this.#held.getOrInsertComputed(host, () => ({
      users: 0,
      taking: this.#take(host, session),
    }));
    entry.users += 1;
    let held: Held | undefined;
    try {
      held = await entry.taking;
      return await work();
    } finally {
      entry.users -= 1;
      if (entry.users === 0) {
        this.#held.delete(host);
        held?.release();
        await held?.ended;
      }
    }
  }

  async #take(host: string, session: HostSession): Promise<Held> {
    for (;;) {
      const held = await session.hold(holdScript(this.#owner, host));
      const { line } = held;
      if (line !== 'held') held.release();
      const isLost = line !== 'held' && (await held.ended) !== undefined;
      if (isLost) await synchronize(session);
      if (isLost || line === 'busy') continue;
      // A mock host runs no script, and prints nothing.
      if (line !== 'held' && line !== '')
        throw failedError(`can't lock ${host} for a delegated task`, { why: line });
      this.#onTaken(host);
      return held;
    }
  }
}

/** Waits for the scripts that a session has sent, and reconnects it if necessary. */
export async function synchronize(session: HostSession): Promise<void> {
  await session.ask([{ script: sh`:` }], { fresh: true });
}
