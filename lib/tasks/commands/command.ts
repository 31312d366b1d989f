import { defineTask } from '../../model/define-task.ts';
import { unexpandedReferences } from '../../model/environment.ts';
import { defineFact } from '../../model/fact.ts';
import { desiredStatesOf } from '../../model/resources/desired-state.ts';
import { HIDDEN_OUTPUT } from '../../model/secret-output.ts';
import type { Change, GivenTaskOptions, Pending, TaskType } from '../../model/task.ts';
import { checkTaskArguments } from '../../model/task-arguments.ts';
import { fromUser, withPlainPipes } from '../../model/user-pipes.ts';
import { shortenedTitle } from '../../util/secrets/plain-values.ts';
import { lines, type Script, sh } from '../../util/sh.ts';
import { AFTER_UPGRADE } from '../../util/shapes/check-options.ts';
import type { Reply } from '../../util/shell/reply.ts';
import type { WithUndefined } from '../../util/with-undefined.ts';
import { SHAPES } from '../support/argument-shapes.ts';
import { hostPath } from '../support/paths.ts';
import { willExist } from '../support/pending.ts';
import { endOfGuard, guardCodes, withoutDeclaredCodes } from './guard-probe.ts';
import { judgeOf, type ResultRules, type ScriptTask } from './result-rules.ts';
import { inContext, type ScriptContext, validateContext } from './script-context.ts';

interface CommandBase extends ScriptContext, ResultRules {
  /** The script, which runs with `set -eu`. A failure inside a pipe fails it too. */
  readonly run: Script;
  /**
   * The only exit codes of `unless` that mean "run the command", such as `[3]`. Any other code but 0 fails the task. A
   * guard that is a single command may then print an error.
   */
  readonly unlessExitCodes?: readonly number[] | undefined;
}

interface Guards {
  /** Skip the command if this read-only script succeeds. The script runs with the command's `cwd` and `env`. */
  readonly unless: Script;
  /** Skip the command if this path exists. A relative path starts from `cwd`. */
  readonly creates: string;
  /** Skip the command if this path does not exist. A relative path starts from `cwd`. */
  readonly removes: string;
}

/**
 * `unless`, `creates` and `removes` are guards: conditions for skipping the command. The command is skipped if all of
 * them are met, and the task fails unless they are met afterwards. Without a guard, the command runs every time, and
 * you must set `changedWhen` or `failedWhen`.
 */
export type CommandWant = CommandBase &
  (
    | Pick<Guards, 'unless'>
    | Pick<Guards, 'creates'>
    | Pick<Guards, 'removes'>
    | {
        /** Whether the script has changed something. */
        readonly changedWhen: boolean | ((reply: Reply) => boolean);
      }
    | {
        /** Decides whether the script has failed, like Ansible's `failed_when`. */
        readonly failedWhen: false | ((reply: Reply) => boolean);
      }
  ) &
  Partial<Guards>;

/** The names of the guards that don't hold. */
export interface CommandState {
  readonly open: readonly string[];
}

export const commandType: TaskType<CommandWant, CommandState> = {
  name: 'command',
  argumentShape: SHAPES.CommandWant,
  judge: judgeOf,
  hasSecretOutput: ({ secret }) => secret === true,
  warnings: (_, { env }, rule) => unexpandedReferences(env, rule),
  sideEffects: () => 'anything',
  title: ({ run }) => `command ${firstLine(run)}`,
  validate(want) {
    validateContext(want);
    const { unless, unlessExitCodes: codes } = want;
    if (
      codes &&
      !(unless && codes.length > 0 && codes.every((code) => Number.isInteger(code) && code > 0 && code < 256))
    )
      throw new Error('unlessExitCodes needs unless, and integers from 1 to 255, such as [2]');
    if (!hasGuard(want) && (want.changedWhen ?? want.failedWhen) === undefined) {
      throw new Error(
        'command needs unless, creates or removes; for a command without a guard, use action() or changedWhen',
      );
    }
    const { creates, removes } = withAbsoluteGuards(want);
    for (const path of [creates, removes]) if (path !== undefined) hostPath(path);
  },
  fact(want) {
    const { run, unless, creates, removes, cwd, env } = withAbsoluteGuards(want);
    return defineFact({
      name: `guard of command ${firstLine(run)}`,
      script: lines(
        creates !== undefined && sh`[ -e ${creates} ] || [ -L ${creates} ] || echo creates`,
        removes !== undefined && sh`if [ -e ${removes} ] || [ -L ${removes} ]; then echo removes; fi`,
        unless && withPlainPipes(unlessProbe(inContext(unless, { cwd, env }))),
        sh`echo asked`,
        // If another guard requires the command, the answer of `unless` does not matter.
        unless && creates !== undefined && sh`[ -e ${creates} ] || [ -L ${creates} ] || exit 0`,
        unless && removes !== undefined && sh`[ ! -e ${removes} ] && [ ! -L ${removes} ] || exit 0`,
        // Without its directory, the command can't run. In check mode, an earlier task may create the directory.
        unless && cwd !== undefined && sh`[ -d ${cwd} ] || exit 0`,
        unless && endOfGuard(want.unlessExitCodes),
      ),
      isPrivate: want.secret,
      guess: (unless ?? removes) === undefined ? 'creates\nasked' : undefined,
      parse({ stdout, stderr }) {
        const open = withoutDeclaredCodes(stdout).split('\n');
        if (open.pop() !== 'asked')
          throw new Error(`the guard failed: ${want.secret ? HIDDEN_OUTPUT : stderr}`);
        return { open };
      },
    });
  },
  diff: ({ open }, want, pending): readonly Change[] => {
    const goals: Readonly<Record<string, string>> = {
      creates: `${want.creates} exists`,
      removes: `${want.removes} does not exist`,
      unless: 'its guard holds',
    };
    return openAfter(open, withAbsoluteGuards(want), pending).map((guard) => ({
      what: guard,
      from: 'not done',
      to: goals[guard] ?? guard,
    }));
  },
  // A pending extraction or checkout may create the path that the command removes.
  dependsOn(earlier, want, { open }) {
    if (open.length > 0 || (earlier.type !== 'archive' && earlier.type !== 'git')) return false;
    const { removes } = withAbsoluteGuards(want);
    return desiredStatesOf(earlier).some(({ kind, id }) => kind === 'file' && removes?.startsWith(`${id}/`));
  },
  after: () => ({ open: [] }),
  expects:
    ({ unless, unlessExitCodes }) =>
    () =>
      sh`${unless ? `asked\n${guardCodes(unlessExitCodes)}` : 'asked'}`,
  apply: (want) => inContext(fromUser(want.run), want),
};

