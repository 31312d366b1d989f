import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { type Protocol, protocolOf, send } from './protocol.ts';

/** SSH_MSG_IGNORE without data (RFC 4253, section 11.2). */
const IGNORE = Buffer.from([2, 0, 0, 0, 0]);

/** Removes needless work from a connection. Call it in the same tick as the client's `connect`. */
export function tune(client: Client, socket: Duplex): void {
  const protocol = protocolOf(client);
  ignoreOtherHostKeys(protocol);
  joinWrites(protocol, socket);
}

/**
 * After the login, OpenSSH announces all keys of the host. ssh2 then lets it sign with each one and verifies the signatures.
 * We never use these keys, so this ignores them, like `UpdateHostKeys no`. The key of the connection is verified as always.
 */
function ignoreOtherHostKeys(protocol: Protocol): void {
  const { GLOBAL_REQUEST: onRequest } = protocol._handlers;
  protocol._handlers.GLOBAL_REQUEST = (own, name, wantsReply, data) => {
    if (name !== 'hostkeys-00@openssh.com' || wantsReply) onRequest(own, name, wantsReply, data);
    // Until its first session, sshd uses Nagle's algorithm. Without any answer it would wait 40 ms for a delayed ACK.
    else send(protocol, IGNORE);
  };
}

/** ssh2 writes the length, the content and the MAC of a message separately. With TCP_NODELAY these would be three packets. */
function joinWrites(protocol: Protocol, socket: Duplex): void {
  const { _onWrite: write } = protocol;
  protocol._onWrite = (data) => {
    if (socket.writableCorked === 0) {
      socket.cork();
      queueMicrotask(() => socket.uncork());
    }
    write(data);
  };
}
