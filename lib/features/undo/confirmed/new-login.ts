import { setTimeout as sleep } from 'node:timers/promises';
import { Cause } from '../../../util/cause.ts';
import { PlayError } from '../../../util/errors.ts';
import type { HostLogin } from '../recorded-step.ts';

/** The time limit of one login. */
export const LOGIN_SECONDS = 20;
const MAX_REFUSALS = 2;

export type LoginResult = Awaited<ReturnType<HostLogin['logIn']>>;

/** Retries a new login until a value of `performance.now()`, because sshd may be restarting. @param isBrief retries once, and no refusal */
export async function logInBefore(
  deadline: number,
  host: Pick<HostLogin, 'logIn'>,
  signal?: AbortSignal,
  isBrief = false,
): Promise<LoginResult> {
  const left = () => Math.floor((deadline - performance.now()) / 1000);
  for (let [pause, refusals] = [1, 0]; ; pause = Math.min(2 * pause, 8)) {
    const login = await host.logIn(Math.min(LOGIN_SECONDS, Math.max(2, left())));
    if (!(login instanceof PlayError)) return login;
    if (isRefusal(login)) refusals += 1;
    if (refusals === MAX_REFUSALS || left() <= pause || (isBrief && (pause > 1 || refusals))) return login;
    await sleep(pause * 1000, undefined, { signal });
  }
}

/** Whether the host rejected a login. Many more attempts could get the controller banned. */
export function isRefusal({ kind, code }: PlayError): boolean {
  return kind === 'failed' || code === 'login-refused' || code === 'password-refused';
}

/** Why the controller could not log in whatever the state of the host; undefined if the host may be the cause. */
export function controllerFault(error: unknown): string | undefined {
  if (error instanceof Cause && error.name === 'lost-credential') return error.subject;
  if (!(error instanceof PlayError)) return undefined;
  return error.code === 'connection-settings' ? error.what : controllerFault(error.cause);
}
