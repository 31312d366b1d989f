import type { Connection } from '../../../connection/connection.ts';
import type { InventoryHost, Vars } from '../../../inventory/inventory.ts';
import { writtenVar } from '../../../inventory/vars/templates.ts';
import { orAborted } from '../../../util/abort.ts';
import { attempts } from '../../../util/attempts.ts';
import { PlayError, unreachableError } from '../../../util/errors.ts';
import { revealValue } from '../../../util/secrets/secret.ts';
import { noWorker } from '../protocol.ts';
import { RelayedConnections } from './connections.ts';
import { Link } from './link.ts';
import type { MailServices } from './messages.ts';

/** After this time without a relay, the run warns or stops, in milliseconds. */
const PATIENCE_MS = 60_000;
const RETRY_SECONDS = 2;

interface Caller {
  readonly mail: MailServices;
  /** The ticket of the run, as activities get it. */
  readonly ticket: string;
  /** The queues that had a worker when the run started. The run waits for their workers without a time limit. */
  readonly checked: readonly string[];
  /** Stops the work. A missing relay must not look like an unreachable host, whose facts are undefined. */
  stop(reason: PlayError | 'handover'): void;
  warn(text: string): void;
}

/** Connects to hosts of other zones, with one relay for each zone. */
export class Relays {
  readonly #caller: Caller;
  readonly #zones = new Map<string, Promise<RelayedConnections>>();
  readonly #closed = new AbortController();

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /** @param vars override the host's connection variables */
  async connect(queue: string, host: string, vars: Vars, signal?: AbortSignal): Promise<Connection> {
    for (;;) {
      const relay = await orAborted(
        this.#zones.getOrInsertComputed(queue, () => this.#waitForRelay(queue)),
        signal,
      );
      try {
        return await relay.open(host, vars, signal);
      } catch (thrown) {
        if (!relay.isLost) throw thrown;
      }
    }
  }

  close(): void {
    this.#closed.abort(new PlayError({ kind: 'aborted', what: 'the relay is closed' }));
  }

  async #waitForRelay(queue: string): Promise<RelayedConnections> {
    const { checked, stop, warn } = this.#caller;
    const { signal } = this.#closed;
    const timer = setTimeout(() => {
      if (checked.includes(queue))
        warn(`waiting for a worker of the task queue "${queue}" with the code of this run`);
      else stop(new PlayError(noWorker(queue)));
    }, PATIENCE_MS);
    try {
      for await (const _ of attempts({ pause: RETRY_SECONDS, signals: [signal] })) {
        signal.throwIfAborted();
        const relay = await new Promise<RelayedConnections | undefined>((resolve, reject) => {
          this.#useRelay(queue, resolve).then(() => resolve(undefined), reject);
        });
        if (relay) return relay;
      }
      throw signal.reason;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Requests a relay, and receives its frames until it ends. */
  async #useRelay(queue: string, onReady: (relay: RelayedConnections) => void): Promise<void> {
    const { mail, ticket, stop } = this.#caller;
    const link = new Link(mail, 'caller');
    const relay = new RelayedConnections(link);
    const mailbox = await mail.openMailbox(queue, ticket, link.key);
    if (!mailbox) return;
    let isReady = false;
    const { failure } = await link.listen(mailbox, this.#closed.signal, (frame) => {
      isReady ||= frame.type === 'ready';
      if (frame.type === 'ready') onReady(relay);
      else if (frame.type === 'leaving') stop('handover');
      else relay.take(frame);
    });
    if (isReady) this.#zones.delete(queue);
    else if (failure?.error) stop(new PlayError({ ...failure.error, where: {} }));
    relay.fail(unreachableError(`the worker of the task queue "${queue}" was lost`));
    await mail.closeMailbox(mailbox);
  }
}

/** The variables that the run has set for a login, for example with `remoteUser`. */
export function loginOverrides({ vars }: InventoryHost, listed: InventoryHost): Vars {
  const changed = Object.keys(vars).filter(
    (name) => writtenVar(vars, name).value !== writtenVar(listed.vars, name).value,
  );
  return Object.fromEntries(changed.map((name) => [name, revealValue(vars[name] ?? null)])) as Vars;
}