const guarded = defineTask(commandType);
const unguarded = defineTask({ ...commandType, always: true, diff: () => [{ what: 'run' }] });

/**
 * Runs a script. A guard (`unless`, `creates` or `removes`) makes it idempotent.
 * @example
 * command({ run: sh`make install`, cwd: '/usr/src/app', env: { PREFIX: '/opt/app' }, creates: '/opt/app' })
 */
export function command<IsSecret extends boolean = false>(
  want: WithUndefined<CommandWant> & { readonly secret?: IsSecret | undefined },
  options?: GivenTaskOptions,
): ScriptTask<IsSecret> {
  if (Object(want).unlessAnswers !== undefined)
    throw new Error(`command has no argument unlessAnswers: rename it to unlessExitCodes; ${AFTER_UPGRADE}`);
  const { value } = checkTaskArguments(want as CommandWant, commandType);
  return (hasGuard(value) ? guarded : unguarded)(want as CommandWant, options) as ScriptTask<IsSecret>;
}

function withAbsoluteGuards(want: CommandWant): CommandWant {
  const { cwd, creates, removes } = want;
  const absolute = (path: string) => {
    if (path.startsWith('/')) return path;
    if (cwd === undefined || path.startsWith('~'))
      throw new Error(`'${path}' is not an absolute path: write the whole path, or a path relative to cwd`);
    return hostPath(`${cwd}/${path}`);
  };
  return {
    ...want,
    ...(creates && { creates: absolute(creates) }),
    ...(removes && { removes: absolute(removes) }),
  };
}

function hasGuard({ unless, creates, removes }: Partial<Guards>): boolean {
  return (unless ?? creates ?? removes) !== undefined;
}

/** The guards that don't hold after the earlier tasks of check mode, as far as these manage the paths. */
function openAfter(
  open: readonly string[],
  { creates, removes }: Partial<Guards>,
  pending: readonly Pending[],
): readonly string[] {
  const exists = (path: string, now: boolean) => willExist(pending, hostPath(path), now);
  return [
    ...(creates !== undefined && !exists(creates, !open.includes('creates')) ? ['creates'] : []),
    ...(removes !== undefined && exists(removes, open.includes('removes')) ? ['removes'] : []),
    ...open.filter((guard) => guard === 'unless'),
  ];
}

/**
 * Runs the guard in a subshell: it may call `exit` or `set -e`, and its output does not matter. `markedText` depends on this text. In dash,
 * a search for a program ends with 127 instead of 1, as if the search could not run.
 */
function unlessProbe(unless: Script): Script {
  return sh`unless_code=0
ts_play_wrap() {
  command() {
    case $1 in -[vV]) (unset -f command; command "$@") || return 1; return ;; esac
    unset -f command; command "$@"; set -- "$?"; ts_play_wrap; return "$1"
  }
}; ts_play_wrap
type() { (unset -f type; type "$@") || return 1; }; (
${unless}
) </dev/null >/dev/null; unless_code=$?; [ "$unless_code" = 0 ] || echo unless`;
}

/** The first line of a script, shortened, with secrets as `***`. */
function firstLine(script: Script): string {
  const [first = ''] = script.toString().trim().split('\n');
  return shortenedTitle(first, 60);
}
