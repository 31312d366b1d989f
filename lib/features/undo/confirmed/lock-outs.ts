import { needsTerminal } from '../../../connection/become/become-error.ts';
import type { LoginTarget, Running } from '../../../run/schedule/running.ts';
import { failedError, PlayError } from '../../../util/errors.ts';
import { hostLogin } from '../record/open.ts';
import { logIn } from './login.ts';
import { loginFailure, stopTesting } from './login-guard.ts';
import { controllerFault, logInBefore } from './new-login.ts';
import { loginRisks } from './untested-logins.ts';

const LOGIN_SECONDS = 15;
/** Ansible may have started a reboot without waiting for it. */
const BOOT_SECONDS = 120;

/** Tries a new login on each host on which the run has changed a way in, and warns if it fails. */
export async function warnOfLockOuts(running: Running): Promise<void> {
  const test = async (target: LoginTarget & { readonly task: string }) => {
    const host = { logIn: () => logIn(target, LOGIN_SECONDS, running) };
    const login = await logInBefore(Infinity, host, running.options.signal, true);
    if (!(login instanceof PlayError)) return;
    const fault = controllerFault(login);
    const text = fault
      ? `the login can't be tested after "${target.task}", because ${fault}`
      : `you may be locked out: a new login fails after "${target.task}": ${login.what}; keep any open session, and repair the host there`;
    running.emit({ type: 'warning', code: 'lock-out', host: target.host.name, text });
  };
  // Only an interrupt ends one of them, and the run reports that.
  await Promise.allSettled([...loginRisks(running).values()].map((of) => running.forks.add(() => test(of))));
}

/** Tries new logins after Ansible's changes. Nothing can roll these back, so a failure ends the run. */
export async function stopAtLockOuts(targets: LoginTarget[], allowed: string[] | true, running: Running) {
  const failures = new Set<string>();
  const test = async (target: LoginTarget) => {
    const [login, isAllowed] = [
      hostLogin(target, running),
      allowed === true || allowed.includes(target.host.name),
    ];
    const failure = await loginFailure(login, isAllowed ? 5 : BOOT_SECONDS, running.options.signal);
    // Ansible's commands get a terminal if sudo requires one.
    if (!failure || needsTerminal(failure.why ?? '')) return;
    if (!isAllowed && !controllerFault(failure)) return void failures.add(`${login.name}: ${failure.what}`);
    const text = stopTesting(login, failure, "after Ansible's changes");
    running.emit({ type: 'warning', code: 'lock-out', host: login.name, text });
  };
  await Promise.all(targets.map((target) => running.forks.add(() => test(target))));
  const why = [...failures].join('\n');
  const next =
    'repair the host from an open session or its console, and correct the tasks; if they change the login on purpose, set the new ansible_port or ansible_user with set_fact, or give the play the variable ts_play_allow_lock_out: true';
  if (why) running.stop(failedError("a new login failed after Ansible's changes, which stay", { why, next }));
}
