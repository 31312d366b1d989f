// The benchmark's labs, created with the command line.

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { execute } from './execute.mjs';

const project = fileURLToPath(new URL('../..', import.meta.url));

/** The clone whose ts-play runs: this project, except during `withClone`. */
export let root = project;

/** Calls `run` with another clone as `root`. Labs are still managed by this project's version. */
export async function withClone(clone, run) {
  root = clone;
  try {
    return await run();
  } finally {
    root = project;
  }
}

/** Runs ts-play. Its options are those of `execute`, and `clone` for another checkout, and `nodeOptions`. */
export function tsPlay(args, options) {
  const { clone = root, nodeOptions = [] } = options ?? {};
  return execute(process.execPath, [...nodeOptions, join(clone, 'lib/bin.mjs'), ...args], {
    cwd: clone,
    ...options,
  });
}

function labCommand(args, options) {
  return tsPlay(['lab', ...args], { ...options, clone: project });
}

export const names = ['hadoop001', 'hadoop002', 'hadoop003'];

/** A lab of three brokers, or of other hosts. */
export class Lab {
  #up = false;

  #hosts;

  /** @param {string} name @param {string} temp @param {string[]} [hosts] the options of `lab up` for hosts without brokers */
  constructor(name, temp, hosts) {
    this.#hosts = hosts;
    this.name = name;
    this.folder = `/var/lib/ts-play/labs/${name}`;
    this.sshConfig = join(this.folder, 'ssh_config');
    this.elapsed = join(temp, `${name}.elapsed`);
  }

  async up() {
    if (this.#up) return;
    // A lab of an earlier benchmark would distort the result.
    await this.down();
    this.#up = true;
    const hosts = this.#hosts ?? ['--profile', 'inventory/lab.profile.yml'];
    await labCommand(['up', '--name', this.name, ...hosts], {
      seconds: 900,
    });
    if (!this.#hosts) await Promise.all(names.map((host) => this.#booted(host)));
  }

  /** Calls `setUp` on new hosts, unless this benchmark or one with `--keep` has done so. @returns the result of that call */
  async setUpOnce(setUp) {
    // Deleted together with the lab.
    const file = join(this.folder, 'bench-set-up.1.json');
    this.#up = existsSync(file) && (await this.exec(names[0], 'true').then(Boolean, () => false));
    if (this.#up) await this.delay(0);
    else {
      await this.up();
      await writeFile(file, JSON.stringify(await setUp()));
    }
    return JSON.parse(await readFile(file, 'utf8'));
  }

  /** Listens on a port of the controller that leads to a host's sshd, with the lab's delay. @returns the lines for ssh_config */
  async relay(host) {
    const { labEndpoint } = await import(join(root, 'dist/lib/connection/lab/endpoint.js'));
    const server = createServer({ noDelay: true }, async (client) => {
      pipeline(client, await labEndpoint(this.name).dial(host, 22), client, () => {});
    });
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    return `Host ${host}\nHostName 127.0.0.1\nPort ${server.address().port}\nHostKeyAlias ${host}\nHost *\n`;
  }

  /** Three new hosts. */
  async fresh() {
    this.#up = false;
    await this.up();
  }

  async down() {
    await labCommand(['down', '--name', this.name], { always: true, seconds: 300 });
    this.#up = false;
  }

  /**
   * Waits until a host has finished its boot. The start of its units must not be part of the measurement, and a broker
   * that is stopped during its first boot may never boot again.
   */
  #booted(host) {
    const wait = 'timeout 300 systemctl is-system-running --wait; timeout 300 rabbitmqctl -q await_startup';
    return this.exec(host, wait, 600);
  }

  delay(milliseconds) {
    return labCommand(['delay', '--name', this.name, String(milliseconds)]);
  }

  exec(host, command, seconds = 60) {
    return labCommand(['exec', '--name', this.name, host, '--', 'sh', '-c', command], { seconds });
  }

  /** Runs a command on the lab's network. `ms` is the time of the command, without entering the network. */
  async enter(argv, options) {
    const timed = 's=$(date +%s%N); "$@"; c=$?; echo $(($(date +%s%N) - s)) >"$ELAPSED"; exit $c';
    const result = await labCommand(['enter', '--name', this.name, '--', 'sh', '-c', timed, 'sh', ...argv], {
      ...options,
      env: { ...options?.env, ELAPSED: this.elapsed },
    });
    return { ...result, ms: Number(await readFile(this.elapsed, 'utf8')) / 1e6 };
  }
}
