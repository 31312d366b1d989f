// Rolling releases mostly wait, so several hosts run their tests at the same time.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { lab, on } from '../support/lab.ts';
import { currentHost, HERE, removeProject } from './host.ts';
import { boot, installDocker } from './setup.ts';
import type { Declare } from './shop.ts';

const HOSTS = ['hadoop001', 'hadoop002', 'hadoop003', 'hadoop004'];

/** Selects tests by their title. Mocha's `--grep` would only hide the others. */
const SELECTED = new RegExp(process.env.TS_PLAY_ROLLING_TESTS ?? '');

/**
 * Gives the current `describe` hosts with Docker and the shop's images.
 * @returns a replacement for `it`: the first free host runs the test, and Mocha reports its outcome later
 */
export function sideBySide(prepare?: (hosts: readonly string[]) => Promise<unknown>): Declare {
  const waiting: (() => Promise<void>)[] = [];
  let workers: readonly Promise<void>[] = [];
  before(async () => {
    await boot(HOSTS.length);
    await installDocker(HOSTS);
    const images = readFileSync(join(HERE, 'nginx-image.sh'), 'utf8');
    await Promise.all(HOSTS.map((host) => on(host, images)));
    await prepare?.(HOSTS);
    workers = HOSTS.map((host) =>
      currentHost.run(host, async () => {
        for (let next = waiting.shift(); next; next = waiting.shift()) await next();
      }),
    );
  });
  after(async () => {
    waiting.length = 0;
    await Promise.all(workers);
    await lab('down');
  });
  return (title, work) => {
    if (!SELECTED.test(title)) return;
    const outcome = new Promise<() => Promise<void>>((resolve) => {
      waiting.push(async () => {
        const ended = work();
        // Mocha shows an error only after the last test.
        await ended.catch((error: unknown) => console.log(title, error));
        resolve(() => ended);
        await removeProject().catch(() => {});
      });
    });
    it(title, async () => (await outcome)());
  };
}
