import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { connectSsh } from '../../../lib/connection/ssh.ts';
import type { Connection, Script } from '../../../lib/index.ts';
import { capture } from '../../../lib/testing/index.ts';
import { waitAtMost } from '../../support/polling.ts';
import { FRONT_PORT, VIP } from '../support/cluster.ts';
import { ADDRESS, ensureDisk, HOST, VM_CACHE } from './image.ts';

/** A running virtual machine. Its ports are on 127.0.0.1. */
export interface Machine {
  /** Has its keys. */
  readonly folder: string;
  readonly sshPort: number;
  /** Leads to the proxy on the virtual IP. */
  readonly frontPort: number;
}

/** How long a login or a boot may take, in seconds. */
export const PATIENCE = 1800;

const CONSOLE = join(VM_CACHE, 'console.log');

/** Under nested virtualization, `/dev/kvm` can exist although no guest boots with it. */
const HAS_KVM = existsSync('/dev/kvm') && process.env['TS_PLAY_TEST_KVM'] !== 'false';

/** Without KVM the machine's clock counts instructions, so that none of its time limits expires because this machine is busy. */
const ACCELERATOR = HAS_KVM ? ['-accel', 'kvm'] : ['-accel', 'tcg', '-icount', 'shift=1'];

/**
 * The kernel has a driver for NVMe, so it needs no initrd. On busy cores, its watchdogs would take a pause for a hang.
 * With random addresses, QEMU would translate a program again at each start.
 */
const KERNEL_OPTIONS =
  `root=/dev/nvme0n1 rw console=ttyS0 quiet systemd.show_status=1 net.ifnames=0 security=selinux enforcing=1
nowatchdog nosoftlockup no_timer_check tsc=reliable rcupdate.rcu_cpu_stall_suppress=1 nvme_core.io_timeout=600
systemd.service_watchdogs=0 mitigations=off cryptomgr.notests init_on_alloc=0 norandmaps`.replaceAll(
    '\n',
    ' ',
  );

/** Boots a machine that can reach nothing outside, and whose changes to the disk end with it. */
export async function boot(): Promise<Machine & { stop(): Promise<void> }> {
  const folder = await ensureDisk();
  const [sshPort, frontPort] = await Promise.all([freePort(), freePort()]);
  const forwards = [`${sshPort}-${ADDRESS}:22`, `${frontPort}-${VIP}:${FRONT_PORT}`];
  // setpriv ends QEMU when this process dies.
  const qemu = spawn(
    'setpriv',
    [
      ['--pdeathsig', 'KILL', 'qemu-system-x86_64', ...ACCELERATOR, '-m', '1536'],
      ['-nodefaults', '-display', 'none', '-serial', `file:${CONSOLE}`, '-device', 'virtio-rng-pci'],
      ['-kernel', join(folder, 'kernel'), '-append', KERNEL_OPTIONS],
      ['-drive', `if=none,id=disk,format=raw,snapshot=on,file=${join(folder, 'disk')}`],
      ['-device', 'nvme,drive=disk,serial=disk', '-device', 'virtio-net-pci,netdev=net,romfile='],
      ['-netdev', `user,id=net,restrict=on,net=192.0.2.0/24${forwards.map(forward).join('')}`],
    ].flat(),
    { stdio: ['ignore', 'inherit', 'inherit'] },
  );
  const ended = once(qemu, 'close');
  const stop = async () => {
    qemu.kill('SIGKILL');
    await ended;
  };
  const machine = { folder, sshPort, frontPort, stop };
  const trouble = await waitAtMost(
    () => logIn(machine, 120).then((connection) => connection.close(), String),
    (error) => !error || qemu.exitCode !== null,
    PATIENCE,
  );
  if (!trouble) return machine;
  await stop();
  throw new Error(`the virtual machine does not answer: ${trouble}\nits console is in ${CONSOLE}`);
}

/** Logs in as root. */
export function logIn({ folder, sshPort }: Machine, seconds = PATIENCE): Promise<Connection> {
  return connectSsh({
    host: HOST,
    address: '127.0.0.1',
    port: sshPort,
    user: 'root',
    privateKeyFiles: [join(folder, 'key')],
    knownHostsFiles: [join(folder, 'known_hosts')],
    hostKeyAlias: HOST,
    hostKeyChecking: 'strict',
    connectTimeoutMs: seconds * 1000,
    keepaliveIntervalMs: 0,
  });
}

/** The variables with which a playbook reaches the machine, as a user who needs sudo. */
export function loginVars({ folder, sshPort }: Machine): Readonly<Record<string, string | number>> {
  return {
    ansible_connection: 'ssh',
    ansible_host: '127.0.0.1',
    ansible_port: sshPort,
    ansible_user: 'ops',
    ansible_timeout: 120,
    ansible_ssh_private_key_file: join(folder, 'key'),
    ansible_ssh_common_args: `-o HostKeyAlias=${HOST} -o UserKnownHostsFile=${join(folder, 'known_hosts')} -o ServerAliveCountMax=20`,
  };
}

/** Runs a script with `set -e`. @returns its stdout */
export async function output(connection: Connection, script: Script): Promise<string> {
  const { code, stdout, stderr } = await capture(connection, `set -e\n${script.reveal()}`);
  assert.equal(code, 0, `exit ${code}: ${stdout}${stderr}\n${script}`);
  return stdout.toString().trim();
}

/** The same, over a login of its own. */
export async function ask(machine: Machine, script: Script): Promise<string> {
  const connection = await logIn(machine);
  return output(connection, script).finally(() => connection.close());
}

function forward(ports: string): string {
  return `,hostfwd=tcp:127.0.0.1:${ports}`;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
