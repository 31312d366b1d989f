import { Socket } from 'node:net';
import { unlessOpensshNeeded } from '../openssh/needed.ts';
import { attempt, ConnectFailure, type LoggedIn } from './attempt.ts';
import { firstLogin } from './auth/agent-list.ts';
import { type Login, prepareLogin } from './auth/login.ts';
import { withLostCredential } from './auth/lost-credential.ts';
import { connectError, isAgentRefusal, isDropped } from './connect-error.ts';
import { checkHostKey, type HostKeyCheck } from './host-keys/host-key.ts';
import { withRetries } from './retry.ts';
import { RETRY_MS, type SshTarget } from './target.ts';

/** Milliseconds after which a closed connection is destroyed. */
const DESTROY_AFTER_MS = 500;

/**
 * Connects to a host, checks its host key and logs in. Tries again when the host drops the connection, as sshd does when
 * many clients connect at once.
 * @throws PlayError of kind `unreachable` with why and next; the signal's reason when it aborts.
 */
export async function logIn(target: SshTarget, signal: AbortSignal | undefined): Promise<LoggedIn> {
  signal?.throwIfAborted();
  const [hostKey, login] = await Promise.all([
    checkHostKey(target),
    prepareLogin(target),
    firstLogin(target.agent),
  ]);
  const unsupported = { userKeys: login.unsupported, hostKeys: hostKey.unsupported };
  return unlessOpensshNeeded(target, unsupported, () => logInWith(target, hostKey, login, signal));
}

async function logInWith(
  target: SshTarget,
  hostKey: HostKeyCheck,
  login: Login,
  signal: AbortSignal | undefined,
): Promise<LoggedIn> {
  let [tries, hasRefusedToSign] = [0, false];
  try {
    const loggedIn = await withRetries(
      () => {
        tries += 1;
        return attempt(target, hostKey, login, signal);
      },
      {
        again: (failure) => {
          if (!(failure instanceof ConnectFailure) || hostKey.error()) return false;
          hasRefusedToSign ||= isAgentRefusal(failure);
          if (isAgentRefusal(failure)) return 'soon';
          return isDropped(failure) ? 'later' : false;
        },
        within: target.retryMs ?? RETRY_MS,
        signal,
      },
    );
    await hostKey.remember().catch((error: unknown) => {
      closeClient(loggedIn);
      throw error;
    });
    return loggedIn;
  } catch (error) {
    if (!(error instanceof ConnectFailure)) throw error;
    const failure = hostKey.error() ?? connectError(target, error, login, tries);
    throw failure.code === 'login-refused'
      ? await withLostCredential(failure, target, hasRefusedToSign)
      : failure;
  }
}

/** Ends a connection without waiting for the host. */
export function closeClient({ client, socket }: LoggedIn): void {
  client.end();
  // The disconnect message is sent; don't keep the process alive until the host has read it.
  if (socket instanceof Socket) socket.unref();
  setTimeout(() => client.destroy(), DESTROY_AFTER_MS).unref();
}
