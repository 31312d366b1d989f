import type { Duplex } from 'node:stream';
import { orAborted } from '../../util/abort.ts';
import { type PlayError, unreachableError } from '../../util/errors.ts';
import { perRun } from '../../util/run-scope.ts';
import type { LoggedIn } from './attempt.ts';
import type { Hop, Via } from './hop.ts';
import { closeClient, logIn } from './log-in.ts';
import { dialCommand } from './proxy-command.ts';
import { endpoint, type SshTarget } from './target.ts';

/** Opens streams to the hosts behind a proxy. */
export interface Gateway {
  dial(address: string, port: number): Promise<Duplex>;
  /** The host behind it needs it no longer. The connection to a jump host ends with its last user. */
  release(): void;
}

/** A connection to a jump host, and the streams through it. */
interface Jump extends LoggedIn {
  readonly target: SshTarget;
  readonly streams: Set<Duplex>;
}

interface Shared {
  users: number;
  readonly opened: Promise<Jump>;
  readonly stop: AbortController;
}

/** SSH's code for a connection that the configuration of the jump host forbids. */
const PROHIBITED = 1;

/** The open connections to jump hosts, by everything that distinguishes them. */
const poolOfRun = perRun(() => new Map<string, Shared>());

/** Connects to what a host is reached through. All hosts behind one jump host share one connection to it. */
export async function openGateway(via: Via, signal: AbortSignal | undefined): Promise<Gateway> {
  if (via.kind === 'command') return { dial: () => dialCommand(via.command), release: () => {} };
  const pool = poolOfRun();
  const key = keyOf(via.hop);
  const forget = () => {
    if (pool.get(key) === shared) pool.delete(key);
  };
  const shared: Shared = pool.getOrInsertComputed(key, () => {
    const stop = new AbortController();
    const opened = open(via.hop, stop.signal, forget);
    // A later host tries again; those that wait now all get the error.
    opened.catch(forget);
    return { users: 0, stop, opened };
  });
  shared.users += 1;
  let isReleased = false;
  const release = () => {
    if (isReleased) return;
    isReleased = true;
    shared.users -= 1;
    if (shared.users > 0) return;
    forget();
    shared.stop.abort(new Error('no host needs the jump host any more'));
    shared.opened.then(closeClient, () => {});
  };
  try {
    const jump = await orAborted(shared.opened, signal);
    return { dial: (address, port) => forward(jump, address, port), release };
  } catch (error) {
    release();
    throw error;
  }
}

async function open({ target, via }: Hop, signal: AbortSignal, onLost: () => void): Promise<Jump> {
  const gateway = via && (await openGateway(via, signal));
  try {
    const loggedIn = await logIn(gateway ? { ...target, dial: gateway.dial } : target, signal);
    const streams = new Set<Duplex>();
    let cause: Error | undefined;
    loggedIn.client.on('error', (error) => {
      cause ??= error;
    });
    loggedIn.client.once('close', () => {
      onLost();
      gateway?.release();
      // Before the client closes the streams: otherwise the hosts themselves would seem to have closed them.
      const error = lostJump(target, cause);
      for (const stream of streams) stream.emit('error', error);
    });
    return { ...loggedIn, target, streams };
  } catch (error) {
    gateway?.release();
    throw error;
  }
}

/** What distinguishes a jump host. It has no secrets of its own, and those of keys print as `***`. */
function keyOf({ target, via }: Hop): string {
  return JSON.stringify([
    { ...target, settings: undefined, through: undefined },
    via?.kind === 'jump' ? keyOf(via.hop) : via,
  ]);
}

/** Opens a stream from the jump host to an address. */
function forward({ client, target, streams }: Jump, address: string, port: number): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    try {
      client.forwardOut('127.0.0.1', 0, address, port, (error, stream) => {
        if (error) return reject(refusal(target, { address, port }, error));
        streams.add(stream);
        // When the host closes its connection, the jump host closes only one direction, and keepalives stop.
        stream.once('end', () => stream.destroy());
        stream.once('close', () => streams.delete(stream));
        resolve(stream);
      });
    } catch (error) {
      reject(lostJump(target, error as Error));
    }
  });
}

function lostJump({ host }: SshTarget, cause: Error | undefined): PlayError {
  const isTimeout = cause !== undefined && /keepalive/i.test(cause.message);
  return unreachableError(`lost the connection to the jump host ${host}`, {
    why: isTimeout ? 'it did not answer several keepalives' : (cause?.message ?? 'it closed the connection'),
    next: `check the jump host, then run again: the next run skips tasks that are already done`,
    cause,
  });
}

/** The jump host did not open the stream. */
function refusal(
  jump: SshTarget,
  to: { readonly address: string; readonly port: number },
  error: Error & { readonly reason?: number },
): PlayError {
  const at = endpoint(to);
  if (error.reason === undefined) return lostJump(jump, error);
  const answer = error.message.replace(/^\(SSH\) Channel open failure: /, '');
  const isProhibited = error.reason === PROHIBITED;
  const trouble = isProhibited ? 'does not allow connections' : "can't connect";
  return unreachableError(`the jump host ${jump.host} ${trouble} to ${at}`, {
    code: isProhibited ? 'connection-settings' : undefined,
    why: answer,
    next: isProhibited
      ? `allow it in the sshd_config of ${jump.host}: AllowTcpForwarding and PermitOpen`
      : `check it on the jump host: ssh ${jump.host} nc -vz ${to.address} ${to.port}`,
    cause: error,
  });
}
