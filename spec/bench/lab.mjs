// The benchmark's labs, created with the command line.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execute } from './execute.mjs';

/** The folder of the project. */
export const root = fileURLToPath(new URL('../..', import.meta.url));
const cli = join(root, 'lib', 'bin.mjs');

/** Runs ts-play. */
export function tsPlay(args, options) {
  return execute(process.execPath, [cli, ...args], { cwd: root, ...options });
}

export const names = ['hadoop001', 'hadoop002', 'hadoop003'];

/** A lab of three brokers, or of one host with some packages. */
export class Lab {
  #up = false;

  #packages;

  constructor(name, temp, packages = '') {
    this.#packages = packages;
    this.name = name;
    this.sshConfig = `/var/lib/ts-play/labs/${name}/ssh_config`;
    this.elapsed = join(temp, `${name}.elapsed`);
  }

  async up() {
    if (this.#up) return;
    // A lab of an earlier benchmark would distort the result.
    await this.down();
    this.#up = true;
    const hosts = this.#packages
      ? ['--hosts', '1', '--packages', this.#packages]
      : ['--profile', 'inventory/lab.profile.yml'];
    await tsPlay(['lab', 'up', '--name', this.name, ...hosts], {
      seconds: 900,
    });
    if (!this.#packages) await Promise.all(names.map((host) => this.#booted(host)));
  }

  /** Three new hosts. */
  async fresh() {
    this.#up = false;
    await this.up();
  }

  async down() {
    await tsPlay(['lab', 'down', '--name', this.name], { always: true, seconds: 300 });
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
    return tsPlay(['lab', 'delay', '--name', this.name, String(milliseconds)]);
  }

  exec(host, command, seconds = 60) {
    return tsPlay(['lab', 'exec', '--name', this.name, host, '--', 'sh', '-c', command], { seconds });
  }

  /** Runs a command on the lab's network. `ms` is the time of the command, without entering the network. */
  async enter(argv, options) {
    const timed = 's=$(date +%s%N); "$@"; c=$?; echo $(($(date +%s%N) - s)) >"$ELAPSED"; exit $c';
    const result = await tsPlay(
      ['lab', 'enter', '--name', this.name, '--', 'sh', '-c', timed, 'sh', ...argv],
      {
        ...options,
        env: { ...options?.env, ELAPSED: this.elapsed },
      },
    );
    return { ...result, ms: Number(await readFile(this.elapsed, 'utf8')) / 1e6 };
  }
}
