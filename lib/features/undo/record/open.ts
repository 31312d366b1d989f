import type { Shell } from '../../../host/session.ts';
import type { Play } from '../../../model/play.ts';
import { isUnreported } from '../../../model/resources/reversible.ts';
import type { RoleUse } from '../../../model/role.ts';
import type { Task } from '../../../model/task.ts';
import { isPosixOnly } from '../../../run/prepare/posix-controller.ts';
import type { Shells } from '../../../run/schedule/hosts/shells.ts';
import type { LoginTarget, Running } from '../../../run/schedule/running.ts';
import { inputError } from '../../../util/errors.ts';
import { SCALARS } from '../../../util/shapes/scalars.ts';
import type { WarningCode } from '../../../validation/rules/warning-codes.ts';
import { logIn, userOf, withLogin } from '../confirmed/login.ts';
import { loginRisks } from '../confirmed/untested-logins.ts';
import type { HostLogin } from '../recorded-step.ts';
import { undoSetting } from '../store/location.ts';
import { StepRecords } from './step-records.ts';
import { unfinishedRecords } from './unfinished.ts';

/** A step on one host. */
interface Place {
  readonly host: string;
  readonly play: Play;
  readonly role?: RoleUse | undefined;
  readonly tasks: readonly Task[];
  readonly selected: readonly Task[];
  readonly shells: Shells;
  shell(on?: string): Shell;
}

/** What records the changes of a step. @throws PlayError `input` for an invalid `TS_PLAY_UNDO` */
export async function openRecords(
  { host: name, play, role, tasks, selected, shells, shell }: Place,
  running: Running,
): Promise<StepRecords> {
  const { author, playbook, options } = running;
  const target = (on?: string) => shells.loginFor(name, selected, on);
  const setting = undoSetting(options.undo);
  const { accepts, description } = SCALARS.UndoSetting;
  if (!accepts(setting)) throw inputError(`TS_PLAY_UNDO must be ${description}, not '${setting}'`);
  const host = (on?: string, becomesRoot = false) =>
    hostLogin({ ...target(on), ...(becomesRoot && { become: 'root' }) }, running);
  const warn = (text: string, code: WarningCode = 'undo-record', on?: string) =>
    running.emit({ type: 'warning', code, host: target(on).host.name, text });
  const unfinished = setting && tasks.some(isUnreported) ? await unfinishedRecords() : [];
  return new StepRecords({
    isLockOutAllowed: [play.allow, role?.allow].flat().includes('lock-out'),
    isSelfContained: role?.selfContained ?? false,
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
    verifyAtEnd: (task) => void loginRisks(running).set(host.name, { ...target, task }),
    keepConnection: () => void running.pool.lastLogins.add(host.name),
  };
}
