import { createRequire } from 'node:module';
import type { Client } from '@temporalio/client';
import type { NativeConnectionOptions } from '@temporalio/worker';
import { codeOf, inputError, messageOf, type PlayError } from '../../util/errors.ts';
import type { TemporalOptions } from './options.ts';

interface Packages {
  readonly activity: typeof import('@temporalio/activity');
  readonly client: typeof import('@temporalio/client');
  readonly envconfig: typeof import('@temporalio/envconfig');
  readonly worker: typeof import('@temporalio/worker');
}

const INSTALL = ['activity', 'client', 'envconfig', 'worker', 'workflow'].map(
  (name) => `@temporalio/${name}`,
);
/** How long the server may take to answer a call, in milliseconds. */
const CALL_MS = 10_000;

/** Calls the server with a time limit in milliseconds. */
export function inTime<T>(
  on: Pick<Client, 'withDeadline'>,
  call: () => Promise<T>,
  ms = CALL_MS,
): Promise<T> {
  return on.withDeadline(Date.now() + ms, call);
}

/** Loads a package of Temporal's SDK, which is optional. @throws PlayError `input` if it is not installed */
export function sdk<Name extends keyof Packages>(name: Name): Packages[Name] {
  const require = createRequire(import.meta.url);
  try {
    require.resolve(`@temporalio/${name}`);
  } catch (thrown) {
    if (codeOf(thrown) !== 'MODULE_NOT_FOUND') throw thrown;
    throw inputError(`runs on Temporal need the package @temporalio/${name}, which is not installed`, {
      next: `install the SDK beside ts-play: npm install ${INSTALL.join(' ')}`,
    });
  }
  return require(`@temporalio/${name}`);
}

/** How to reach a server. */
export interface Server {
  readonly address: string;
  readonly namespace: string;
  readonly connection: NativeConnectionOptions;
}

/** The options override Temporal's variables of the environment, which override its profile. @throws PlayError `input` */
export function serverOf({ address: given, namespace }: TemporalOptions): Server {
  const { loadClientConnectConfig } = sdk('envconfig');
  let config: ReturnType<typeof loadClientConnectConfig>;
  try {
    config = loadClientConnectConfig();
  } catch (thrown) {
    throw inputError("Temporal's configuration can't be read", {
      why: messageOf(thrown),
      next: 'correct the variables TEMPORAL_… or the file temporal.toml',
    });
  }
  const address = given ?? config.connectionOptions.address ?? 'localhost:7233';
  if (!/^([\w.-]+|\[[\da-f:.]+\])(:\d{1,5})?$/i.test(address))
    throw inputError('the address of Temporal must be HOST:PORT', { next: '--temporal 127.0.0.1:7233' });
  return {
    address,
    namespace: namespace ?? config.namespace ?? 'default',
    connection: { ...config.connectionOptions, address },
  };
}

/** The codes of gRPC that tell errors apart. */
export const STATUS = { timedOut: 4, notFound: 5, denied: 7, unauthenticated: 16 } as const;

/** The code of gRPC in an error or in its cause. */
export function statusOf(thrown: unknown): unknown {
  return codeOf(thrown) ?? (thrown instanceof Error && thrown.cause ? statusOf(thrown.cause) : undefined);
}

/** The error for a first call that has failed. */
export function unusable({ address, namespace }: Server, thrown: unknown): PlayError {
  const status = statusOf(thrown);
  if (status === STATUS.notFound)
    return inputError(`Temporal at ${address} has no namespace "${namespace}"`, {
      next: `name another one with TEMPORAL_NAMESPACE, or make it: temporal operator namespace create --address ${address} --namespace ${namespace}`,
    });
  const why = messageOf(thrown);
  if (status === STATUS.denied || status === STATUS.unauthenticated)
    return inputError(`Temporal at ${address} rejects this client`, {
      why,
      next: 'set TEMPORAL_API_KEY, or TEMPORAL_TLS_CLIENT_CERT_PATH and TEMPORAL_TLS_CLIENT_KEY_PATH',
    });
  return inputError(`can't reach a Temporal server at ${address}`, {
    why,
    next: 'check the address and TEMPORAL_TLS, or start a development server: temporal server start-dev',
  });
}
