// @ts-check
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** @import { Report, Request } from './worker.mjs' */

const WORKER = fileURLToPath(new URL('worker.mjs', import.meta.url));

/** Sends requests to a worker process, which it starts on demand. */
export class Tester {
  /** @type {import('node:child_process').ChildProcess | undefined} */
  #child;
  #wrapper;
  #stderr = '';

  /** @param {readonly string[]} wrapper the command of the sandbox */
  constructor(wrapper) {
    this.#wrapper = wrapper;
  }

  /**
   * @param {Request} request
   * @param {number} timeoutMs
   * @returns {Promise<Report>}
   */
  run(request, timeoutMs) {
    if (!this.#child?.connected) this.#child = this.#start();
    const child = this.#child;
    return new Promise((resolve) => {
      const finish = (/** @type {Report} */ report) => {
        clearTimeout(timer);
        child.off('message', finish).off('close', onClose);
        if (report.status === 'aborted') this.stop();
        resolve(report);
      };
      const abort = (/** @type {string} */ reason) =>
        finish({ status: 'aborted', reason, ms: 0, tests: [], sharedHits: [], staticHits: [] });
      const onClose = () => abort(`the test process ended: ${this.#stderr.trim()}`);
      const timer = setTimeout(() => abort('the spec timed out'), timeoutMs);
      child.on('message', finish).on('close', onClose).send(request);
    });
  }

  stop() {
    this.#child?.kill('SIGKILL');
    this.#child = undefined;
  }

  #start() {
    const [program = '', ...args] = [...this.#wrapper, process.execPath, WORKER];
    const env = {
      ...process.env,
      TS_PLAY_JOURNAL: 'false',
      TS_PLAY_UNDO: 'false',
      TS_PLAY_TEST_TIER: 'quick',
    };
    const child = spawn(program, args, { env, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    const remember = (/** @type {unknown} */ output) => {
      this.#stderr = `${this.#stderr}${output}`.slice(-2000);
    };
    this.#stderr = '';
    child.on('error', remember).stderr?.on('data', remember);
    return child;
  }
}
