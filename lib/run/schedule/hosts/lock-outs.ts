import { controllerFault, isRefusal } from '../../../undo/confirmed/new-login.ts';
import { attempts } from '../../../util/attempts.ts';
import { PlayError } from '../../../util/errors.ts';
import type { Running } from '../running.ts';
import { logIn } from './login.ts';

const LOGIN_SECONDS = 15;

/** Tries a new login on each host on which the run has changed a way in, and warns if it fails. */
export async function warnOfLockOuts(running: Running): Promise<void> {
  const work = [...running.loginRisks.values()].map((target) =>
    running.forks.add(async () => {
      let login: unknown;
      // sshd may be restarting.
      for await (const _ of attempts({ limit: 2, pause: 1 })) {
        login = await logIn(target, LOGIN_SECONDS, running);
        if (!(login instanceof PlayError) || isRefusal(login)) break;
      }
      if (!(login instanceof PlayError)) return;
      const fault = controllerFault(login);
      running.emit({
        type: 'warning',
        code: 'lock-out',
        host: target.host.name,
        text: fault
          ? `the login can't be tested after "${target.task}", because ${fault}`
          : `you may be locked out: a new login fails after "${target.task}": ${login.what}; keep any open session, and repair the host there. Strict level 3 and confirmed({ tasks }) roll such a change back`,
      });
    }),
  );
  // Only an interrupt ends one of them, and the run reports that.
  await Promise.allSettled(work);
}
