import { setTimeout as sleep } from 'node:timers/promises';
import { orAborted } from '../util/abort.ts';
import { PlayError } from '../util/errors.ts';
import type { CommandOptions, Connection, Exit } from './connection.ts';
import type { LoggedIn } from './ssh/attempt.ts';
import { ChannelRefused, exec, ForwardingRefused } from './ssh/exec.ts';
import { closeClient, logIn } from './ssh/log-in.ts';
import { closedError, lostError, startError } from './ssh/loss.ts';
import type { SshTarget } from './ssh/target.ts';

export type { SshTarget } from './ssh/target.ts';

/** How many channels one login uses at once: less than sshd's default MaxSessions, 10. */
const MAX_CHANNELS = 8;
/** How often to try again when the host refuses a channel although none is open. */
const REFUSED_RETRIES = 5;

/**
 * Connects to a host over SSH, checks its host key and logs in.
 * @throws PlayError of kind `unreachable` with why and next; the signal's reason when it aborts.
 */
export async function connectSsh(
  target: SshTarget,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<Connection> {
  return new SshConnection(target, await logIn(target, signal));
}

/** One login, with how many channels it has and may have. */
interface Login extends LoggedIn {
  open: number;
  most: number;
}

/**
 * Logs in again when all channels are in use. A command can't wait for a free one, because shells and locks keep theirs until
 * the run ends. The loss of one login is the loss of all.
 */
class SshConnection implements Connection {
  readonly #target: SshTarget;
  readonly #lost = new AbortController();
  readonly #logins: Login[] = [];
  #loggingIn: Promise<void> | undefined;
  #forwardsAgent: boolean;

  constructor(target: SshTarget, first: LoggedIn) {
    this.#target = target;
    this.#forwardsAgent = target.forwardedAgent !== undefined;
    this.#add(first);
  }

  async run(command: string, options: CommandOptions = {}): Promise<Exit> {
    const { host } = this.#target;
    const lost = this.#lost.signal;
    for (let refusals = 1; ;) {
      lost.throwIfAborted();
      options.signal?.throwIfAborted();
      const login = this.#logins.find(({ open, most }) => open < most);
      if (login === undefined) {
        this.#loggingIn ??= this.#logInAgain();
        await orAborted(this.#loggingIn, options.signal, lost);
        continue;
      }
      login.open += 1;
      try {
        return await exec(
          { client: login.client, host, lost, forwardsAgent: this.#forwardsAgent },
          command,
          options,
        );
      } catch (error) {
        // As with OpenSSH, the command then runs without the agent.
        if (error instanceof ForwardingRefused) this.#forwardsAgent = false;
        else if (!(error instanceof ChannelRefused)) throw error;
        // The host's MaxSessions is lower than usual.
        else if (login.open > 1) login.most = Math.min(login.most, login.open - 1);
        else if (refusals > REFUSED_RETRIES) throw startError(host, error);
        // The host may not have finished closing an earlier channel.
        else await sleep(50 * refusals++);
      } finally {
        login.open -= 1;
      }
    }
  }

  async close(): Promise<void> {
    this.#lost.abort(closedError(this.#target.host));
    for (const login of this.#logins) closeClient(login);
  }

  async #logInAgain(): Promise<void> {
    try {
      const loggedIn = await logIn(this.#target, this.#lost.signal);
      this.#add(loggedIn);
      if (this.#lost.signal.aborted) closeClient(loggedIn);
    } catch (error) {
      if (!(error instanceof PlayError)) throw error;
      const reason =
        'an additional login was needed, because the host limits the sessions per connection (MaxSessions)';
      throw new PlayError({ ...error.toTrouble(), why: [error.why, reason].filter(Boolean).join('\n') });
    } finally {
      this.#loggingIn = undefined;
    }
  }

  #add(loggedIn: LoggedIn): void {
    const markLost = (cause?: Error) => {
      if (!this.#lost.signal.aborted) this.#lost.abort(lostError(this.#target.host, cause));
      for (const { client } of this.#logins) client.destroy();
    };
    loggedIn.client.on('error', markLost);
    loggedIn.client.once('close', () => markLost());
    this.#logins.push({ ...loggedIn, open: 0, most: MAX_CHANNELS });
  }
}
