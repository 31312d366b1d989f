import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../lib/util/package.ts';
import { NO_SERVER, Server, temporalProgram } from '../../extras/temporal/support/server.ts';
import type { Ended } from '../support/lab.ts';
import { IN_LAB } from '../support/project.ts';
import { Workstation } from './workstation.ts';

/** For each task queue, the hosts that its worker cannot reach. Only hadoop001 is in the zone `dmz`. */
const BLOCKED = { 'ts-play': 'hadoop001', dmz: '* !hadoop001' };

/** Has the effect of a firewall: nothing listens on port 9 of the lab's hosts. */
const block = (machine: Workstation, hosts: string) =>
  machine.ok(`mkdir -p ~/.ssh; printf 'Host ${hosts}\\n  Port 9\\n' >~/.ssh/config`);

/** A worker with its own home directory and its own copy of the project. */
class Worker {
  readonly machine = new Workstation();
  #ended: Promise<Ended> | undefined;
  #kill: ((signal: NodeJS.Signals) => void) | undefined;

  async restart(options: string): Promise<void> {
    await this.stop();
    await new Promise<void>((resolve, reject) => {
      this.#ended = this.machine.shell(`exec ts-play worker ${options}`, {
        onLine: (line, kill) => {
          this.#kill = kill;
          if (line.includes('is ready')) resolve();
        },
      });
      this.#ended.then(({ stderr }) => reject(new Error(stderr)), reject);
    });
  }

  async stop(): Promise<void> {
    this.#kill?.('SIGTERM');
    await this.#ended;
  }
}

/** A Temporal server in the lab's network, and the workers of two zones. The operator can reach no host. */
export class Zones {
  readonly #operator: Workstation;
  readonly #server: Server;
  readonly #workers = Object.entries(BLOCKED).map(([queue, blocked]) => ({
    queue,
    blocked,
    worker: new Worker(),
  }));

  constructor(operator: Workstation) {
    const program = join(operator.directory, '../temporal');
    const script = `#!/bin/sh\nexec ${IN_LAB.join(' ')} ${temporalProgram() ?? assert.fail(NO_SERVER)} "$@"\n`;
    writeFileSync(program, script, { mode: 0o755 });
    this.#operator = operator;
    this.#server = new Server(program, `${program}.db`);
  }

  get option(): string {
    return `--temporal ${this.#server.address}`;
  }

  async start(): Promise<void> {
    await this.#operator.ok(`ln -s ${packageRoot}/node_modules/@temporalio ~/node_modules`);
    await block(this.#operator, '*');
    for (const { worker, blocked } of this.#workers) await block(worker.machine, blocked);
    await this.#server.start();
  }

  /** Gives the workers the operator's current project. */
  async update(): Promise<void> {
    for (const { worker } of this.#workers) await worker.machine.copyFrom(this.#operator);
  }

  async restartWorkers(): Promise<void> {
    await Promise.all(
      this.#workers.map(({ queue, worker }) => worker.restart(`${this.option} --queue ${queue}`)),
    );
  }

  async end(): Promise<void> {
    await Promise.all(this.#workers.map(({ worker }) => worker.stop()));
    for (const { worker } of this.#workers) worker.machine.dispose();
    await this.#server.kill();
    await this.#operator.ok('rm -f ~/.ssh/config');
  }
}
