// Decides whether an operation loses messages or stalls clients. spec/hosts/cluster/controls.ts shows that it can fail.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { FRONT_PORT, VIP } from '../cluster.ts';
import { IN_LAB } from '../project.ts';
import type { Answer, ClientSettings, QueueReport, Request, Results } from './model.ts';

const DEFAULTS: ClientSettings = {
  urls: [`amqp://admin@${VIP}:${FRONT_PORT}`],
  password: 'lab-admin-password',
  pause: 100,
  startWithin: 60,
  maxWait: 20,
};

/**
 * Publishes numbered messages through the virtual IP before, during and after the work: to a queue with a consumer, and to a parked
 * queue of each replicated type, which is read only at the end. Fails if a confirmed message is missing, or if a queue goes without
 * a confirm for more than `maxWait`.
 * @param work can call `confirms` to wait for a new confirm from every queue
 * @returns the report about the queue with the consumer
 */
export async function underLoad(
  work: (confirms: () => Promise<void>) => Promise<unknown>,
  options: Partial<ClientSettings> = {},
): Promise<QueueReport> {
  const settings = { ...DEFAULTS, ...options };
  const { ask, end } = startClients();
  const confirms = async () => void (await ask('confirms'));
  try {
    await ask({ start: settings });
    await confirms();
    await work(confirms);
    await confirms();
    return judge(await ask('finish'), settings.maxWait);
  } catch (error) {
    // A failed clean-up must not hide the first error.
    await ask('abort').catch(() => {});
    throw error;
  } finally {
    end();
  }
}

/** Like {@link underLoad}, with the application of prove.ts as well. */
export const underApplication: typeof underLoad = (work, options) =>
  underLoad(work, { hasApplication: true, ...options });

/** Requires that a new client can publish and consume through the virtual IP. */
export async function assertServesClient(options: Partial<ClientSettings> = {}): Promise<void> {
  await underLoad(async () => {}, { parked: [], startWithin: 2, ...options });
}

function judge({ reports, application }: Results, maxWait: number): QueueReport {
  const problems: string[] = [];
  for (const { queue, confirmed, lost, reconnects, longestWait } of reports) {
    const wait = `${longestWait.toFixed(1)} s`;
    console.log(`      ${queue}: ${confirmed} confirmed, ${reconnects} reconnects, longest wait ${wait}`);
    if (lost.length > 0)
      problems.push(
        `${queue} lost ${lost.length} of ${confirmed} messages, from ${lost[0]} to ${lost.at(-1)}`,
      );
    if (longestWait > maxWait) problems.push(`${queue} waited ${wait} for a confirm, more than ${maxWait} s`);
  }
  for (const { kind, confirmed, lost, delay = 0 } of application) {
    const late = `${(delay / 1000).toFixed(1)} s`;
    console.log(`      application, ${kind}: ${confirmed} confirmed, longest delay ${late}`);
    if (lost > 0) problems.push(`the application's ${kind} queue lost ${lost} of ${confirmed} messages`);
    if (delay > maxWait * 1000)
      problems.push(`the application's ${kind} queue delivered a message ${late} late`);
  }
  assert.ok(problems.length === 0, problems.join('\n'));
  return reports[0] ?? assert.fail('no client has run');
}

function startClients() {
  const [program = '', ...args] = [
    ...IN_LAB,
    process.execPath,
    fileURLToPath(new URL('./main.ts', import.meta.url)),
  ];
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'], timeout: 3_600_000 });
  const ended = once(child, 'exit').then(([code, signal]) => [
    { error: `the clients ended with ${code ?? signal}` },
  ]);
  async function ask(request: Request): Promise<Results> {
    if (child.connected) child.send(request);
    const answer: Answer = (await Promise.race([once(child, 'message'), ended]))[0];
    return 'error' in answer ? assert.fail(answer.error) : answer;
  }
  return { ask, end: () => void child.kill() };
}
