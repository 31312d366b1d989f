import type { Client } from 'ssh2';

type OnRequest = (protocol: unknown, name: string, wantsReply: boolean, data: unknown) => void;

/** A part of the inside of ssh2. */
interface Inside {
  readonly _protocol: { readonly _handlers: { GLOBAL_REQUEST: OnRequest } };
}

/**
 * After the login, OpenSSH announces all keys of the host. ssh2 then lets it sign with each one and verifies the signatures,
 * which delays the first command. We never use these keys, so this ignores them, like `UpdateHostKeys no`. The key of the
 * connection is verified as always. Call it in the same tick as the client's `connect`.
 */
export function ignoreOtherHostKeys(client: Client): void {
  const handlers = (client as unknown as Inside)._protocol._handlers;
  const { GLOBAL_REQUEST: onRequest } = handlers;
  handlers.GLOBAL_REQUEST = (protocol, name, wantsReply, data) => {
    if (name !== 'hostkeys-00@openssh.com' || wantsReply) onRequest(protocol, name, wantsReply, data);
  };
}
