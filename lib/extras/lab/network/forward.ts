import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { pipeline } from 'node:stream/promises';
import type { LabEndpoint } from '../../../connection/lab/endpoint.ts';
import { labAddress } from '../../../connection/lab/names.ts';
import { asPlayError, inputError, messageOf } from '../../../util/errors.ts';
import type { Say } from '../say.ts';

const LOOPBACK = '127.0.0.1';

/** A port in a lab, and the port of this machine that leads to it. */
export interface Forwarding {
  readonly localPort: number;
  readonly host: string;
  readonly port: number;
}

/** Parses `[LOCAL_PORT:]HOST:PORT`. */
export function parseForwarding(text: string): Forwarding {
  const [, local, host = '', remote] = /^(?:(\d+):)?([^:]+):(\d+)$/.exec(text) ?? [];
  const [localPort, port] = [Number(local ?? remote), Number(remote)];
  if (labAddress(host) !== undefined && [localPort, port].every((each) => each >= 1 && each <= 65_535))
    return { localPort, host, port };
  throw inputError(`${JSON.stringify(text)} is not a port in a lab`, {
    next: 'write HOST:PORT or LOCAL_PORT:HOST:PORT, such as hadoop001:80 or 8080:192.0.2.200:80',
  });
}

/**
 * Relays loopback ports into a lab. If one port is not available, none stays open.
 * @returns the listening servers
 */
export async function forwardPorts(
  lab: Pick<LabEndpoint, 'dial'>,
  forwardings: readonly Forwarding[],
  say: Say,
): Promise<readonly Server[]> {
  const servers: Server[] = [];
  for (const forwarding of forwardings) {
    const { localPort, host, port } = forwarding;
    const server = createServer(
      { allowHalfOpen: true, noDelay: true },
      (client) => void relay(client, forwarding),
    );
    await once(server.listen(localPort, LOOPBACK), 'listening').catch((cause: unknown) => {
      for (const opened of servers) opened.close();
      throw inputError(`can't listen on ${LOOPBACK}:${localPort}`, {
        why: messageOf(cause),
        next: `choose another local port with LOCAL_PORT:${host}:${port}`,
      });
    });
    servers.push(server);
  }
  for (const { localPort, host, port } of forwardings) say(`${LOOPBACK}:${localPort} → ${host}:${port}`);
  return servers;

  async function relay(client: Socket, { host, port }: Forwarding): Promise<void> {
    client.on('error', () => client.destroy());
    try {
      const target = await lab.dial(host, port);
      // A reset is normal here, and the pipeline passes it on by closing both sides.
      await pipeline(client, target, client).catch(() => target.destroy());
    } catch (thrown) {
      const { what, why } = asPlayError(thrown, 'unreachable');
      say([what, why].filter(Boolean).join(': '));
      client.destroy();
    }
  }
}
