import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hostAddress } from '../../../lib/connection/lab/names.ts';
import { until } from '../../support/polling.ts';
import { ADMIN_CURL, FRONT_PORT, VIP } from './cluster.ts';
import { LAB, on, tsPlay } from './lab.ts';

type Arguments = Readonly<Record<string, string | number>>;

export const QUORUM: Arguments = { 'x-queue-type': 'quorum' };
/** Mirrored before RabbitMQ 4.0, by the lab's policy. */
export const CLASSIC: Arguments = { 'x-queue-type': 'classic' };

/** Calls the management API of a broker for the virtual host `/`. @param what as in `queues` */
export function api(
  host: string,
  method: string,
  what: string,
  name: string,
  body?: object,
): Promise<string> {
  const data = body === undefined ? '' : `-H content-type:application/json -d '${JSON.stringify(body)}'`;
  return on(
    host,
    `${ADMIN_CURL} -sSf -X ${method} ${data} http://${hostAddress(host)}:15672/api/${what}/%2F/${name}`,
  );
}

/** Declares a queue, and `NAME.dead` for its dead letters, which `host` leads. With `ttl` in the name, its messages expire. */
export async function declarePair(
  name: string,
  source: Arguments,
  target: Arguments,
  host: string,
): Promise<void> {
  const dead = `${name}.dead`;
  await api(host, 'PUT', 'queues', dead, { durable: true, arguments: target });
  const route = { 'x-dead-letter-exchange': 'amq.direct', 'x-dead-letter-routing-key': dead };
  await api(host, 'POST', 'bindings', `e/amq.direct/q/${dead}`, { routing_key: dead });
  const ttl = name.includes('ttl') ? { 'x-message-ttl': 500 } : {};
  await api('hadoop002', 'PUT', 'queues', name, {
    durable: true,
    arguments: { ...source, ...route, ...ttl },
  });
}

export async function deletePairs(names: readonly string[]): Promise<void> {
  for (const name of names.flatMap((each) => [each, `${each}.dead`]))
    await api('hadoop001', 'DELETE', 'queues', name);
}

export interface DeadLetterReport {
  readonly confirmed: number;
  /** By source: confirmed messages that never arrived as dead letters. */
  readonly lost: Readonly<Record<string, number>>;
}

/** Keeps dead letters of these pairs on their way for as long as the work takes. */
export async function withDeadLetters(
  names: readonly string[],
  work: () => Promise<unknown>,
  [address, port]: readonly [string, number] = [VIP, FRONT_PORT],
): Promise<DeadLetterReport> {
  const folder = mkdtempSync(join(tmpdir(), 'ts-play-dead-'));
  const file = join(folder, 'working');
  writeFileSync(file, '');
  const script = new URL('./dead-letter-client.ts', import.meta.url).pathname;
  let isWorking = false;
  const client = tsPlay(
    ['lab', 'enter', '--name', LAB, '--', process.execPath, script, address, String(port), file, ...names],
    {
      stdin: 'lab-admin-password',
      onLine() {
        isWorking = true;
      },
    },
  );
  try {
    await until(
      () => isWorking,
      Boolean,
      120,
      () => 'the client gets no confirms',
    );
    await work();
  } finally {
    rmSync(folder, { recursive: true });
  }
  const { code, stdout, stderr } = await client;
  if (code !== 0) throw new Error(`the client ended with ${code}: ${stdout}${stderr}`);
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as DeadLetterReport;
}
