import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { existingLab } from '../../../../lib/extras/lab/description.ts';
import { LAB } from '../../support/lab.ts';

/** Seconds after which a program ends by itself, in case the spec has died. */
const AT_MOST = 1800;
/** Seconds that a program gets for its shutdown. */
const GRACE = 60;

/** A program in the lab's network, which is started again after a failure, as by systemd. Its output goes to `log` in its folder. */
export class Service {
  failures = 0;
  #child: ChildProcess | undefined;
  #isStopped = false;
  readonly #ended: Promise<void>;

  constructor(argv: readonly string[], folder: string, env: Readonly<Record<string, string>>) {
    this.#ended = this.#supervise(argv, folder, env);
  }

  async #supervise(argv: readonly string[], cwd: string, env: Readonly<Record<string, string>>) {
    const { paths } = await existingLab(LAB);
    const limit = ['timeout', '--foreground', `--kill-after=${GRACE}`, String(AT_MOST)];
    const log = openSync(join(cwd, 'log'), 'a');
    while (!this.#isStopped) {
      this.#child = spawn('ip', ['netns', 'exec', paths.controllerNamespace, ...limit, ...argv], {
        cwd,
        // The kernel shares the CPU between sessions: in the spec's own, the programs would starve beside a lab.
        detached: true,
        env: { ...process.env, ...env },
        stdio: ['ignore', log, log],
      });
      const [code] = await once(this.#child, 'close');
      if (code === 0 || this.#isStopped) break;
      this.failures += 1;
      await sleep(1000);
    }
    closeSync(log);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#child?.kill('SIGTERM');
    return this.#ended;
  }
}
