import type { Client } from '@temporalio/client';
import { PlayError } from '../../../util/errors.ts';
import type { TemporalOptions } from '../options.ts';
import { inTime, type Server, STATUS, sdk, serverOf, statusOf, unusable } from '../sdk.ts';

/** A server that has answered. */
export interface Reached {
  readonly server: Server;
  readonly client: Client;
  close(): Promise<void>;
}

/** @throws PlayError `input` if the package, the server or the namespace is missing */
export async function reach(options: TemporalOptions): Promise<Reached> {
  const { Client, Connection } = sdk('client');
  const server = serverOf(options);
  const { address, namespace } = server;
  const { tls, apiKey, metadata } = server.connection;
  const connection = Connection.lazy({
    address,
    ...(tls !== undefined && { tls }),
    ...(apiKey !== undefined && { apiKey }),
    ...(metadata && { metadata }),
    // The callers know what to try again.
    interceptors: [],
    channelArgs: { 'grpc.max_reconnect_backoff_ms': 2000, 'grpc.max_receive_message_length': -1 },
  });
  try {
    await inTime(connection, () => connection.workflowService.describeNamespace({ namespace }));
  } catch (thrown) {
    // An account may be allowed to run workflows, but not to read the namespace.
    if (statusOf(thrown) !== STATUS.denied) {
      await connection.close();
      throw unusable(server, thrown);
    }
  }
  return { server, client: new Client({ connection, namespace }), close: () => connection.close() };
}

/** Calls `work` with a server, and then disconnects. */
export async function withServer<T>(
  options: TemporalOptions,
  work: (reached: Reached) => Promise<T>,
): Promise<T> {
  const reached = await reach(options);
  try {
    return await work(reached);
  } finally {
    await reached.close();
  }
}

/** Puts the server's address into the advice of an error. */
export function withAddress(error: PlayError, address: string): PlayError {
  return new PlayError({ ...error.toTrouble(), next: error.next?.replace('ADDRESS', address) });
}
