// A shop behind the nginx of the manual, and a client that counts the failed requests.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ComposeWant } from '../../../lib/index.ts';
import { manual } from '../../support/manual.ts';
import { reportFigure } from '../support/figures.ts';
import { LAB, tsPlay } from '../support/lab.ts';
import { HERE, host, ids, names, play, project, put } from './host.ts';

export const healthcheck = { test: 'wget -qO- 127.0.0.1:8000', interval: '1s', retries: 5 };

/** Declares a test. */
export type Declare = (title: string, work: () => Promise<void>) => void;

/** The first block of the guide in this language. */
export const recipe = (language: string) =>
  manual('guide/compose.md', 'Set up the proxy').split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '';

export interface Shape {
  readonly app?: object;
  readonly proxy?: object;
  readonly job?: string;
  readonly more?: object;
  readonly nginx?: string;
  readonly want?: Partial<ComposeWant>;
}

export function shop(tag: string, { app, proxy, job = 'exit 0', more, nginx, want }: Shape = {}) {
  const image = `shop-nginx:${tag}`;
  const migrated = { migrate: { condition: 'service_completed_successfully' } };
  const services = {
    migrate: { image, command: ['sh', '-c', `sleep 1; ${job}`] },
    app: { image, healthcheck, restart: 'unless-stopped', depends_on: migrated, ...app },
    worker: { image, depends_on: migrated },
    proxy: {
      image: 'shop-nginx:1',
      command: 'nginx -c /etc/proxy.conf',
      ports: ['8081:80'],
      volumes: ['./nginx.conf:/etc/nginx/conf.d/default.conf'],
      depends_on: ['app'],
      ...proxy,
    },
    ...more,
  };
  return project(services, { rolling: ['app'], logins: [], ...want }).toSpliced(
    1,
    0,
    put('nginx.conf', nginx ?? recipe('nginx')),
  );
}

export interface Count {
  readonly sent: number;
  readonly failures: readonly string[];
}

/** @returns a count for each port */
export async function underLoad(work: () => Promise<unknown>, ports = [8081]): Promise<readonly Count[]> {
  const urls = ports.map((port) => `http://192.0.2.1${host().at(-1)}:${port}`);
  const client = [process.execPath, join(HERE, 'client.mjs'), ...urls];
  let onReady = (_pid: number) => {};
  const ready = new Promise<number>((resolve) => {
    onReady = resolve;
  });
  const ended = tsPlay(['lab', 'enter', '--name', LAB, '--', ...client], {
    onLine: (line) => line.startsWith('ready') && onReady(Number(line.split(' ')[1])),
  });
  const pid = await Promise.race([ready, ended.then(({ stderr }) => assert.fail(stderr))]);
  try {
    await sleep(1000);
    await work();
    await sleep(2000);
  } finally {
    process.kill(pid, 'SIGTERM');
  }
  return JSON.parse((await ended).stdout.trim().split('\n').at(-1) ?? '');
}

/** @param proxies the port of each proxy */
export async function withoutFailure(
  title: string,
  work: () => Promise<unknown>,
  proxies: Readonly<Record<string, number>> = { nginx: 8081 },
): Promise<void> {
  const counts = await underLoad(work, Object.values(proxies));
  const named = counts.map((count, at) => ({ ...count, name: Object.keys(proxies)[at] }));
  const figures = named.map(({ name, sent, failures }) => `${failures.length} of ${sent} behind ${name}`);
  reportFigure(`Failed requests, ${title}: ${figures.join(', ')}.`);
  assert.deepEqual(
    named.filter(({ sent, failures }) => sent <= 100 || failures.length > 0),
    [],
  );
}

/** Requires that a release fails, and leaves the running containers as they were. */
export async function rejected(tasks: ReturnType<typeof shop>, pattern: RegExp): Promise<void> {
  const before = await ids();
  const { exitCode, said, impact } = await play(tasks);
  assert.match(said, pattern);
  assert.deepEqual([exitCode, impact, await ids()], [2, 'none', before]);
  assert.match(await names(), /^myapp-app-\d (?:myapp-migrate-1 )?myapp-proxy-1 myapp-worker-1$/);
}
