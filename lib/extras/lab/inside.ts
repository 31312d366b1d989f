import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { nameOption } from '../../connection/lab/names.ts';
import { inputError, messageOf } from '../../util/errors.ts';
import { existingLab, type Lab } from './description.ts';
import { hostEnvironment, initOf } from './host.ts';

/**
 * Runs a command inside a host as root, without its network and sshd. The command inherits stdin, stdout and stderr.
 * Returns its exit code.
 */
export async function execInHost(labName: string, host: string, argv: readonly string[]): Promise<number> {
  return passThrough('nsenter', await hostCommand(labName, host, argv));
}

/** The arguments of nsenter that run a command inside the host with a clean environment. */
export async function hostCommand(labName: string, host: string, argv: readonly string[]): Promise<string[]> {
  const lab = await existingLab(labName);
  checkHost(lab, host);
  const init = await initOf(lab.paths, host);
  if (init === undefined) {
    throw inputError(`${host} is switched off`, { next: `ts-play lab start ${host}${nameOption(labName)}` });
  }
  const namespaces = ['--mount', '--uts', '--ipc', '--net', '--pid', '--cgroup', '--root', '--wd'];
  const terminal = process.env['TERM'] === undefined ? [] : [`TERM=${process.env['TERM']}`];
  const environment = [
    `PATH=${hostEnvironment.PATH}`,
    'HOME=/root',
    'USER=root',
    'LANG=C.UTF-8',
    ...terminal,
  ];
  return ['--target', String(init), ...namespaces, '--', 'env', '-i', ...environment, ...argv];
}

/**
 * Runs a program of this machine on the lab's network, as the controller; the names of the hosts resolve there.
 * Returns its exit code.
 */
export async function enterLab(labName: string, argv: readonly string[]): Promise<number> {
  const { paths } = await existingLab(labName);
  return passThrough('ip', ['netns', 'exec', paths.controllerNamespace, ...argv]);
}

/** @throws PlayError when the lab has no such host. */
export function checkHost(lab: Lab, host: string): void {
  if (lab.names.includes(host)) return;
  throw inputError(`lab ${lab.paths.name} has no host ${host}`, {
    next: `its hosts are ${lab.names.join(', ')}`,
  });
}

async function passThrough(program: string, args: readonly string[]): Promise<number> {
  const child = spawn(program, args, { stdio: 'inherit' });
  // The terminal sends Ctrl-C to the command too, which decides what to do.
  const ignore = () => {};
  const pass = () => child.kill('SIGTERM');
  process.on('SIGINT', ignore).on('SIGTERM', pass);
  try {
    await once(child, 'close');
  } catch (cause) {
    throw inputError(`can't run ${program}`, { why: messageOf(cause), cause });
  } finally {
    process.off('SIGINT', ignore).off('SIGTERM', pass);
  }
  return child.exitCode ?? 128 + (child.signalCode === null ? 0 : constants.signals[child.signalCode]);
}
