import { once } from 'node:events';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { NodeSSH } from 'node-ssh';
import type { Algorithms, Client } from 'ssh2';
import { orAborted } from '../../util/abort.ts';
import { isError } from '../../util/errors.ts';
import { algorithmsOf } from './algorithms.ts';
import { parseCertificate } from './auth/certificate.ts';
import type { Login } from './auth/login.ts';
import type { HostKeyCheck } from './host-keys/host-key.ts';
import { certificateExchange } from './ssh2-internals/certificate-exchange.ts';
import { tune } from './ssh2-internals/tuning.ts';
import { allowCertificates } from './ssh2-internals/user-certificate.ts';
import { CONNECT_TIMEOUT_MS, KEEPALIVE_COUNT_MAX, KEEPALIVE_INTERVAL_MS, type SshTarget } from './target.ts';

/** The time limit is counted in ticks. A time in which the controller is blocked, as by decrypting a key, then costs only one. */
const TICKS = 50;

/** The stage that an attempt reached: TCP connect, SSH handshake with the host key, login. */
export type ConnectStage = 'dial' | 'handshake' | 'login';

/** Why one attempt to connect failed. */
export class ConnectFailure extends Error {
  readonly stage: ConnectStage;
  /** Whether the attempt reached its time limit. */
  readonly timedOut: boolean;
  override readonly cause: NodeJS.ErrnoException & { readonly level?: string };

  constructor(stage: ConnectStage, cause: unknown, timedOut: boolean) {
    const error = isError(cause) ? cause : new Error(String(cause));
    super(error.message);
    this.stage = stage;
    this.timedOut = timedOut;
    this.cause = error;
  }
}

/** A client that is logged in, and its socket. */
export interface LoggedIn {
  readonly client: Client;
  readonly socket: Duplex;
}

/**
 * Connects and logs in once, or rejects with a {@link ConnectFailure}, or with the reason of the signal.
 * The client has an `error` listener: without one, an `error` event would end the process.
 */
export async function attempt(
  target: SshTarget,
  hostKey: HostKeyCheck,
  login: Login,
  signal: AbortSignal | undefined,
): Promise<LoggedIn> {
  const algorithms = { ...algorithmsOf(target), serverHostKey: hostKey.algorithms } as Algorithms;
  const limit = new AbortController();
  let ticks = 0;
  const tickMs = (target.connectTimeoutMs ?? CONNECT_TIMEOUT_MS) / TICKS;
  const timer = setInterval(() => ++ticks === TICKS && limit.abort(), tickMs);
  const abandon = new AbortController();
  let stage: ConnectStage = 'dial';
  let destroy = () => {};
  try {
    return await orAborted(
      (async () => {
        const sock = await dial(target, abandon.signal);
        destroy = () => sock.destroy();
        if (abandon.signal.aborted) destroy();
        stage = 'handshake';
        const ssh = new NodeSSH();
        const certificates = hostKey.certificateAlgorithms.length > 0 ? certificateExchange() : undefined;
        const ready = ssh.connect({
          sock,
          host: target.address,
          username: target.user,
          // Only for forwarding: `authHandler` chooses the keys of the login.
          ...(target.forwardedAgent && { agent: target.forwardedAgent }),
          readyTimeout: 0,
          keepaliveInterval: target.keepaliveIntervalMs ?? KEEPALIVE_INTERVAL_MS,
          keepaliveCountMax: target.keepaliveCountMax ?? KEEPALIVE_COUNT_MAX,
          algorithms,
          hostVerifier: (key: Buffer) => {
            const isAccepted = hostKey.verify(key);
            const certificate = isAccepted && certificates ? parseCertificate(key) : undefined;
            if (certificate) certificates?.accept(certificate.key);
            return isAccepted;
          },
          authHandler: login.methods(hostKey.maySendPassword),
        });
        const client = ssh.connection;
        if (!client) throw new Error('the SSH library returned no connection');
        certificates?.offer(client, hostKey.certificateAlgorithms);
        if (login.hasCertificates) allowCertificates(client);
        tune(client, sock);
        client.on('error', () => {});
        client.once('handshake', () => {
          stage = 'login';
        });
        await ready;
        return { client, socket: sock };
      })(),
      signal,
      limit.signal,
    );
  } catch (error) {
    abandon.abort(error);
    destroy();
    signal?.throwIfAborted();
    throw new ConnectFailure(stage, error, limit.signal.aborted);
  } finally {
    clearInterval(timer);
  }
}

/**
 * Opens the byte stream to the target's sshd. When the signal aborts first, a stream that opens later is closed.
 */
function dial(target: SshTarget, signal: AbortSignal): Promise<Duplex> {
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
