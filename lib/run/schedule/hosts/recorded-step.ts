import type { Shell } from '../../../host/session.ts';
import { isUnreported } from '../../../model/resources/reversible.ts';
import type { WarningCode } from '../../../model/results/warning-codes.ts';
import type { Task } from '../../../model/task.ts';
import type { HostLogin, StepDeclarations } from '../../../undo/engine.ts';
import { StepRecords } from '../../../undo/record/step-records.ts';
import { unfinishedRecords } from '../../../undo/record/unfinished.ts';
import { undoSetting } from '../../../undo/store/location.ts';
import { inputError } from '../../../util/errors.ts';
import { SCALARS } from '../../../util/shapes/scalars.ts';
import { isPosixOnly } from '../../prepare/posix-controller.ts';
import type { LoginTarget, Running } from '../running.ts';
import { logIn, userOf, withLogin } from './login.ts';

/** Connects a step to lib/undo. @throws PlayError `input` for an invalid `TS_PLAY_UNDO` */
export async function stepRecords(
  tasks: readonly Task[],
  shell: (on?: string) => Shell,
  target: (on?: string) => LoginTarget,
  running: Running,
  declared: StepDeclarations,
): Promise<StepRecords> {
  const { author, playbook, options } = running;
  const setting = undoSetting(options.undo);
  const { accepts, description } = SCALARS.UndoSetting;
  if (!accepts(setting)) throw inputError(`TS_PLAY_UNDO must be ${description}, not '${setting}'`);
  const host = (on?: string, becomesRoot = false) =>
    hostLogin({ ...target(on), ...(becomesRoot && { become: 'root' }) }, running);
  const warn = (text: string, code: WarningCode = 'undo-record', on?: string) =>
    running.emit({ type: 'warning', code, host: target(on).host.name, text });
  const unfinished = setting && tasks.some(isUnreported) ? await unfinishedRecords() : [];
  return new StepRecords({
    ...declared,
    // Ansible's roles and playbooks have no task list whose end could be tested.
    guardsLogins: tasks.length > 0,
    tasks,
    author,
    playbook,
    setting,
    unfinished,
    signal: options.signal,
    host,
    shell,
    warn,
  });
}

export function hostLogin(target: LoginTarget, running: Running): HostLogin {
  const { host } = target;
  return {
    name: host.name,
    loginUser: running.connections.route(host).user,
    user: userOf(target, running),
    isPlayLogin: host.loginId !== undefined,
    isPosixOnly: isPosixOnly(host, running.options),
    with: (login) => hostLogin(withLogin(target, login, running), running),
    logIn: (seconds) => logIn(target, seconds, running),
    useAsFallback: () => running.pool.alsoVia(host),
    verifyAtEnd: (task) => void running.loginRisks.set(host.name, { ...target, task }),
  };
}
