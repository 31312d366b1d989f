// The hosts that answer during a recording: throwaway overlays of this machine, without a network. They need root.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import type { Case } from './case.ts';
import { type Answer, type Channel, payloadMarkIn, type Request } from './channel.ts';
import { realTime } from './controller.ts';

const BOOT = `mount -t tmpfs tmpfs /mnt; cd /mnt; mkdir -p upper/var/lib work root
# A whiteout hides this machine's labs, which may be running.
mknod upper/var/lib/ts-play c 0 0
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root; cd root
for folder in dev run tmp var/tmp var/cache root home srv; do mount -t tmpfs -o mode=755 tmpfs $folder; done
mkdir -m 1777 dev/shm run/lock; mkdir var/cache/apt; chmod 1777 tmp var/tmp; ln -s /proc/self/fd dev/fd
for name in null zero urandom; do touch dev/$name; mount --bind /dev/$name dev/$name; done
mount -t proc proc proc; mount --bind -o ro proc/sys proc/sys
touch dev/node; mount --bind -o ro "$3" dev/node
for folder in "\${@:4}"; do cp -R "$folder/." srv; done
pivot_root . mnt; cd /; umount -l /mnt
rm -rf /var/lib/ts-play* /etc/machine-id; echo "machine-$1" >/etc/machine-id; hostname "$1"
eval "$2" >&2; echo ready; read -r line`;
const ENV = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', HOME: '/root', USER: 'root' };
/** After this silence, a command counts as waiting for input. A payload must end, or pause. */
const SILENCE_MS = { command: 500, payload: 60_000 };

interface Command {
  readonly child: ChildProcessWithoutNullStreams;
  printed: { out: string; err: string; exit?: number | null };
}

/** Lets this process count as idle while the child runs. */
function detach(child: ChildProcessWithoutNullStreams): void {
  child.unref();
  for (const stream of child.stdio) if (stream instanceof Socket) stream.unref();
}

export class Sandbox {
  readonly #case: Case;
  readonly #hosts = new Map<string, Promise<ChildProcessWithoutNullStreams>>();
  readonly #commands = new Map<Channel, Command>();

  constructor(recorded: Case) {
    this.#case = recorded;
  }

  async answer({ channel, command, stdin, end }: Request): Promise<Answer> {
    if (command !== undefined) this.#commands.set(channel, await this.#start(channel.host, command));
    const running = this.#commands.get(channel);
    if (running === undefined) return {};
    running.child.stdin.write(stdin);
    if (end !== undefined) running.child.stdin.end();
    const mark = payloadMarkIn(stdin.toString());
    const last = new RegExp(mark ? `${mark} (over.*|begin pause.*)\n$` : `<${channel.mark}>\\d+\n$`);
    const { printed } = running;
    const deadline = realTime.now() + SILENCE_MS[mark ? 'payload' : 'command'];
    const isComplete = () => end === undefined && last.test(printed.out) && last.test(printed.err);
    while (printed.exit === undefined && !isComplete() && realTime.now() < deadline)
      await new Promise((resolve) => realTime.setTimeout(resolve, 5));
    running.printed = { out: '', err: '' };
    return end === 'abort' ? {} : printed;
  }

  async close(): Promise<void> {
    for (const host of this.#hosts.values()) (await host).stdin.end();
  }

  async #start(host: string, command: string): Promise<Command> {
    const { pid } = await this.#hosts.getOrInsertComputed(host, () => this.#boot(host));
    const init = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
    const words = ['-t', init, '-m', '-n', '-p', '-u', '-i', '/bin/sh', '-c', command];
    const child = spawn('nsenter', words, { env: ENV, detached: true });
    const running: Command = { child, printed: { out: '', err: '' } };
    detach(child);
    child.stdin.on('error', () => {});
    for (const [name, stream] of [
      ['out', child.stdout],
      ['err', child.stderr],
    ] as const)
      stream.on('data', (chunk: Buffer) => {
        running.printed[name] += chunk.toString('latin1');
      });
    child.on('close', (code) => {
      running.printed.exit = code;
    });
    return running;
  }

  async #boot(host: string): Promise<ChildProcessWithoutNullStreams> {
    const { given = '', files = [] } = this.#case;
    const words = [
      '-mnpuif',
      '--kill-child',
      'bash',
      '-ec',
      BOOT,
      'bash',
      host,
      given,
      process.execPath,
      ...files,
    ];
    const child = spawn('unshare', words, { env: ENV });
    child.stderr.on('data', (chunk: Buffer) => process.stderr.write(chunk));
    const [first] = await Promise.race([once(child.stdout, 'data'), once(child, 'close')]);
    if (String(first) !== 'ready\n')
      throw new Error(`the sandbox needs root, and its setup has ended with ${first}`);
    detach(child);
    return child;
  }
}
