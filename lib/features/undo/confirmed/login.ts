import { NAMES } from '../../../connection/known-vars.ts';
import type { HostSession } from '../../../host/session.ts';
import type { Value } from '../../../inventory/inventory.ts';
import { overlay } from '../../../inventory/vars/templates.ts';
import type { Login } from '../../../model/flow/confirmation.ts';
import { becomeUser } from '../../../run/prepare/become.ts';
import type { LoginTarget, Running } from '../../../run/schedule/running.ts';
import { asPlayError, failedError, type PlayError } from '../../../util/errors.ts';
import { sh } from '../../../util/sh.ts';
import { absolutePath } from '../../../util/working-directory.ts';

/** The user whom a play's scripts run as. */
export function userOf({ host, become }: LoginTarget, running: Running): string {
  return becomeUser(host, become, running)?.user ?? running.connections.route(host).user;
}

/** The target with another login. If the run is root, that login must be able to become root. */
export function withLogin(target: LoginTarget, login: Login, running: Running): LoginTarget {
  const { user, address, port, password, becomePassword, privateKeyFile } = login;
  const keyFile =
    privateKeyFile && (privateKeyFile.startsWith('~') ? privateKeyFile : absolutePath(privateKeyFile));
  const given: Record<string, Value | undefined> = { user, address, port, keyFile, password, becomePassword };
  const vars: Record<string, Value> = {};
  for (const [setting, names] of Object.entries(NAMES))
    for (const name of names) if (given[setting] !== undefined) vars[name] = given[setting];
  const become = userOf(target, running) === 'root' ? 'root' : target.become;
  return { host: { ...target.host, vars: overlay(target.host.vars, vars) }, become };
}

/** Logs in over a new connection, becomes the user, and runs a script. @returns the session, or why that has failed */
export async function logIn(
  target: LoginTarget,
  seconds: number,
  running: Running,
): Promise<HostSession | PlayError> {
  try {
    const become = becomeUser(target.host, target.become, running);
    const session = await running.pool.anew(target.host, become, seconds);
    const [answer] = await session.ask([{ script: sh`:` }], { seconds });
    if (typeof answer === 'object') return session;
    return failedError('the shell does not answer');
  } catch (thrown) {
    running.options.signal?.throwIfAborted();
    return asPlayError(thrown, 'failed');
  }
}
