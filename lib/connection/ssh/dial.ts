import { once } from 'node:events';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { orAborted } from '../abort.ts';
import type { SshTarget } from './target.ts';

/**
 * Opens the byte stream to the target's sshd. When the signal aborts first, a stream that opens later is closed.
 */
export function dial(target: SshTarget, signal: AbortSignal): Promise<Duplex> {
  if (!target.dial) return dialTcp(target, signal);
  const dialled = target.dial(target.address, target.port);
  return orAborted(dialled, signal).catch((error: unknown) => {
    dialled.then(
      (late) => late.destroy(),
      () => {},
    );
    throw error;
  });
}

/** TCP with TCP_NODELAY: with Nagle's algorithm every command would wait 40 ms for a delayed ACK. */
async function dialTcp(
  { address: host, port, addressFamily }: SshTarget,
  signal: AbortSignal,
): Promise<Duplex> {
  const socket = connect({ host, port, family: addressFamily ?? 0, noDelay: true });
  try {
    await orAborted(once(socket, 'connect'), signal);
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}
